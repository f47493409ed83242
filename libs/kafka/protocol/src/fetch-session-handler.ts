/**
 * The client's side of a fetch session (KIP-227), for consumers and followers. Pure.
 *
 * The first request is a full one: it lists all partitions, and asks the broker to remember them. Later requests are
 * incremental: they list only what has changed. If the broker grants no session, every request is a full one.
 *
 * The caller has one request in flight at most, and calls `set` and `delete` only between requests.
 */
import type { RequestInput, ResponseOf } from './api.ts';
import { ErrorCode } from './error-table.ts';
import type { fetch } from './messages/01-fetch.ts';

type FetchRequest = RequestInput<typeof fetch>;
type Position = FetchRequest['topics'][number]['partitions'][number];
type SessionFields = Pick<FetchRequest, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>;

export const NO_FETCH_SESSION = 0;
/** Epoch of a full request that asks for a new session. */
export const INITIAL_FETCH_EPOCH = 0;
/** Epoch of a full request that wants no session. */
export const FINAL_FETCH_EPOCH = -1;
const MAX_EPOCH = 0x7fffffff;

const SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

export function nextFetchEpoch(epoch: number): number {
  return epoch === MAX_EPOCH ? 1 : epoch + 1;
}

export function isIncrementalFetch(request: { readonly sessionId: number; readonly sessionEpoch: number }): boolean {
  return request.sessionId !== NO_FETCH_SESSION && request.sessionEpoch > INITIAL_FETCH_EPOCH;
}

interface Entry<Reader> {
  readonly reader: Reader;
  readonly topic: string;
  readonly position: Position;
}

/** `Reader` is the caller's object for one partition. A `topic` is an id or a name, as the version of Fetch requires. */
export class FetchSessionHandler<Reader> {
  /** In the order of a full request. A partition moves to the end when it advances, so that no other one starves. */
  readonly #entries = new Map<Reader, Entry<Reader>>();
  /** Also has the entries that the next request tells the broker to forget. */
  readonly #byTopic = new Map<string, Map<number, Entry<Reader>>>();
  readonly #changed = new Set<Entry<Reader>>();
  readonly #forgotten = new Set<Entry<Reader>>();
  #sessionId = NO_FETCH_SESSION;
  #epoch = INITIAL_FETCH_EPOCH;
  #mustRestart = false;

  /** `NO_FETCH_SESSION` until the broker has granted one. */
  get id(): number {
    return this.#sessionId;
  }

  get size(): number {
    return this.#entries.size;
  }

  get readers(): Iterable<Reader> {
    return this.#entries.keys();
  }

  /** Whether the last request has listed all partitions. */
  get isFull(): boolean {
    return this.#epoch === INITIAL_FETCH_EPOCH;
  }

  has(reader: Reader): boolean {
    return this.#entries.has(reader);
  }

  readerOf(topic: string, partition: number): Reader | undefined {
    return this.#byTopic.get(topic)?.get(partition)?.reader;
  }

  /** Adds a partition, or updates its position. */
  set(reader: Reader, topic: string, position: Position): void {
    const known = this.#entries.get(reader);
    if (known?.topic === topic && isSamePosition(known.position, position)) return;
    this.delete(reader);
    const partitions = this.#byTopic.get(topic) ?? new Map<number, Entry<Reader>>();
    const replaced = partitions.get(position.partition);
    if (replaced !== undefined && replaced.reader !== reader) {
      // The broker would not repeat the offsets that it has sent to the former reader.
      this.delete(replaced.reader);
      this.restart();
    }
    if (replaced !== undefined) this.#forgotten.delete(replaced);
    const entry = { reader, topic, position };
    this.#byTopic.set(topic, partitions.set(position.partition, entry));
    this.#entries.set(reader, entry);
    this.#changed.add(entry);
  }

  delete(reader: Reader): void {
    const entry = this.#entries.get(reader);
    if (entry === undefined) return;
    this.#entries.delete(reader);
    this.#changed.delete(entry);
    this.#forgotten.add(entry);
  }

  /** Makes the next request a full one, which replaces the session. Call it if a response was lost or discarded. */
  restart(): void {
    this.#mustRestart = true;
  }

  /** `topicField` is the field that identifies a topic in the version of the request. */
  nextRequest(topicField: 'topic' | 'topicId'): SessionFields {
    const isFull = this.#mustRestart || this.#sessionId === NO_FETCH_SESSION;
    this.#epoch = isFull ? INITIAL_FETCH_EPOCH : nextFetchEpoch(this.#epoch);
    this.#mustRestart = false;
    const fields = {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: byTopic(isFull ? this.#entries.values() : this.#changed, topicField, (position) => position),
      forgottenTopicsData: isFull ? [] : byTopic(this.#forgotten, topicField, ({ partition }) => partition),
    };
    for (const { topic, position } of this.#forgotten) {
      const partitions = this.#byTopic.get(topic);
      partitions?.delete(position.partition);
      if (partitions?.size === 0) this.#byTopic.delete(topic);
    }
    this.#changed.clear();
    this.#forgotten.clear();
    return fields;
  }

  /**
   * Returns false if the request has failed. The loss of the session is no failure: that response has no partitions,
   * and the next request can follow without a backoff.
   */
  handleResponse({ errorCode, sessionId }: Pick<ResponseOf<typeof fetch>, 'errorCode' | 'sessionId'>): boolean {
    if (errorCode === ErrorCode.NONE) {
      this.#sessionId = sessionId;
      return true;
    }
    if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = NO_FETCH_SESSION;
    this.restart();
    return !this.isFull && SESSION_ERRORS.has(errorCode);
  }
}

function isSamePosition(one: Position, other: Position): boolean {
  return (
    one.fetchOffset === other.fetchOffset &&
    one.currentLeaderEpoch === other.currentLeaderEpoch &&
    one.lastFetchedEpoch === other.lastFetchedEpoch &&
    one.logStartOffset === other.logStartOffset &&
    one.partitionMaxBytes === other.partitionMaxBytes
  );
}

/** Groups adjacent partitions. A topic can occur more than once, because the order of the partitions must not change. */
function byTopic<Item>(
  entries: Iterable<Entry<unknown>>,
  topicField: 'topic' | 'topicId',
  toItem: (position: Position) => Item,
): { topic?: string; topicId?: string; partitions: Item[] }[] {
  const topics: ReturnType<typeof byTopic<Item>> = [];
  for (const { topic, position } of entries) {
    const last = topics.at(-1);
    const item = toItem(position);
    if (last?.[topicField] === topic) last.partitions.push(item);
    else topics.push(topicField === 'topic' ? { topic, partitions: [item] } : { topicId: topic, partitions: [item] });
  }
  return topics;
}
