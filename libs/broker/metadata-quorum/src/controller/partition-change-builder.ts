/**
 * Computes the leader, the ISR and the progress of a reassignment when brokers, the ISR or the assignment of a
 * partition change (R20).
 *
 * A reassignment is complete when all adding replicas and at least one remaining replica are in the ISR; the removing
 * replicas leave then. This is checked with every partition change, and again after electing a leader from outside the
 * ISR, so it needs no event of its own. An unclean election does not complete a reassignment, because a removing
 * replica may have records that the new leader lacks.
 *
 * The leader is, in this order:
 * 1. for a preferred election, the first replica of the assignment, if it is in sync and active;
 * 2. the current leader, if it is still valid;
 * 3. the first active replica, in assignment order, of the ISR, or of the eligible leader replicas if the ISR is
 *   empty;
 * 4. the only replica of the partition, if it is active (unclean: RECOVERING);
 * 5. the first active replica that the caller has chosen for an unclean election (RECOVERING), usually by the logs that
 *   `unclean-recovery.ts` compares;
 * 6. none.
 *
 * A leader from outside the ISR becomes the only ISR member.
 *
 * Replicas that leave an ISR smaller than `min.insync.replicas` become eligible leader replicas. The high watermark
 * does not advance below that minimum, so they have all acknowledged records.
 *
 * The record names the leader, which increments the leader epoch, when the leader changes and when a replica leaves
 * the assignment. The new epoch fences requests from the removed replica.
 *
 * Unlike Kafka, an unregistered broker leaves the eligible leader replicas, because a new broker with its id may have
 * another disk. A broker whose logs are shorter than at its clean shutdown counts as shut down uncleanly. A second
 * reassignment of a partition starts from its replicas before the first one.
 */
import type { PartitionImage } from '../image/metadata-image.ts';
import { isReplicaOffline, LeaderRecoveryState, NO_LEADER } from '../image/metadata-image.ts';
import type { PartitionChangeRecord } from '../records/metadata-record.ts';
import { partitionChange } from '../records/metadata-record.ts';
import type { ReplicaAssignment } from './replica-assignment.ts';
import { assignmentChanges, maybeCompleteReassignment, sameIds } from './replica-assignment.ts';

export interface LeadershipRules {
  /** Whether the broker is active and will stay so. Offline replicas are excluded in addition. */
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  readonly minInsyncReplicas: number;
  readonly isUncleanElectionEnabled: boolean;
  /** If false, there are no eligible leader replicas, and the last member leaves the ISR only with its disk. */
  readonly isElrEnabled: boolean;
  readonly directoryOf: (brokerId: number) => string;
}

export interface LeadershipTargets {
  readonly isr?: readonly number[];
  readonly uncleanShutdownReplicas?: ReadonlySet<number>;
  readonly leaderRecoveryState?: number;
  readonly assignment?: ReplicaAssignment;
  readonly isPreferredElection?: boolean;
  /** The replicas that may lead if no member of the ISR or the ELR can, the best first. */
  readonly uncleanLeaders?: readonly number[];
  /** Whether the replica that leaves the ISR has a new disk. It then leaves even as the last member. */
  readonly hasNewDisk?: boolean;
}

interface Candidates {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
}

interface ElectionResult {
  readonly leader: number;
  readonly unclean: boolean;
}

/** Returns the record that moves a partition to its targets and elects a valid leader; null if nothing changes. */
export function buildPartitionChange(
  topicId: string,
  partition: PartitionImage,
  targets: LeadershipTargets,
  baseRules: LeadershipRules,
): PartitionChangeRecord | null {
  const isAcceptableLeader = (id: number): boolean =>
    baseRules.isAcceptableLeader(id) && !isReplicaOffline(partition, id);
  const rules = { ...baseRules, isAcceptableLeader };
  const uncleanReplicas = targets.uncleanShutdownReplicas ?? new Set<number>();
  const targetIsr = targets.isr ?? partition.isr;
  const shouldKeepIsr = targetIsr.length === 0 && !rules.isElrEnabled && targets.hasNewDisk !== true;
  const proposed = maybeCompleteReassignment(
    targets.assignment ?? partition,
    shouldKeepIsr ? partition.isr : targetIsr,
  );
  const candidates = candidatesOf(partition, proposed, uncleanReplicas);
  const { leader, unclean } = elect(partition.leader, candidates, targets, rules);
  const { assignment, isr } = afterElection(proposed, leader, unclean);
  const isAssigned = (id: number): boolean => assignment.replicas.includes(id);
  const remaining = candidatesOf(partition, { assignment, isr }, uncleanReplicas);
  const eligible = eligibleReplicas(partition, remaining, leader, uncleanReplicas, rules);
  const hasReplicaLeft = !partition.replicas.every(isAssigned);
  const change: Partial<PartitionChangeRecord> = {
    ...(sameIds(isr, partition.isr) ? {} : { isr }),
    ...(leader === partition.leader && !hasReplicaLeft ? {} : { leader }),
    ...(sameIds(eligible.elr, partition.elr) ? {} : { eligibleLeaderReplicas: eligible.elr }),
    ...(sameIds(eligible.lastKnownElr, partition.lastKnownElr) ? {} : { lastKnownElr: eligible.lastKnownElr }),
    ...recoveryStateChange(partition, unclean, targets.leaderRecoveryState),
    ...assignmentChanges(partition, assignment, rules.directoryOf),
  };
  return Object.keys(change).length === 0 ? null : partitionChange(topicId, partition.index, change);
}

interface AssignmentAndIsr {
  readonly assignment: ReplicaAssignment;
  readonly isr: readonly number[];
}

function candidatesOf(
  partition: PartitionImage,
  { assignment: { replicas }, isr }: AssignmentAndIsr,
  uncleanReplicas: ReadonlySet<number>,
): Candidates {
  const isAssigned = (id: number): boolean => replicas.includes(id);
  return {
    replicas,
    isr,
    elr: partition.elr.filter((id) => isAssigned(id) && !uncleanReplicas.has(id)),
    lastKnownElr: partition.lastKnownElr.filter(isAssigned),
  };
}

function afterElection({ assignment, isr }: AssignmentAndIsr, leader: number, unclean: boolean): AssignmentAndIsr {
  if (leader === NO_LEADER || isr.includes(leader)) return { assignment, isr };
  return unclean ? { assignment, isr: [leader] } : maybeCompleteReassignment(assignment, [leader]);
}

function elect(
  currentLeader: number,
  { replicas, isr, elr }: Candidates,
  { isPreferredElection = false, uncleanLeaders = [] }: LeadershipTargets,
  rules: LeadershipRules,
): ElectionResult {
  const inSync = isr.length > 0 ? isr : elr;
  const isValidNewLeader = (id: number): boolean => inSync.includes(id) && rules.isAcceptableLeader(id);
  const order = [...(isPreferredElection ? replicas.slice(0, 1) : []), currentLeader, ...replicas];
  const cleanLeader = order.find(isValidNewLeader);
  if (cleanLeader !== undefined) return { leader: cleanLeader, unclean: false };
  const uncleanLeader = (replicas.length === 1 ? replicas : uncleanLeaders).find(rules.isAcceptableLeader);
  return uncleanLeader === undefined ? { leader: NO_LEADER, unclean: false } : { leader: uncleanLeader, unclean: true };
}

function eligibleReplicas(
  partition: PartitionImage,
  { replicas, isr, elr, lastKnownElr }: Candidates,
  leader: number,
  uncleanReplicas: ReadonlySet<number>,
  rules: LeadershipRules,
): { readonly elr: readonly number[]; readonly lastKnownElr: readonly number[] } {
  if (!rules.isElrEnabled) return { elr, lastKnownElr };
  if (isr.length >= Math.min(rules.minInsyncReplicas, replicas.length)) return { elr: [], lastKnownElr: [] };
  const left = partition.isr.filter((id) => replicas.includes(id) && !uncleanReplicas.has(id));
  const eligible = [...new Set([...elr, ...left])].filter((id) => !isr.includes(id));
  // Keep the last leader when the partition becomes leaderless, until the ISR reaches the minimum again.
  const losesLeader = leader === NO_LEADER && partition.leader !== NO_LEADER && isr.length === 0;
  const newLastKnownElr = losesLeader && replicas.includes(partition.leader) ? [partition.leader] : lastKnownElr;
  return { elr: eligible, lastKnownElr: newLastKnownElr };
}

function recoveryStateChange(
  partition: PartitionImage,
  unclean: boolean,
  target: number | undefined,
): Partial<PartitionChangeRecord> {
  const state = unclean ? LeaderRecoveryState.RECOVERING : (target ?? partition.leaderRecoveryState);
  return state === partition.leaderRecoveryState ? {} : { leaderRecoveryState: state };
}
