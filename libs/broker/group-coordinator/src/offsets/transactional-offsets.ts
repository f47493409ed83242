/**
 * Replicated offset commits that wait for the marker of their transaction (X31). Among the commits of a partition, the
 * last one in the log wins, whatever the order of the markers, because that is the one that compaction keeps (X33).
 */
import type { CommittedOffsets, OffsetEntry } from './committed-offsets.ts';
import { keyOf, type OffsetKey } from './offset-and-metadata.ts';

interface TransactionalCommit extends OffsetEntry {
  readonly groupId: string;
}

export class TransactionalOffsets {
  /** Commits that can still take effect, by group and partition, in the order of the log. */
  readonly #byGroup = new Map<string, Map<string, readonly TransactionalCommit[]>>();
  readonly #byProducer = new Map<number, TransactionalCommit[]>();

  groupIds(): Iterable<string> {
    return this.#byGroup.keys();
  }

  hasAny(groupId: string): boolean {
    return this.#byGroup.has(groupId);
  }

  has(groupId: string, key: OffsetKey): boolean {
    return this.#get(groupId, key).length > 0;
  }

  add(producerId: number, groupId: string, entry: OffsetEntry): void {
    const commit = { ...entry, groupId };
    this.#set(groupId, entry, [...this.#get(groupId, entry), commit]);
    this.#byProducer.getOrInsert(producerId, []).push(commit);
  }

  /** Drops the commits of a partition, because a plain commit or a tombstone follows them in the log. */
  supersede(groupId: string, key: OffsetKey): void {
    if (this.hasAny(groupId)) this.#set(groupId, key, []);
  }

  end(producerId: number, outcome: 'commit' | 'abort', offsets: CommittedOffsets): void {
    for (const commit of this.#byProducer.get(producerId) ?? []) {
      const { groupId, topic, partition, committed } = commit;
      const candidates = this.#get(groupId, commit);
      const index = candidates.indexOf(commit);
      if (index < 0) continue;
      if (outcome === 'commit') offsets.put(groupId, topic, partition, committed);
      this.#set(groupId, commit, outcome === 'commit' ? candidates.slice(index + 1) : candidates.toSpliced(index, 1));
    }
    this.#byProducer.delete(producerId);
  }

  #get(groupId: string, { topic, partition }: OffsetKey): readonly TransactionalCommit[] {
    return this.#byGroup.get(groupId)?.get(keyOf(topic, partition)) ?? [];
  }

  #set(groupId: string, { topic, partition }: OffsetKey, commits: readonly TransactionalCommit[]): void {
    const partitions = this.#byGroup.get(groupId) ?? new Map<string, readonly TransactionalCommit[]>();
    if (commits.length > 0) partitions.set(keyOf(topic, partition), commits);
    else partitions.delete(keyOf(topic, partition));
    if (partitions.size > 0) this.#byGroup.set(groupId, partitions);
    else this.#byGroup.delete(groupId);
  }
}
