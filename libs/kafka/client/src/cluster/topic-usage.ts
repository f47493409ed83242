/**
 * Decides which topics a metadata request names, and which of them the broker may create.
 *
 * A topic is forgotten when it has not been used for five minutes, as in the Java producer. It may be created only
 * because an application sends to it or starts to consume it. A refresh alone must not create it, or a deleted topic
 * would come back.
 */
import type { MetadataCache } from './metadata-cache.ts';

const MAX_IDLE_MS = 300_000;

/** No topic can have a longer name. Brokers reject the whole request if a name is much longer. */
const MAX_TOPIC_NAME_LENGTH = 249;

/** Something that needs topics for as long as it lists them, such as a consumer. */
export interface TopicHolder {
  topics(): Iterable<string>;
  /** The partitions that it needs, if it names them itself. */
  partitions?(): Iterable<{ readonly topic: string; readonly partition: number }>;
  /** Whether those that do not exist may be created, because records wait for them. */
  readonly createsTopics: boolean;
}

export interface TopicsToRequest {
  readonly creatable: readonly string[];
  readonly others: readonly string[];
}

export class TopicUsage {
  readonly #cache: MetadataCache;
  readonly #lastUsedAt = new Map<string, number>();
  /** Topics whose creation has been asked for, until a broker has responded. */
  readonly #wanted = new Set<string>();
  readonly #holders = new Set<TopicHolder>();

  constructor(cache: MetadataCache) {
    this.#cache = cache;
  }

  /** Returns whether the topic is new. */
  use(name: string, now: number): boolean {
    const before = this.#lastUsedAt.size;
    if (name.length <= MAX_TOPIC_NAME_LENGTH) this.#lastUsedAt.set(name, now);
    return this.#lastUsedAt.size > before;
  }

  /** Lets the next request create a topic that is in use. Returns false if that changes nothing. */
  allowCreation(name: string): boolean {
    if (!this.#lastUsedAt.has(name) || this.#wanted.has(name)) return false;
    this.#wanted.add(name);
    return true;
  }

  /** Returns a function that removes the holder. */
  hold(holder: TopicHolder): () => void {
    this.#holders.add(holder);
    return () => void this.#holders.delete(holder);
  }

  /** Returns the topics of all holders, each with the number of partitions that it must have. */
  held(): ReadonlyMap<string, number> {
    const held = new Map<string, number>();
    for (const holder of this.#holders) {
      for (const name of holder.topics()) held.set(name, held.get(name) ?? 0);
      for (const { topic, partition } of holder.partitions?.() ?? []) {
        held.set(topic, Math.max(held.get(topic) ?? 0, partition + 1));
      }
    }
    return held;
  }

  /** Forgets the idle topics, also in the cache, and returns the others. No request may be in flight. */
  nextRequest(now: number): TopicsToRequest {
    const wanted = new Set(this.#wanted);
    for (const holder of this.#holders) {
      for (const name of holder.topics()) {
        if (!this.#lastUsedAt.has(name)) continue;
        this.#lastUsedAt.set(name, now);
        if (holder.createsTopics) wanted.add(name);
      }
    }
    const creatable: string[] = [];
    const others: string[] = [];
    for (const [name, usedAt] of this.#lastUsedAt) {
      if (now - usedAt >= MAX_IDLE_MS) this.#forget(name);
      else if (wanted.has(name) && !this.#cache.exists(name)) creatable.push(name);
      else others.push(name);
    }
    for (const name of others) this.#wanted.delete(name);
    return { creatable, others };
  }

  onCreationRequested(names: readonly string[]): void {
    for (const name of names) this.#wanted.delete(name);
  }

  #forget(name: string): void {
    this.#lastUsedAt.delete(name);
    this.#wanted.delete(name);
    this.#cache.forget(name);
  }
}
