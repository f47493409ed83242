/** Checks the invariants of a group on the observations of the test clients. */
import type { GroupHarness } from './group-harness.ts';

export class GroupChecker {
  readonly #harness: GroupHarness;
  /** Maximum time that a member can wait for a response. */
  readonly #maxWaitMs: number;
  #lastOffset = 0;
  #latestGeneration = 0;
  #latestAssignedGeneration = 0;
  readonly #assignments = new Map<number, Map<string, readonly number[]>>();
  readonly #acknowledged = new Map<number, number>();

  constructor(harness: GroupHarness, maxWaitMs: number) {
    this.#harness = harness;
    this.#maxWaitMs = maxWaitMs;
  }

  nextOffset(): number {
    return ++this.#lastOffset;
  }

  resetGeneration(): void {
    this.#latestGeneration = 0;
  }

  checkWaitTime(requestedAt: number, response: unknown): void {
    const waited = this.#harness.clock.monotonic() - requestedAt;
    if (response === undefined && waited > this.#maxWaitMs) {
      throw new Error(`a member has been waiting for ${waited} ms`);
    }
  }

  recordGeneration(generationId: number): void {
    if (generationId < this.#latestGeneration) {
      throw new Error(`generation ${generationId} after ${this.#latestGeneration}`);
    }
    this.#latestGeneration = generationId;
  }

  recordAssignment(generationId: number, name: string, partitions: readonly number[]): void {
    const assignments = this.#assignments.getOrInsertComputed(generationId, () => new Map<string, readonly number[]>());
    assignments.set(name, partitions);
  }

  /**
   * Checks that the member received the assignment that the leader computed for it, and that generations never
   * decrease.
   */
  checkAssignment(generationId: number, name: string, partitions: readonly number[]): void {
    const expected = this.#assignments.get(generationId)?.get(name) ?? [];
    if (partitions.length > 0 && partitions.join() !== expected.join()) {
      throw new Error(`${name} received [${partitions}] in generation ${generationId} instead of [${expected}]`);
    }
    if (generationId < this.#latestAssignedGeneration) {
      throw new Error(
        `the assignment of generation ${generationId} arrived after that of ${this.#latestAssignedGeneration}`,
      );
    }
    this.#latestAssignedGeneration = generationId;
  }

  recordCommit(partition: number, offset: number): void {
    this.#acknowledged.set(partition, Math.max(offset, this.#acknowledged.get(partition) ?? 0));
  }

  /** Checks that no acknowledged commit is lost, and that the shard's offsets match its log. */
  checkOffsets(groupId: string): void {
    const stored = this.#harness.shard.fetchOffsets(groupId, null);
    const written = [...this.#harness.contents().offsets.of(groupId)];
    const line = (topic: string, partition: number, offset: number): string => `${topic}-${partition}=${offset}`;
    const storedLines = stored.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }) => line(name, partitionIndex, committedOffset)),
    );
    const writtenLines = written.map(({ topic, partition, committed }) => line(topic, partition, committed.offset));
    if (storedLines.sort().join() !== writtenLines.sort().join()) {
      throw new Error(`the shard has ${storedLines.join()}, the log has ${writtenLines.join()}`);
    }
    for (const [partition, offset] of this.#acknowledged) {
      const now = written.find((each) => each.partition === partition)?.committed.offset ?? -1;
      if (now < offset) throw new Error(`commit ${offset} of partition ${partition} is lost; the log has ${now}`);
    }
  }
}
