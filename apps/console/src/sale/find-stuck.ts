import {
  FAILING_REMEDIES,
  type FailingGroup,
  type PendingOrder,
  remedyOf,
  type ServiceStall,
} from '@seatlog/booking-database';
import type { SaleStatistics, ServiceLag, StuckItem } from '@seatlog/contracts';
import { toReason } from '@seatlog/service';
import { STUCK_AFTER_MS } from './compare-seats.ts';

/** What the database knows about the work of the services. */
export interface StuckWork {
  /** Without the messages that `failing` explains. */
  readonly outbox: SaleStatistics['outbox'];
  readonly failing: readonly FailingGroup[];
  readonly stalls: readonly ServiceStall[];
}

/** The consumer groups that give way to a crowd. */
const GIVING_WAY = ['event-statistics', 'seat-states'];

/** Returns causes before their effects. `giveWayDelayMs` is how far the work that gives way may be behind. */
export function findStuck(
  lags: readonly ServiceLag[],
  work: StuckWork | undefined,
  orders: readonly PendingOrder[],
  giveWayDelayMs = 0,
): readonly StuckItem[] {
  const items = [
    ...(work?.failing.map(failingGroup) ?? []),
    ...(work?.stalls.map(stalledWork) ?? []),
    ...Map.groupBy(lags, ({ group }) => group)
      .values()
      .flatMap(stuckGroup),
    ...(work === undefined ? [] : [oldOutbox(work.outbox)]),
    ...orders.map(pendingOrder),
  ];
  const excusedMs = ({ type, id }: StuckItem): number =>
    type === 'group-stalled' && GIVING_WAY.includes(id) ? giveWayDelayMs : 0;
  return items.filter((item) => item.sinceMs >= STUCK_AFTER_MS + excusedMs(item));
}

const quoted = (text: string): string => `“${text.replace(/\.$/, '')}”`;

function failingGroup({ kind, id, count, sinceMs, error }: FailingGroup): StuckItem {
  const others = count === 1 ? '' : ` The same goes for ${count - 1} more.`;
  const cause = `The latest attempt has failed with ${quoted(toReason(error))}.${others}`;
  return { type: `${kind}-failing`, id, sinceMs, cause, remedy: FAILING_REMEDIES[kind] };
}

function stalledWork(stall: ServiceStall): StuckItem {
  const { service, name, sinceMs, reason } = stall;
  const remedy = remedyOf(stall);
  return { type: 'no-progress', id: `${service}: ${name}`, sinceMs, cause: `The reason is ${quoted(reason)}.`, remedy };
}

/** `lags` has an entry for each topic of one group. */
function stuckGroup(lags: readonly ServiceLag[]): readonly StuckItem[] {
  const [slowest] = lags.toSorted((one, other) => (other.oldestMs ?? 0) - (one.oldestMs ?? 0));
  if (slowest === undefined) return [];
  const { group: id, service, topic, stuckPartitions: partitions, oldestMs, emptyMs } = slowest;
  const remedy = `Check that ${service} is running and can reach its stores, and read its log. It will continue where it stopped.`;
  const noMembers = 'No consumer is a member of the group.';
  if (oldestMs === null || oldestMs < STUCK_AFTER_MS) {
    return [{ type: 'group-empty', id, sinceMs: emptyMs ?? 0, cause: noMembers, remedy }];
  }
  const waiting = `Records of ${topic} are waiting in ${partitions.length === 1 ? 'partition' : 'partitions'} ${partitions.join(', ')}.`;
  return [
    {
      type: 'group-stalled',
      id,
      sinceMs: oldestMs,
      cause: emptyMs === null ? waiting : `${waiting} ${noMembers}`,
      remedy,
    },
  ];
}

function oldOutbox({ messages, oldestMs }: SaleStatistics['outbox']): StuckItem {
  return {
    type: 'outbox-old',
    id: 'outbox',
    sinceMs: oldestMs,
    cause: `${messages} ${messages === 1 ? 'message has' : 'messages have'} not been published, so captures and refunds are delayed.`,
    remedy: 'Check that outbox-relay is running and can reach the brokers.',
  };
}

function pendingOrder({ orderId, ageMs, seats, recordedSeats }: PendingOrder): StuckItem {
  return {
    type: 'order-pending',
    id: orderId,
    sinceMs: ageMs,
    cause: `The database has ${recordedSeats} of its ${seats} seats.`,
    remedy: 'Unless the rest arrives in time, a worker rejects the order, and the buyer is not charged.',
  };
}
