/**
 * The position of a consumer in the database (T15). The consumer moves it in the transaction that applies its records, and
 * commits the offsets to the broker afterwards. If the database is restored from a backup, the position goes back and
 * the offsets do not. The records in between are then replayed, before the consumer applies any new one.
 *
 * A replay reads the log with consumers of its own. The offsets of the group stay where they are, so every service can
 * see how far the database is behind, also if the replay is interrupted.
 */
import { type AnyTopic, type ConsumedRecord, type KafkaClient, KafkaClientError } from '@seatlog/kafka-client';
import { abortable, errorMessage, systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, type Logger, type Round } from '@seatlog/service';
import { DatabaseBatches, TARGET_BATCH_MS } from '../database-batches.ts';
import { isTransientDatabaseError, ReplayBlockedError } from '../database-error.ts';
import { Patience } from '../patience.ts';
import { withStatementTimeout } from '../statement-timeout.ts';
import { DatabaseProgress } from './database-progress.ts';
import {
  canContinue,
  correctedPositions,
  countDeleted,
  countRecords,
  type Gap,
  gapsBetween,
  hasLostRecords,
  type Position,
} from './gaps.ts';
import type { Move, PositionRepository, Repositories } from './position-repository.ts';
import { readGaps } from './read-gaps.ts';
import { recordIdOf } from './record-ids.ts';

const CHECK_INTERVAL_MS = 2000;
const REPORT_INTERVAL_MS = 2000;
/** A replay that cannot continue says why at this interval. */
const COMPLAINT_INTERVAL_MS = 30_000;
const MAX_REPLAY_BATCH = 1000;
/** If the database slows down suddenly, the batch that is too large wastes this time before it is split. */
const BATCH_TIMEOUT_MS = 3 * TARGET_BATCH_MS;

/** Runs `work` in the transaction that moves the position. */
export type Store = <T>(work: (repositories: Repositories) => Promise<T>) => Promise<T>;

export interface StoredPositionOptions<T extends AnyTopic> {
  /** Names the position. */
  readonly name: string;
  readonly topic: T;
  readonly group: string;
  /** Applies records again that the database has lost. It must call `store` once. */
  readonly replay: (records: readonly ConsumedRecord<T>[], store: Store) => Promise<void>;
  /**
   * What happens if retention has deleted some of those records. `skip` is for consumers whose results follow from other
   * tables as well.
   */
  readonly onDeleted: 'stop' | 'skip';
  /** Another consumer of this service, whose results the database must have before this one applies a record. */
  readonly dependency?: Pick<StoredPosition<AnyTopic>, 'name' | 'progress' | 'readAhead'>;
  /** Runs before each attempt to replay. */
  readonly beforeReplay?: (signal: AbortSignal) => Promise<void>;
}

/** The position is not where a transaction expected it. */
class PositionMovedError extends Error {
  readonly code = 'POSITION_MOVED';
}

type Applied = Pick<ConsumedRecord, 'partition' | 'offset' | 'timestamp' | 'valueBytes'>;

export class StoredPosition<T extends AnyTopic> {
  readonly name: string;
  readonly progress: DatabaseProgress;
  readonly #positions: PositionRepository;
  readonly #client: KafkaClient;
  readonly #logger: Logger;
  readonly #options: StoredPositionOptions<T>;
  readonly #patience = new Patience();
  readonly #batches = new DatabaseBatches(MAX_REPLAY_BATCH);
  readonly #loop = new BackgroundLoop();
  /** Offsets that the handler waits for, by partition. They can be beyond the committed ones. */
  readonly #awaited = new Map<number, number>();
  /** The last move of each partition by this process. */
  readonly #moved = new Map<number, Move>();
  /** The positions at the last comparison that has found their records in the log. */
  #compared: readonly Position[] | null = null;
  #catchingUp: Promise<void> | null = null;
  #complainedAt = -Infinity;
  #remaining = 0;
  /** Receives the progress of a long replay, which would otherwise count as a stall. */
  #round: Round | null = null;
  /** Whether the last attempt to catch up has failed. */
  #hasFailed = false;

  constructor(positions: PositionRepository, client: KafkaClient, logger: Logger, options: StoredPositionOptions<T>) {
    this.name = options.name;
    this.#positions = positions;
    this.#client = client;
    this.#logger = logger;
    this.#options = options;
    this.progress = new DatabaseProgress(positions, client, { ...options, topic: options.topic.name });
  }

  /** Number of records that are still to be replayed. */
  get remaining(): number {
    return this.#remaining;
  }

  /** Compares the position with the log periodically, because a restore does not cause any record. */
  start(): void {
    this.#loop.start({
      name: `replay of ${this.name}`,
      run: async (_signal, round) => {
        this.#round = round;
        if (!(await this.#staysQuiet())) await this.catchUp();
        if (this.#remaining > 0) round.waitFor('the replay of the log');
        return this.progress.isQuiet ? 'idle' : undefined;
      },
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.#complain(error),
    });
  }

  /** A cheap look at the database and the group, which shows whether a comparison could find anything new. */
  async #staysQuiet(): Promise<boolean> {
    if (this.#hasFailed || !this.progress.isQuiet) return false;
    return (await this.progress.isCurrent().catch(() => false)) && this.progress.isQuiet;
  }

  /** A replay ends after its current transaction, and continues from there at the next start. */
  stop(): void {
    void this.#loop.stop();
  }

  /** Runs `work`, and moves the position past `records` in the same transaction. Waits while the database is behind. */
  async advance<Result>(
    records: readonly Applied[],
    work: (repositories: Repositories) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const firsts = new Map(records.toReversed().map(({ partition, offset }) => [partition, offset]));
    const moves = movesPast(records);
    const { name, dependency } = this.#options;
    const move = async (): Promise<Result> => {
      const result = await this.#positions.move({ name, dependency: dependency?.name }, moves, check, work);
      for (const each of moves) this.#moved.set(each.partition, each);
      return result;
    };
    const check = (before: readonly Position[], ofDependency: readonly Position[]): void => {
      const { log } = this.progress;
      const known = this.#compared && [...this.#compared, ...this.#moved.values()];
      if (log === null || known === null || !canContinue(before, log, firsts, known)) throw new PositionMovedError();
      const otherLog = dependency?.progress.log;
      if (otherLog && gapsBetween(ofDependency, otherLog).length > 0) throw new PositionMovedError();
    };
    const aborted = AbortSignal.any([this.#loop.signal, ...(signal === undefined ? [] : [signal])]);
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await (records.length === 1 ? this.#patience.run(move) : withStatementTimeout(BATCH_TIMEOUT_MS, move));
      } catch (error) {
        if (!(error instanceof PositionMovedError)) throw error;
      }
      if (attempt > 2) await systemSleep(CHECK_INTERVAL_MS, aborted);
      for (const [partition, first] of firsts) this.#awaited.set(partition, first);
      await abortable(this.catchUp(), aborted);
    }
  }

  /** Replays what the database lacks, as far as that is possible at the moment. Never rejects. */
  catchUp(): Promise<void> {
    this.#catchingUp ??= this.#catchUp()
      .catch((error: unknown) => this.#complain(error))
      .finally(() => (this.#catchingUp = null));
    return this.#catchingUp;
  }

  /**
   * Applies the records from the position to the end of the log, whether or not the group has read them. The position
   * stays, so the consumer applies them once more.
   */
  async readAhead(signal: AbortSignal): Promise<void> {
    const { positions, log } = await this.progress.compare();
    const partitions = log.partitions.map((each) => ({ ...each, committed: each.end }));
    const store: Store = (work) => this.#positions.move({ name: this.name }, [], () => {}, work);
    await this.#applyGaps(gapsBetween(positions, { ...log, partitions }), () => store, signal);
  }

  async #catchUp(): Promise<void> {
    const { name, topic, onDeleted, dependency, beforeReplay } = this.#options;
    const { signal } = this.#loop;
    this.#hasFailed = false;
    // The database may have been restored while no instance ran, and the group of the dependency then shows no gap.
    if (this.#compared === null) await dependency?.readAhead(signal);
    const awaited = new Map(this.#awaited);
    this.#awaited.clear();
    const { positions: stored, log } = await this.progress.compare();
    const corrected = correctedPositions(stored, log);
    if (!hasLostRecords(stored, log)) await this.#positions.replace(name, stored, corrected);
    else if (await this.#positions.replaceAfterLoss({ name, topic: topic.name }, stored, corrected)) {
      this.#logger.error({ consumer: name }, `the brokers have lost records of ${topic.name}; see \`seatlog recover\``);
    }
    this.#compared = stored.filter(({ recordId }) => !log.lostRecordIds?.some((id) => id === recordId));
    const positions = await this.#positions.read(name);
    const partitions = log.partitions.map((each) => {
      const first = awaited.get(each.partition) ?? 0;
      return first > (each.committed ?? 0) ? { ...each, committed: first } : each;
    });
    const gaps = gapsBetween(positions, { ...log, partitions });
    this.#remaining = countRecords(gaps);
    if (gaps.length === 0) return;
    const deleted = countDeleted(gaps);
    if (deleted > 0 && onDeleted === 'stop') {
      throw new ReplayBlockedError(
        `the database lacks ${deleted} records that retention has deleted from ${topic.name}, so the shop stays closed; restore a newer backup, or see \`seatlog recover --dry-run\``,
      );
    }
    await dependency?.readAhead(signal);
    await beforeReplay?.(signal);
    await this.#replay(gaps);
  }

  async #replay(gaps: readonly Gap[]): Promise<void> {
    const consumer = this.name;
    const total = this.#remaining;
    const at = new Map(gaps.map(({ partition, from }) => [partition, from]));
    // Several instances may replay at the same time. Only the first one to store a batch continues.
    const storeUntil = (moves: readonly Move[]): Store => {
      const check = (before: readonly Position[]): void => {
        if ([...at].some(([partition, offset]) => offsetOf(before, partition) !== offset))
          throw new PositionMovedError();
      };
      return async (work) => {
        const result = await this.#positions.move({ name: consumer }, moves, check, work);
        for (const { partition, offset } of moves) at.set(partition, offset);
        for (const each of moves) if (each.recordId) this.#moved.set(each.partition, each);
        return result;
      };
    };
    let reportedAt = -Infinity;
    await this.#applyGaps(gaps, storeUntil, this.#loop.signal, (count) => {
      this.#remaining -= count;
      this.#round?.advance();
      if (performance.now() - reportedAt < REPORT_INTERVAL_MS) return;
      reportedAt = performance.now();
      const replayed = total - this.#remaining;
      this.#logger.warn({ consumer, replayed, total }, 'database is behind the log, replaying');
    });
    await storeUntil(gaps.map(({ partition, until }) => ({ partition, offset: until })))(async () => {});
    this.#remaining = 0;
    this.#logger.warn({ consumer, total, deleted: countDeleted(gaps) }, 'database has caught up with the log');
  }

  async #applyGaps(
    gaps: readonly Gap[],
    storeUntil: (moves: readonly Move[]) => Store,
    signal: AbortSignal,
    onApplied?: (count: number) => void,
  ): Promise<void> {
    const readable = gaps
      .map((gap) => ({ ...gap, from: gap.from + gap.deleted }))
      .filter(({ from, until }) => from < until);
    const waiting: ConsumedRecord<T>[] = [];
    const applyBatch = async (): Promise<void> => {
      signal.throwIfAborted();
      const count = await this.#batches.run((limit) => this.#apply(waiting.slice(0, limit), storeUntil));
      waiting.splice(0, count);
      onApplied?.(count);
    };
    for await (const record of readGaps(this.#client, this.#options.topic, readable, signal)) {
      if (waiting.push(record) === MAX_REPLAY_BATCH) await applyBatch();
    }
    while (waiting.length > 0) await applyBatch();
  }

  /** Returns how many of the first records it has applied. A record that can never be applied is parked again. */
  async #apply(records: readonly ConsumedRecord<T>[], storeUntil: (moves: readonly Move[]) => Store): Promise<number> {
    const store = storeUntil(movesPast(records));
    try {
      await this.#options.replay(records, store);
    } catch (error) {
      const [record] = records;
      const isInvalid = error instanceof KafkaClientError ? !error.retriable : !isTransientDatabaseError(error);
      if (!isInvalid || record === undefined) throw error;
      if (records.length > 1) return this.#apply(records.slice(0, records.length >> 1), storeUntil);
      const { code = 'Error' } = error as { readonly code?: string };
      await store(({ deadLetters }) =>
        deadLetters.parkRecord({ record, code, message: errorMessage(error), attempts: 1 }),
      );
    }
    return records.length;
  }

  #complain(error: unknown): void {
    this.#hasFailed = true;
    if (this.#loop.signal.aborted || error instanceof PositionMovedError) return;
    if (performance.now() - this.#complainedAt < COMPLAINT_INTERVAL_MS) return;
    const { name: consumer } = this.#options;
    if (error instanceof ReplayBlockedError) this.#logger.error({ consumer }, error.message);
    else if (this.#remaining > 0) this.#logger.warn({ error, consumer }, 'cannot replay the log, retrying');
    // The health checks report a database or brokers that are unavailable.
    else return this.#logger.debug({ error, consumer }, 'cannot compare the database with the log');
    this.#complainedAt = performance.now();
  }
}

function movesPast(records: readonly Applied[]): Move[] {
  const lasts = new Map(records.map((record) => [record.partition, record]));
  return Array.from(lasts, ([partition, last]) => ({ partition, offset: last.offset + 1, recordId: recordIdOf(last) }));
}

function offsetOf(positions: readonly Position[], partition: number): number | undefined {
  return positions.find((position) => position.partition === partition)?.offset;
}
