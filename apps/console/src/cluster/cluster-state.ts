import type {
  BrokerEvent,
  ClusterView,
  IsrDeadline,
  PartitionChange,
  PartitionName,
  PartitionSummary,
  PartitionView,
  ReplicaReport,
  ReplicaView,
} from '@seatlog/view-contracts';
import { BrokerStates } from './broker-states.ts';
import { lagDeadline, sessionDeadline } from './isr-deadline.ts';
import { keyOf, Timeline } from './timeline.ts';

/** The last report of each replica, by broker id. Never empty. */
type Reports = Map<number, ReplicaReport>;

/**
 * Combines the reports of all brokers. They arrive independently of each other, and those of a dead broker are kept,
 * so they can contradict each other: the one with the highest partition epoch has the current leader and ISR. Pure.
 */
export class ClusterState {
  readonly brokers = new BrokerStates();
  readonly timeline = new Timeline();
  readonly #partitions = new Map<string, Reports>();

  apply(brokerId: number, event: BrokerEvent, now: number): void {
    if ('node' in event) this.brokers.seen(brokerId, event.node.address, event.node, now);
    switch (event.type) {
      case 'snapshot':
      case 'moved':
        for (const report of event.reports) this.#update(brokerId, report);
        return;
      case 'removed':
        return this.#remove(brokerId, event, now);
      // Truncations are taken from the reports, because the event may be sent before the console has connected.
      case 'truncated':
      case 'node':
        return;
      default:
        if (!this.#isRepeated(brokerId, event)) this.timeline.add(event, event.at, { ...event, brokerId });
    }
  }

  /** Sorted by topic and partition. */
  summaries(): readonly PartitionSummary[] {
    return Array.from(this.#partitions.values(), summaryOf).sort(
      (a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition,
    );
  }

  summary(name: PartitionName): PartitionSummary | null {
    const reports = this.#partitions.get(keyOf(name));
    return reports === undefined ? null : summaryOf(reports);
  }

  /** Returns null until the current leader has reported in its epoch. */
  leaderReport(name: PartitionName): ReplicaReport | null {
    const reports = this.#partitions.get(keyOf(name));
    return reports === undefined ? null : leaderReportOf(reports);
  }

  clusterView(now: number): ClusterView {
    const partitions = this.summaries();
    const ids = [...new Set([...this.brokers.ids, ...partitions.flatMap(({ replicas }) => replicas)])].sort(
      (a, b) => a - b,
    );
    const brokers = ids.map((id) => ({ ...this.brokers.view(id, now), address: this.brokers.addressOf(id) }));
    return { brokers, controller: this.brokers.controller(now), partitions };
  }

  partitionView(summary: PartitionSummary, now: number): PartitionView {
    const reports: Reports = this.#partitions.get(keyOf(summary)) ?? new Map();
    const leader = this.leaderReport(summary);
    const replicas = summary.replicas.map((id) => ({
      ...this.brokers.view(id, now),
      ...logOf(id, reports, leader),
      deadline: summary.isr.includes(id) ? this.#deadlineOf(id, leader, now) : null,
    }));
    const partitionCount = [...this.#partitions.keys()].filter((key) => key.startsWith(`${summary.topic}/`)).length;
    return { ...summary, replicas, partitionCount, controller: this.brokers.controller(now) };
  }

  #deadlineOf(brokerId: number, leader: ReplicaReport | null, now: number): IsrDeadline | null {
    const controllerId = this.brokers.controller(now);
    if (typeof controllerId !== 'number' || this.brokers.nodeOf(brokerId, now)?.state === 'serving') return null;
    const controller = this.brokers.nodeOf(controllerId, now);
    const leaderNode = this.brokers.nodeOf(leader?.leader ?? -1, now);
    const session = controller && sessionDeadline(brokerId, controller);
    const lag = leader && leaderNode && lagDeadline(brokerId, leader, leaderNode);
    return session !== null && lag !== null && lag.at < session.at ? lag : (session ?? lag);
  }

  #update(brokerId: number, report: ReplicaReport): void {
    const reports = this.#partitions.getOrInsertComputed(keyOf(report), () => new Map());
    const { lastTruncation } = report;
    if (lastTruncation !== null && lastTruncation.at !== reports.get(brokerId)?.lastTruncation?.at) {
      this.timeline.add(report, lastTruncation.at, { type: 'truncated', ...lastTruncation, brokerId });
    }
    reports.set(brokerId, report);
  }

  #remove(brokerId: number, name: PartitionName, now: number): void {
    const reports = this.#partitions.get(keyOf(name));
    reports?.delete(brokerId);
    if (reports?.keys().some((id) => this.brokers.responds(id, now))) return;
    this.#partitions.delete(keyOf(name));
    this.timeline.remove(name);
  }

  /** All replicas report a change of the metadata, a paused one much later. They also roll their own segments. */
  #isRepeated(brokerId: number, event: PartitionName & PartitionChange): boolean {
    if (event.type === 'segment') return brokerId !== this.summary(event)?.leader;
    if (event.type !== 'leader' && event.type !== 'isr') return false;
    return this.timeline
      .of(event)
      .some((entry) => entry.type === event.type && entry.partitionEpoch >= event.partitionEpoch);
  }
}

function newestOf(reports: Reports): ReplicaReport {
  return reports.values().reduce((newest, report) => (report.partitionEpoch > newest.partitionEpoch ? report : newest));
}

function leaderReportOf(reports: Reports): ReplicaReport | null {
  const { leader, leaderEpoch } = newestOf(reports);
  const report = reports.get(leader ?? -1);
  return report?.leaderEpoch === leaderEpoch ? report : null;
}

function summaryOf(reports: Reports): PartitionSummary {
  const newest = newestOf(reports);
  const { topic, partition, leader, leaderEpoch, isr, replicas } = newest;
  const { minIsr, logStartOffset, highWatermark, sizeBytes } = leaderReportOf(reports) ?? newest;
  return { topic, partition, leader, leaderEpoch, isr, replicas, minIsr, logStartOffset, highWatermark, sizeBytes };
}

/** The leader and a follower report the same append at different times. Whichever is first proves it for both. */
function logOf(
  brokerId: number,
  reports: Reports,
  leader: ReplicaReport | null,
): Pick<ReplicaView, 'logEndOffset' | 'epochs'> {
  const own = reports.get(brokerId);
  if (own === leader) {
    const copies = [...reports.values()].filter(({ epochs }) => epochs.at(-1)?.epoch === own.leaderEpoch);
    return { logEndOffset: Math.max(own.logEndOffset, ...copies.map((copy) => copy.logEndOffset)), epochs: own.epochs };
  }
  const fetched = leader?.followers.find((follower) => follower.brokerId === brokerId)?.logEndOffset ?? -1;
  if (leader !== null && fetched > (own?.logEndOffset ?? -1)) return { logEndOffset: fetched, epochs: leader.epochs };
  return { logEndOffset: own?.logEndOffset ?? null, epochs: own?.epochs ?? [] };
}
