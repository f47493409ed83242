/** Offset commits in flight. These offsets must not expire, and their tombstones must come after the commits. */
import { keyOf, type OffsetKey } from './offset-and-metadata.ts';

interface PendingOffset extends OffsetKey {
  count: number;
}

export class PendingOffsets {
  readonly #groups = new Map<string, Map<string, PendingOffset>>();

  add(groupId: string, keys: readonly OffsetKey[]): void {
    const pending = this.#groups.getOrInsertComputed(groupId, () => new Map());
    for (const { topic, partition } of keys) {
      const key = keyOf(topic, partition);
      pending.getOrInsert(key, { topic, partition, count: 0 }).count += 1;
    }
  }

  complete(groupId: string, keys: readonly OffsetKey[]): void {
    const pending = this.#groups.get(groupId);
    if (pending === undefined) return;
    for (const { topic, partition } of keys) {
      const key = keyOf(topic, partition);
      const existing = pending.get(key);
      if (existing !== undefined && --existing.count === 0) pending.delete(key);
    }
    if (pending.size === 0) this.#groups.delete(groupId);
  }

  hasAny(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  has(groupId: string, topic: string, partition: number): boolean {
    return this.#groups.get(groupId)?.has(keyOf(topic, partition)) ?? false;
  }

  of(groupId: string): readonly OffsetKey[] {
    return [...(this.#groups.get(groupId)?.values() ?? [])];
  }
}
