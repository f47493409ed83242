import type { Mutant } from './mutants.ts';

const ALTER_PARTITION = 'libs/broker/metadata-quorum/src/controller/alter-partition.ts';
const LIFECYCLE = 'libs/broker/metadata-quorum/src/controller/broker-lifecycle.ts';
const LEADERSHIP = 'libs/broker/metadata-quorum/src/controller/partition-change-builder.ts';
const RECOVERY = 'libs/broker/metadata-quorum/src/controller/unclean-recovery.ts';
const REPLICA_LOGS = 'libs/broker/metadata-quorum/src/controller/replica-logs.ts';
const PRODUCERS = 'libs/broker/commit-log/src/producers/producer-state-manager.ts';

export const controllerMutants: readonly Mutant[] = [
  {
    id: 'fenced-isr-members',
    rule: 'KIP-841: no fenced replica in an ISR',
    file: ALTER_PARTITION,
    find: 'if (!isActive(broker) || !isIncarnation || isOfflineOutsideIsr) {',
    replace: 'if (!isIncarnation || isOfflineOutsideIsr) {',
  },
  {
    id: 'isr-members-of-former-process',
    rule: 'KIP-903: no stale broker epoch in an ISR',
    file: ALTER_PARTITION,
    find: 'const isIncarnation = brokerEpoch === -1 || broker?.epoch === brokerEpoch;',
    replace: 'const isIncarnation = true;',
    test: 'a broker that restarts with an empty disk is not added to the ISR',
  },
  {
    id: 'stale-partition-epoch',
    rule: 'R13: a proposal with an old partition epoch is rejected',
    file: ALTER_PARTITION,
    find: 'if (partitionEpoch < partition.partitionEpoch) {',
    replace: 'if (partitionEpoch < 0) {',
  },
  {
    id: 'unclean-registration',
    rule: 'R20: an unclean restart removes a broker from the ISR and the ELR',
    file: LIFECYCLE,
    find: 'const isCleanRestart = existing !== undefined && existing.epoch === request.previousBrokerEpoch;',
    replace: 'const isCleanRestart = existing !== undefined;',
  },
  {
    id: 'unclean-eligible-leader',
    rule: 'KIP-966: a broker that stopped uncleanly is not an eligible leader',
    file: LEADERSHIP,
    find: 'elr: partition.elr.filter((id) => isAssigned(id) && !uncleanReplicas.has(id)),',
    replace: 'elr: partition.elr.filter(isAssigned),',
  },
  {
    id: 'keep-inactive-isr-members',
    rule: 'R14: the controller removes fenced and stopping brokers from every ISR',
    file: LIFECYCLE,
    find: 'change), ...removeFromIsrAndLeadership(image, id, schema, false)];',
    replace: 'change)];',
  },
  {
    id: 'any-replica-leads',
    rule: 'R20: leaders come from the ISR, or from the ELR if the ISR is empty',
    file: LEADERSHIP,
    find: 'const isValidNewLeader = (id: number): boolean => inSync.includes(id) && rules.isAcceptableLeader(id);',
    replace:
      'const isValidNewLeader = (id: number): boolean => (inSync.length < 2 || inSync.includes(id)) && rules.isAcceptableLeader(id);',
  },
  {
    id: 'elect-last-known-leader',
    rule: 'F25: without an ISR and an ELR, the replica with the most complete log leads',
    file: RECOVERY,
    find: 'if (isr.length + elr.length > 0) return [];',
    replace: 'if (isr.length + elr.length > 0) return []; if (this.#lastLeader >= 0) return [this.#lastLeader];',
  },
  {
    id: 'recover-without-absent-replicas',
    rule: 'F25: an election by the logs waits for replicas that may have more records',
    file: RECOVERY,
    find: 'this.#logs.size === replicas.length ?',
    replace: 'this.#logs.size > 0 ?',
  },
  {
    id: 'elect-diverged-log',
    rule: 'F25: a log that has diverged from the log of the last leader does not win',
    file: REPLICA_LOGS,
    find: 'lastLeaderLog === undefined || continues(log, lastLeaderLog)',
    replace: 'log.logEndOffset >= 0',
    test: 'has diverged from the log of the last leader',
  },
  {
    id: 'elr-with-sufficient-isr',
    rule: 'KIP-966: the ELR is empty while the ISR has enough members',
    file: LEADERSHIP,
    find: 'if (isr.length >= Math.min(rules.minInsyncReplicas, replicas.length)) return { elr: [], lastKnownElr: [] };',
    replace: '',
  },
  {
    id: 'keep-epoch-of-new-leader',
    rule: 'R20: a new leader has a new epoch',
    file: 'libs/broker/metadata-quorum/src/image/image-draft.ts',
    find: 'leaderEpoch: partition.leaderEpoch + (hasLeader ? 1 : 0),',
    replace: 'leaderEpoch: partition.leaderEpoch + (hasLeader && record.leader === -1 ? 1 : 0),',
  },
  {
    id: 'append-retries',
    rule: 'F29: the response to a retry has the offset of the original batch',
    file: PRODUCERS,
    find: 'return batch.firstSequence === expected ? NEXT : rejected(',
    replace: 'return batch.firstSequence <= expected ? NEXT : rejected(',
    test: 'write a batch once, even if it arrives again after many later ones',
  },
  {
    id: 'forget-retries',
    rule: 'F29: a log remembers the last batches of each producer',
    file: PRODUCERS,
    find: 'if (earlier.lastSequence !== batch.lastSequence || firstSequenceOf(earlier) !== batch.firstSequence)',
    replace: 'if (earlier.lastSequence >= 0)',
    test: 'returns the original offset for retries, and lets producers continue',
  },
];
