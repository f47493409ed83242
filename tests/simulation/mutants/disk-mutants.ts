import type { Mutant } from './mutants.ts';

const REPORTS = 'libs/broker/replication/src/assignments-manager.ts';
const DIRECTORIES = 'libs/broker/metadata-quorum/src/controller/assign-replicas-to-dirs.ts';
const LEADERSHIP = 'libs/broker/metadata-quorum/src/controller/partition-change-builder.ts';
const POSITION = 'libs/broker/metadata-quorum/src/raft/log-position.ts';

export const diskMutants: readonly Mutant[] = [
  {
    id: 'keep-failed-replicas',
    rule: 'F8: a replica whose log rejects appends leaves the ISR and loses the leadership',
    file: REPORTS,
    find: 'if (isFailing && isInSync && !isOffline) return',
    replace: 'if (isFailing && isInSync && isOffline) return',
    test: 'acknowledges nothing after a failed sync, and another replica becomes the leader',
  },
  {
    id: 'never-check-full-disks',
    rule: 'F7: a broker checks whether a full disk has free space again',
    file: REPORTS,
    find: 'return isFailing && !isFenced && (isOffline || !isInSync);',
    replace: 'return isFailing && isFenced && !isFenced && (isOffline || !isInSync);',
    test: 'all replicas are in sync again when there is free space',
  },
  {
    id: 'no-election-for-returning-leader',
    rule: 'F7: a partition without a leader elects a replica that is online again',
    file: DIRECTORIES,
    find: 'const election = partition.leader === NO_LEADER ?',
    replace: 'const election = partition.leader < NO_LEADER ?',
    test: 'is elected again when there is free space',
  },
  {
    id: 'offline-replicas-lead',
    rule: 'F8: a replica in an offline directory never leads',
    file: LEADERSHIP,
    find: 'baseRules.isAcceptableLeader(id) && !isReplicaOffline(partition, id);',
    replace: 'baseRules.isAcceptableLeader(id) && (!isReplicaOffline(partition, id) || id > 0);',
  },
  {
    id: 'append-corrupt-batches',
    rule: 'F3: a follower validates the checksums of fetched batches',
    file: 'libs/broker/replication/src/follower/fetched-batches.ts',
    find: '{ verifyCrc: true },',
    replace: '{ verifyCrc: false },',
  },
  {
    id: 'keep-corrupt-batches',
    rule: 'F3: a replica fetches corrupt records again instead of leading with them',
    file: 'libs/broker/commit-log/src/unified-log.ts',
    find: 'if (corruptFrom === null) return;',
    replace: 'if (corruptFrom === null || corruptFrom >= 0) return;',
    test: 'hands over its leadership when a fetch finds a corrupt',
  },
  {
    id: 'serve-corrupt-batches',
    rule: 'F3: a leader validates the checksums of the batches that it reads',
    file: 'libs/broker/commit-log/src/read/log-reader.ts',
    find: "return hasValidChecksum(this.#buffer, at) ? null : 'checksum';",
    replace: "return hasValidChecksum(this.#buffer, at) || at >= 0 ? null : 'checksum';",
    test: 'hands over its leadership when a fetch finds a corrupt',
  },
  {
    id: 'trust-page-cache',
    rule: 'F8: records are rewritten after a failed sync before they are trusted',
    file: 'libs/broker/commit-log/src/recovery/log-loader.ts',
    find: 'if (hadCleanShutdown || (config.flushMessages === Number.POSITIVE_INFINITY && !isCompacted)) return;',
    replace: 'if (config.flushMessages >= 0) return;',
    test: 'acknowledged after a failed sync and a restart survive a power cut',
  },
  {
    id: 'last-member-leaves',
    rule: 'R14: without ELR the last member stays in the ISR',
    file: LEADERSHIP,
    find: 'const shouldKeepIsr = targetIsr.length === 0 &&',
    replace: 'const shouldKeepIsr = targetIsr.length < 0 &&',
    test: 'a partition waits for the last member of its ISR',
  },
  {
    id: 'elr-without-feature',
    rule: 'KIP-966: the ELR is only maintained if the feature is enabled',
    file: LEADERSHIP,
    find: 'if (!rules.isElrEnabled) return { elr, lastKnownElr };',
    replace: '',
    test: 'a partition waits for the last member of its ISR',
  },
  {
    id: 'no-snapshot-for-lagging-replica',
    rule: 'KIP-630: a replica that needs deleted metadata records gets a snapshot',
    file: POSITION,
    find: "if (latestSnapshot !== null && offset < logStartOffset) return { type: 'snapshot', id: latestSnapshot.id };",
    replace: '',
    test: 'send a snapshot in several chunks to a broker',
  },
  {
    id: 'forget-snapshot-epoch',
    rule: 'KIP-630: an empty log after a snapshot has the epoch of the snapshot',
    file: POSITION,
    find: 'return { offset, epoch: snapshot?.endOffset === offset ? snapshot.epoch : 0 };',
    replace: 'return { offset, epoch: snapshot?.endOffset === -1 ? snapshot.epoch : 0 };',
  },
  {
    id: 'install-incomplete-snapshot',
    rule: 'KIP-630: a snapshot is complete when all its chunks have arrived',
    file: 'libs/broker/metadata-quorum/src/raft/snapshot-download.ts',
    find: "return this.#position === this.#sizeInBytes ? 'complete' : 'incomplete';",
    replace: "return this.#position > 0 ? 'complete' : 'incomplete';",
    test: 'send a snapshot in several chunks to a broker',
  },
];
