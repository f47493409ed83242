/** Brings the browser's copy of the visitor's tickets up to date. */
import type { EventSummary, ListedOrder, ReservationStatus, SeatingPlan } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import { sendRequest } from '../../page/http.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import { type Schedule, scheduleOf } from '../schedule.ts';
import { hasEnded, remainingSeats } from './order.ts';
import { saveTickets, storedCardOf, type StoredTicket, tickets, updateTicket } from './ticket-store.ts';
import { ticketTexts } from './tickets-texts.ts';

const MAX_STATUS_READS = 20;

/** `no-cookies` and `unavailable` say why the list may lack orders. */
export type Listing = 'complete' | 'no-cookies' | 'unavailable';

type StoredEvent = Pick<StoredTicket, 'eventId' | 'eventName'> & Schedule;

/** Adds the orders of the session. `readsOthers` also asks for the status of the tickets that only this browser has. */
export async function refreshTickets(readsOthers = false): Promise<Listing> {
  const reply = await sendRequest<readonly ListedOrder[]>('/reservations');
  if (!reply.ok) return reply.problem?.code === 'SESSION_REQUIRED' ? 'no-cookies' : 'unavailable';
  const stored = new Map(tickets.peek().map((ticket) => [ticket.token, ticket]));
  const tokens = reply.value.map(({ token }) => token);
  const listed = reply.value.map((order) => toTicket(order, stored.get(order.token)));
  saveTickets([...listed, ...tickets.peek().filter(({ token }) => !tokens.includes(token))]);
  if (readsOthers) await refreshUnlisted(tokens);
  return 'complete';
}

async function refreshUnlisted(listed: readonly string[]): Promise<void> {
  const others = tickets.peek().filter(({ token, isCancelled }) => !isCancelled && !listed.includes(token));
  for (const { token, eventId, count } of others.slice(0, MAX_STATUS_READS)) {
    const [order, event] = await Promise.all([
      sendRequest<ReservationStatus>(`/reservations/${token}?with=tickets`),
      sendRequest<EventSummary>(`/events/${eventId}`),
    ]);
    if (event.ok) updateTicket(token, eventOf(event.value));
    if (!order.ok) continue;
    // The stored text is shorter than the places of the codes, so it stays unless seats have been returned.
    const isChanged = order.value.tickets && remainingSeats(order.value).length !== count;
    updateTicket(token, { ...flagsOf(order.value.status), ...(isChanged && seatsOf(order.value)) });
  }
}

export function eventOf(event: EventSummary | SeatingPlan): StoredEvent {
  return { eventId: event.eventId, eventName: event.name, ...scheduleOf(event) };
}

/** Without a plan, the codes name the seats. */
export function seatsOf(
  order: ReservationStatus,
  layout: HallLayout | null = null,
): Pick<StoredTicket, 'seats' | 'count'> {
  const seatIds = remainingSeats(order).map(({ seatId }) => seatId);
  const seats =
    layout === null
      ? seatIds.map((seatId) => ticketTexts.seatWithoutPlan(order.tickets ?? null, seatId)).join('; ')
      : hallTexts.places(layout, seatIds);
  return { seats, count: seatIds.length };
}

function toTicket(order: ListedOrder, stored: StoredTicket | undefined): StoredTicket {
  const { token, eventId, eventName, startsAt, timeZone, venue, status } = order;
  const details = stored ?? { buyer: '', card: storedCardOf(order.orderId), timing: '', refundTiming: '' };
  const seats = { seats: placesOf(order), count: order.seats.length };
  return { ...details, token, eventId, eventName, startsAt, timeZone, venue, ...seats, ...flagsOf(status) };
}

export function flagsOf(status: ListedOrder['status']): Pick<StoredTicket, 'isCancelled' | 'isRejected'> {
  return { isCancelled: hasEnded({ status }), isRejected: status === 'REJECTED' };
}

/** Joins the seats of a row: `A · row 4 · seats 18, 19`. */
function placesOf({ seats }: ListedOrder): string {
  const collator = new Intl.Collator('en', { numeric: true });
  const sorted = seats.toSorted((one, other) => collator.compare(one.description, other.description));
  return Array.from(Map.groupBy(sorted, rowOf), ([place, ofRow]) => {
    const labels = ofRow.flatMap((seat) => (seat.labels?.standing === false ? seat.labels.seatLabel : []));
    if (labels.length === 0) return ofRow.length === 1 ? place : `${place} × ${ofRow.length}`;
    return `${place} · ${labels.length === 1 ? 'seat' : 'seats'} ${labels.join(', ')}`;
  }).join('; ');
}

function rowOf({ labels, description }: ListedOrder['seats'][number]): string {
  if (labels === undefined) return description;
  if (labels.standing) return `${labels.sectionLabel} · standing`;
  return labels.rowLabel === '' ? labels.sectionLabel : `${labels.sectionLabel} · row ${labels.rowLabel}`;
}
