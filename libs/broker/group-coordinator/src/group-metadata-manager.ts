import { ConsumerGroup } from './consumer-group/consumer-group.ts';
import { NO_GROUP } from './consumer-group/consumer-group-snapshot.ts';
import { ClassicGroup } from './group/classic-group.ts';
import type { ReplayedState } from './loading/replayed-state.ts';
import type { CommittedOffsets } from './offsets/committed-offsets.ts';
import type { OffsetKey } from './offsets/offset-and-metadata.ts';
import { PendingOffsets } from './offsets/pending-offsets.ts';
import type { TransactionalOffsets } from './offsets/transactional-offsets.ts';

export type Group = ClassicGroup | ConsumerGroup;

export class GroupMetadataManager {
  readonly groups = new Map<string, ClassicGroup>();
  /** Until its first write is replicated, a consumer group hides the classic group that it replaces. */
  readonly consumerGroups = new Map<string, ConsumerGroup>();
  /** Contains only replicated commits. */
  readonly offsets: CommittedOffsets;
  readonly pendingOffsets = new PendingOffsets();
  readonly transactionalOffsets: TransactionalOffsets;
  /** Transactional commits that are not yet replicated. */
  readonly pendingTransactionalOffsets = new PendingOffsets();

  constructor(contents: ReplayedState) {
    this.offsets = contents.offsets;
    this.transactionalOffsets = contents.transactionalOffsets;
    for (const [groupId, snapshot] of contents.groups) {
      this.groups.set(groupId, ClassicGroup.fromSnapshot(groupId, snapshot));
    }
    for (const groupId of contents.consumerGroups.groupIds()) {
      this.consumerGroups.set(groupId, new ConsumerGroup(groupId, contents.consumerGroups.snapshot(groupId)));
    }
    // Clients that commit without a membership leave offsets but no group record.
    for (const groupId of [...contents.offsets.groupIds(), ...contents.transactionalOffsets.groupIds()]) {
      if (this.findGroup(groupId) === undefined) this.groups.set(groupId, new ClassicGroup(groupId, null));
    }
  }

  findGroup(groupId: string): Group | undefined {
    return this.consumerGroups.get(groupId) ?? this.groups.get(groupId);
  }

  allGroups(): Group[] {
    return [...new Map<string, Group>([...this.groups, ...this.consumerGroups]).values()];
  }

  /** Runs an action that may create the group or complete its deletion. */
  updateConsumerGroup(groupId: string, action: (group: ConsumerGroup) => void): void {
    const group = this.consumerGroups.getOrInsertComputed(groupId, () => new ConsumerGroup(groupId));
    action(group);
    if (group.replicated !== NO_GROUP) {
      this.groups.delete(groupId);
    } else if (group.isEmpty) {
      this.consumerGroups.delete(groupId);
      // Remaining offsets belong to a classic group, like those of clients without a membership.
      this.removeIfEmpty(this.getOrCreateGroup(groupId));
    }
  }

  getOrCreateGroup(groupId: string): ClassicGroup {
    return this.groups.getOrInsertComputed(groupId, () => new ClassicGroup(groupId, null));
  }

  /** Returns whether an open transaction may change the offset of the partition. */
  isUnstable(groupId: string, key: OffsetKey): boolean {
    return (
      this.transactionalOffsets.has(groupId, key) ||
      this.pendingTransactionalOffsets.has(groupId, key.topic, key.partition)
    );
  }

  hasUnstableOffsets(groupId: string): boolean {
    return this.transactionalOffsets.hasAny(groupId) || this.pendingTransactionalOffsets.hasAny(groupId);
  }

  /** Returns the commits in flight of the same type as `commit`. */
  pendingOffsetsFor(commit: { readonly transaction?: object | undefined }): PendingOffsets {
    return commit.transaction === undefined ? this.pendingOffsets : this.pendingTransactionalOffsets;
  }

  /** Removes the group if it has no members, no offsets and no record. */
  removeIfEmpty(group: ClassicGroup): void {
    const isUsed =
      group.state !== 'Empty' ||
      group.generationId > 0 ||
      group.pendingMembers.size > 0 ||
      this.offsets.hasOffsets(group.groupId) ||
      this.hasUnstableOffsets(group.groupId) ||
      this.pendingOffsets.hasAny(group.groupId);
    if (!isUsed) this.groups.delete(group.groupId);
  }
}
