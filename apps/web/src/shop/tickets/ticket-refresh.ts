/** Brings the browser's copy of the visitor's tickets up to date. */
import type { ListedOrder, ReservationStatus } from '@seatlog/contracts';
import { sendRequest } from '../../page/http.ts';
import { saveTickets, storedCardOf, type StoredTicket, tickets, updateTicket } from './ticket-store.ts';

const MAX_STATUS_READS = 20;

/** `no-cookies` and `unavailable` say why the list may lack orders. */
export type Listing = 'complete' | 'no-cookies' | 'unavailable';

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
  for (const { token } of others.slice(0, MAX_STATUS_READS)) {
    const reply = await sendRequest<ReservationStatus>(`/reservations/${token}`);
    if (reply.ok) updateTicket(token, flagsOf(reply.value.status));
  }
}

function toTicket(order: ListedOrder, stored: StoredTicket | undefined): StoredTicket {
  const { token, eventId, eventName, startsAt, timeZone, status } = order;
  const details = stored ?? { buyer: '', card: storedCardOf(order.orderId), timing: '', refundTiming: '' };
  return { ...details, token, eventId, eventName, startsAt, timeZone, seats: placesOf(order), ...flagsOf(status) };
}

function flagsOf(status: ListedOrder['status']): Pick<StoredTicket, 'isCancelled' | 'isRejected'> {
  return { isCancelled: status === 'CANCELLED' || status === 'REJECTED', isRejected: status === 'REJECTED' };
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
