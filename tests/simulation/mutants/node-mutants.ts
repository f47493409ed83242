import type { Mutant } from './mutants.ts';

const SERVER = 'libs/broker/server/src';

/** Defects in the handlers and the code around them. */
export const nodeMutants: readonly Mutant[] = [
  {
    id: 'respond-before-sync',
    rule: 'F2: a broker that syncs each record responds only after the sync',
    file: `${SERVER}/config/log-config.ts`,
    find: "flushMessages: orInfinity(topic['flush.messages']),",
    replace: 'flushMessages: 2,',
  },
  {
    id: 'acknowledge-below-min-isr',
    rule: 'R17: a partition has the min.insync.replicas of its topic',
    file: `${SERVER}/replicas/partition.ts`,
    find: "minInsyncReplicas: this.#config['min.insync.replicas'],",
    replace: 'minInsyncReplicas: 1,',
  },
  {
    id: 'handle-all-as-one',
    rule: 'R16: the Produce handler passes on acks=all',
    file: `${SERVER}/handlers/00-produce.ts`,
    find: "{ acks, timeoutMs, origin: 'client',",
    replace: "{ acks: Math.abs(acks), timeoutMs, origin: 'client',",
  },
  {
    id: 'miss-truncation',
    rule: 'R24: a follower executes the truncation that it has decided on',
    file: `${SERVER}/replicas/follower-writes.ts`,
    find: 'log.truncateTo(offset, finish);',
    replace: 'log.truncateTo(offset + 1, finish);',
  },
  {
    id: 'duplicate-after-retry',
    rule: 'F29: the sequence numbers of a client are checked',
    file: `${SERVER}/replicas/replica-manager.ts`,
    find: "const FROM_CLIENT: AppendOptions = { origin: 'client' };",
    replace: "const FROM_CLIENT: AppendOptions = { origin: 'broker' };",
  },
  {
    id: 'fetch-beyond-high-watermark',
    rule: 'R5: the Fetch handler reads only up to the bound of its client',
    file: `${SERVER}/replicas/partition-fetch.ts`,
    find: 'const bound = validation.isolation;',
    replace: "const bound = 'log-end';",
  },
  {
    id: 'commit-offsets-before-replication',
    rule: 'F28: a coordinator responds only when its records are replicated',
    file: `${SERVER}/coordination/append-replicated.ts`,
    find: 'const ACKS_ALL = -1;',
    replace: 'const ACKS_ALL = 1;',
  },
  {
    id: 'end-of-current-epoch',
    rule: 'KIP-320: OffsetForLeaderEpoch returns the end of the requested epoch',
    file: `${SERVER}/handlers/23-offset-for-leader-epoch.ts`,
    find: 'endOffsetForEpoch(leaderEpoch);',
    replace: 'endOffsetForEpoch(partition.leaderEpoch);',
  },
  {
    id: 'reuse-producer-id',
    rule: 'F29: each producer has its own id',
    file: `${SERVER}/metadata/producer-id-manager.ts`,
    find: 'return this.#next++;',
    replace: 'return this.#next;',
  },
  {
    id: 'commit-of-former-generation',
    rule: 'A member of a former generation commits no offsets',
    file: 'libs/broker/group-coordinator/src/offsets/offset-commit.ts',
    find: 'if (event.generationId !== group.generationId) return',
    replace: 'if (event.generationId > group.generationId) return',
  },
  {
    id: 'commit-of-former-member-epoch',
    rule: 'KIP-1251: an earlier member epoch commits only for partitions that the member has owned since',
    file: 'libs/broker/group-coordinator/src/consumer-group/member-epochs.ts',
    find: 'if (epoch < current.memberEpoch && hasOwnedAll) return',
    replace: 'if (epoch < current.memberEpoch) return',
  },
  {
    id: 'drop-commits-of-members',
    rule: 'F28: the offsets that a member commits are stored',
    file: 'libs/broker/group-coordinator/src/offsets/offset-commit.ts',
    find: 'if (offsets.length === 0) {',
    replace: 'if (offsets.length === 0 || event.generationId >= 0) {',
  },
  {
    id: 'commit-skips-a-record',
    rule: 'A group commits only what its members have read',
    file: 'libs/broker/group-coordinator/src/offsets/offset-commit.ts',
    find: 'offset: partition.committedOffset,',
    replace: 'offset: partition.committedOffset + (event.generationId >= 0 ? 1 : 0),',
  },
  {
    id: 'follower-without-epoch-fence',
    rule: 'R25: a leader rejects the fetch of a follower with an old leader epoch',
    file: 'libs/broker/replication/src/fetch-check.ts',
    find: 'return fetchError(epochError);\n  const senderError',
    replace: 'if (params.replicaId === CONSUMER) return fetchError(epochError);\n  const senderError',
  },
  {
    id: 'recover-without-producers',
    rule: 'F29: recovery restores the sequence numbers of the producers',
    file: 'libs/broker/commit-log/src/recovery/log-loader.ts',
    find: 'this.#producers.replay(bytes, position, headers, lastOffset);',
    replace: 'null;',
  },
];
