/** Sentences of the back office that are made from its data. */
import type { ComparedSeat, ResolvedKey, Sale, SaleSource, StuckItem } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { countOf, formatDuration, formatTime } from '../../page/formats.ts';

/** The heading ignores shorter differences, because it would change with every order. */
const USUAL_DELAY_MS = 1000;

export const SOURCE_NAMES = {
  log: 'The seat projector',
  database: 'PostgreSQL',
  lock: 'Redis',
  brokers: 'The cluster',
};

export const unavailableSources = ({ unavailable }: Sale) => Object.keys(unavailable) as readonly SaleSource[];

export const isOver = ({ event, events }: Sale): boolean =>
  events.some((other) => other.eventId === event.eventId && other.isOver);

export const isTooSlow = ({ statistics, slow }: Sale): boolean => statistics === null && slow !== undefined;

export const unavailableSince = (sale: Sale, source: SaleSource): string =>
  source === 'database' && isTooSlow(sale)
    ? 'The query took too long'
    : `Unavailable since ${formatTime(sale.unavailable[source]?.since ?? sale.at)}`;

/** During a sale, the counts of the three copies explain these seats. Afterwards, the heading counts all tickets. */
const blockedInHeading = (sale: Sale): number => (isOver(sale) ? (sale.statistics?.issuedBlocked ?? 0) : 0);

export function headingOf(sale: Sale): string {
  const { sold, stuck, inFlight, differences, latest, event, cancellation } = sale;
  if (cancellation) return `${performanceWithZone(event)} is cancelled`;
  const count = sold.log ?? sold.database ?? sold.lock;
  if (count === null) return 'The number of sold seats is not available';
  const seats = `${countOf(count + blockedInHeading(sale), 'seat is', 'seats are')} sold`;
  const isDelayed = latest.some((seat) => isWaitingForRow(seat) && seat.ageMs > USUAL_DELAY_MS);
  if (stuck === 0 && isDelayed)
    return `${seats}, and ${countOf(inFlight, 'of them is', 'of them are')} on the way to the database`;
  if (stuck === 0 && inFlight > 0) return `${seats}, and ${countOf(inFlight, 'change is', 'changes are')} in flight`;
  if (stuck === 0) return Object.values(sold).includes(null) ? seats : `${seats}, and log, database and lock agree`;
  if (differences.every(isWaitingForRow))
    return `${seats}, and ${countOf(stuck, 'of them is', 'of them are')} waiting in the log`;
  return `${seats}, but log, database and lock disagree about ${countOf(stuck, 'seat')}`;
}

export function leadOf(sale: Sale): string {
  const [source] = unavailableSources(sale);
  const [item] = sale.attention;
  if (sale.building !== null && !isOver(sale))
    return 'The seat map is reading the topics from offset 0. The sale continues.';
  if (source === 'log')
    return `${SOURCE_NAMES.log} does not respond, or does not have this event yet. Its figures will appear when it does.`;
  if (source !== undefined)
    return `${SOURCE_NAMES[source]} does not respond. The figures that depend on it will return when it does.`;
  if (isTooSlow(sale))
    return 'PostgreSQL responds, but a query took too long, so some figures are missing. The console will try again.';
  if (item === undefined && sale.unrecorded.lostOrders > 0)
    return `The brokers have lost ${countOf(sale.unrecorded.lostOrders, 'accepted order')}, which these counts cannot show. The control room lists them.`;
  if (item !== undefined) return `${titleOf(item)}. ${item.remedy}`;
  if ((sale.money?.stuck ?? 0) > 0) return 'Money is stuck at the payment provider. The payments are listed below.';
  if (sale.parkedCount > 0)
    return `${countOf(sale.parkedCount, 'key has', 'keys have')} records that the workers could not process.`;
  if (sale.cancellation !== null)
    return 'The sale has stopped, and every order is refunded once. This continues without this page.';
  if (sale.slow !== undefined)
    return `These figures are from ${formatTime(sale.slow.at)}. Their queries took ${formatDuration(sale.slow.tookMs)}, so they are renewed less often.`;
  if (isOver(sale)) {
    const blocked = blockedInHeading(sale);
    const note = ` The counts by section leave out ${countOf(blocked, 'blocked seat')} that you have issued.`;
    return `The event is over. Its totals are below, and you can export its orders.${blocked > 0 ? note : ''}`;
  }
  return 'Every sale is written to the log first. A worker then inserts its row, and marks the seat as sold in the lock.';
}

export function titleOf({ type, id, sinceMs }: StuckItem): string {
  const duration = formatDuration(sinceMs);
  switch (type) {
    case 'group-stalled':
      return `The group ${id} is ${duration} behind`;
    case 'group-empty':
      return `The group ${id} has had no consumer for ${duration}`;
    case 'order-pending':
      return `Order ${id.slice(0, 8)} has been pending for ${duration}`;
    case 'outbox-old':
      return `The outbox is ${duration} behind`;
    case 'no-progress':
      return `No progress for ${duration} in ${id}`;
    case 'outbox-failing':
      return `Message ${id.slice(0, 8)} of the outbox has been failing for ${duration}`;
    case 'payment-failing':
      return `The payment of order ${id.slice(0, 8)} has been failing for ${duration}`;
    case 'mail-failing':
      return `A mail of order ${id.slice(0, 8)} has been failing for ${duration}`;
  }
}

const isWaitingForRow = ({ log, database, lock }: ComparedSeat) =>
  log === 'sold' && database === 'free' && lock === 'held';

/** The database decides who has a seat, so the other copies are repaired. */
export function repairOf(seat: ComparedSeat): string {
  const { log, database } = seat;
  if (isWaitingForRow(seat) || database === null) return 'A worker has to process its record.';
  if (log === 'sold' && database === 'free')
    return 'Its record is waiting for a worker, or its refund for the outbox relay.';
  if (log === 'free' && database === 'sold') return 'The seat map has not read its sale. Check its lag, or rebuild it.';
  return 'The booking API repairs the lock from the database at its next reconciliation.';
}

export function resolutionOf(
  key: string,
  action: 'replay' | 'discard',
  { count, decisions, undecodable }: ResolvedKey,
): string {
  const records = `${countOf(count, 'record')} of ${key}`;
  if (action === 'replay' && decisions.length === 0) return `Published ${records} again.`;
  if (action === 'replay') return `Replayed ${records}. Decisions, in order: ${decisions.join(', ')}.`;
  const warning = ` ${countOf(undecodable, 'record')} named no order: check whether a payment must be refunded.`;
  return `Discarded ${records}.${undecodable > 0 ? warning : ''}`;
}
