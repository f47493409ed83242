/** The sentences of the partition page. Pure. */
import type { IsrChangeCause, PartitionView, StageAction, TimelineEntry } from '@seatlog/view-contracts';
import { brokersDo, brokersText, capitalize, isServing, segmentFile, statusTexts } from '../cluster/cluster-texts.ts';
import { countOf } from '../../page/formats.ts';
import type { EntryOf, Failover } from './failover.ts';
import { divergedCount, leaderOf, logEndOf } from './log-layout.ts';

const COMMIT_RULE = 'A record is committed once every replica in the in-sync set has it.';

type Finding = readonly [heading: string, lead: string];

/** Returns the members of the ISR that acks=all has to wait for. */
export const blockersOf = ({ replicas, isr }: PartitionView): readonly number[] =>
  replicas.filter((replica) => isr.includes(replica.brokerId) && !isServing(replica)).map(({ brokerId }) => brokerId);

/** Like the broker, limits the minimum to the number of replicas. */
export const minIsrOf = ({ minIsr, replicas }: PartitionView): number => Math.min(minIsr, replicas.length);

export function findingOf(view: PartitionView, failover: Failover | null): Finding {
  const { isr, replicas, minIsr } = view;
  const leader = leaderOf(view);
  if (leader === undefined) {
    return [
      'This partition has no leader',
      'The replicas that have all committed records are offline. Sends fail until one of them returns.',
    ];
  }
  if (!isServing(leader)) {
    const when = leader.status === 'down' ? 'As soon as the crash is noticed' : 'When its session expires';
    const next =
      replicas.length === 1
        ? 'There is no other replica that could take over.'
        : `${when}, the controller elects another replica from the in-sync set.`;
    return [
      `Broker ${leader.brokerId}, the leader, is ${statusTexts[leader.status]}`,
      `Nothing can be written or read. ${next}`,
    ];
  }
  if (blockersOf(view).length > 0) return blockedFinding(view);
  if (isr.length < minIsrOf(view)) {
    return [
      'Too few replicas are in sync, so acks=all is refused',
      `The in-sync set is ${brokersText(isr)}, and min ISR is ${minIsr}. Records with acks=1 are written, but not committed.`,
    ];
  }
  if (failover !== null) return failoverFinding(view, failover);
  const outside = replicas.map(({ brokerId }) => brokerId).filter((id) => !isr.includes(id));
  if (outside.length > 0) {
    const warning =
      minIsr > 1 && isr.length === minIsr
        ? ` If one more stops, acks=all is refused, because min ISR is ${minIsr}.`
        : '';
    return [
      `${brokersDo(outside, 'is', 'are')} out of the set, and records are committed without ${outside.length === 1 ? 'it' : 'them'}`,
      `${COMMIT_RULE} The set is now ${brokersText(isr)}.${warning}`,
    ];
  }
  if (replicas.length === 1)
    return [
      `Broker ${leader.brokerId} has the only replica`,
      'Without followers, a record is committed as soon as it is written.',
    ];
  return [
    `${replicas.length === 2 ? 'Both' : `All ${replicas.length}`} replicas are in sync`,
    `${COMMIT_RULE} Consumers can read only committed records.`,
  ];
}

function blockedFinding(view: PartitionView): Finding {
  const ids = blockersOf(view);
  const waiting = logEndOf(view) - view.highWatermark;
  const rule = `${COMMIT_RULE} ${brokersDo(ids, 'is', 'are')} still in the set`;
  const isSilent = view.replicas.some(({ brokerId, status }) => ids.includes(brokerId) && status === 'silent');
  const state = isSilent ? `${brokersDo(ids, 'is', 'are')} not responding` : `${brokersDo(ids, 'has', 'have')} stopped`;
  if (waiting === 0) return [`${state}. Nothing has been written since.`, `${rule}, so the next record has to wait.`];
  return [
    `${state}, and ${ids.length === 1 ? 'holds' : 'hold'} back the high watermark`,
    `${rule}, so ${countOf(waiting, 'record has', 'records have')} to wait.`,
  ];
}

function failoverFinding(view: PartitionView, { oldLeader, compared, truncated, rejoined }: Failover): Finding {
  const lost = compared?.lost.length ?? 0;
  const loss =
    lost === 0 ? 'no acknowledged record is' : countOf(lost, 'acknowledged record is', 'acknowledged records are');
  const heading = `Broker ${view.leader} is the new leader${compared === undefined ? '' : `, and ${loss} lost`}`;
  const old = `Broker ${oldLeader.brokerId}`;
  const diverged = divergedCount(view, oldLeader);
  if (truncated !== undefined) {
    return [
      heading,
      `${old} is back as a follower. It has truncated ${countOf(truncated.from - truncated.to, 'record')} that the new leader never received.`,
    ];
  }
  if (diverged > 0)
    return [
      heading,
      `${old} still has ${countOf(diverged, 'record')} that the new leader never received. It will truncate its log when it returns.`,
    ];
  const state = rejoined === undefined ? 'has left the in-sync set' : 'is back as a follower';
  return [
    heading,
    `${old} ${state}. A crash rarely loses records, because running followers copy them within milliseconds.`,
  ];
}

const actionTexts: Readonly<Record<StageAction['action'], string>> = {
  pause: 'is paused',
  resume: 'resumes',
  kill: 'is killed',
  'kill-and-return': 'is killed and restarted',
  stop: 'shuts down',
  start: 'starts',
  'zero-indexes': 'has its indexes zeroed',
};

export const causeTexts: Readonly<Record<IsrChangeCause, string>> = {
  lag: 'it has lagged for too long',
  'caught-up': 'it has caught up',
  fenced: 'the controller has fenced it after a crash or a session timeout',
  stopping: 'it is shutting down',
  restarted: 'it has restarted',
  offline: 'its log has failed',
};

export function entryText(entry: TimelineEntry): string {
  switch (entry.type) {
    case 'action':
      return `${capitalize(entry.name.replace('-', ' '))} ${actionTexts[entry.action]}`;
    case 'send':
      return `${countOf(entry.count, 'record')}, sent by the console`;
    case 'isr':
      return isrText(entry);
    case 'leader':
      return entry.leader === null
        ? 'No replica can be elected'
        : `Broker ${entry.leader} becomes the leader, in epoch ${entry.leaderEpoch}`;
    case 'truncated':
      return `Broker ${entry.brokerId} truncates ${countOf(entry.from - entry.to, 'record')} of epoch ${entry.epoch}`;
    case 'segment':
      return `${segmentFile(entry.baseOffset)} is ${entry.change === 'rolled' ? 'the new active segment' : 'deleted'}`;
    case 'refused':
      return `Broker ${entry.brokerId} refuses ${countOf(entry.count, 'batch', 'batches')}: ${entry.error}`;
    case 'min-isr':
      return `Min ISR is set to ${entry.value}`;
    case 'compared':
      return `Acknowledged records that the new leader lacks: ${entry.lost.length} of ${entry.acknowledged}`;
  }
}

function isrText({ from, to, cause }: EntryOf<'isr'>): string {
  const removed = from.filter((id) => !to.includes(id));
  const change =
    removed.length > 0
      ? brokersDo(removed, 'leaves', 'leave')
      : brokersDo(
          to.filter((id) => !from.includes(id)),
          'joins',
          'join',
        );
  return `${change} the in-sync set${cause === null ? ' (cause not available)' : `, because ${causeTexts[cause]}`}`;
}

export function isAlarm(entry: TimelineEntry): boolean {
  if (entry.type === 'action') return entry.action !== 'start' && entry.action !== 'resume';
  return entry.type === 'refused' || (entry.type === 'compared' && entry.lost.length > 0);
}

/** `3.1 s`, always with one decimal, so that a countdown keeps its width. */
export const secondsText = (ms: number): string => `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
