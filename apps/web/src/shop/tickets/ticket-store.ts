/**
 * The visitor's tickets, latest first. The server lists those of the session (P16). The browser keeps a copy, which also has
 * the tickets of earlier sessions and releases, and what only the page knows about an order.
 */
import { signal } from '@preact/signals';
import { browserStorage } from '../../page/storage.ts';
import { moveBetween, type Schedule } from '../schedule.ts';

const KEY = 'seatlog.tickets';
const CARDS_KEY = 'seatlog.cards';
const MAX_CARDS = 10;

export interface StoredTicket extends Schedule {
  /** Grants access to the order. */
  readonly token: string;
  readonly eventId: string;
  readonly eventName: string;
  /** This browser has known another start. */
  readonly hasNewDate?: boolean;
  /** This browser has known another venue. */
  readonly hasNewVenue?: boolean;
  /** Such as `A · row 4 · seats 18, 19`. */
  readonly seats: string;
  /** The number of those seats. A ticket of an earlier release has none, until it is refreshed. */
  readonly count?: number;
  readonly buyer: string;
  /** Last digits of the card. */
  readonly card: string;
  /** Also true if the order was rejected. */
  readonly isCancelled: boolean;
  readonly isRejected?: boolean;
  /** How long the server needed to accept the order and its cancellation: the header `Server-Timing`. */
  readonly timing: string;
  readonly refundTiming: string;
}

export const tickets = signal(load());

addEventListener('storage', ({ key }) => {
  if (key === KEY) tickets.value = load();
});

export function storeTicket(ticket: StoredTicket): void {
  saveTickets([ticket, ...tickets.peek().filter(({ token }) => token !== ticket.token)]);
}

/** Adds a ticket that was opened by its link, or brings its copy up to date. */
export function keepTicket(ticket: Omit<StoredTicket, 'buyer' | 'card' | 'timing' | 'refundTiming'>): void {
  if (tickets.peek().some(({ token }) => token === ticket.token)) updateTicket(ticket.token, ticket);
  else storeTicket({ buyer: '', card: '', timing: '', refundTiming: '', ...ticket });
}

/** Each seat is a ticket. */
export function countValidTickets(): number {
  return tickets.value.reduce((sum, { isCancelled, count = 1 }) => sum + (isCancelled ? 0 : count), 0);
}

export function updateTicket(token: string, changes: Partial<StoredTicket>): void {
  saveTickets(tickets.peek().map((ticket) => (ticket.token === token ? { ...ticket, ...changes } : ticket)));
}

/** Keeps the last digits of the card for an order that waits for the bank, because it has no ticket yet. */
export function storeCard(orderId: string, card: string): void {
  browserStorage.setItem(CARDS_KEY, JSON.stringify([[orderId, card], ...loadCards()].slice(0, MAX_CARDS)));
}

export function storedCardOf(orderId: string): string {
  return loadCards().find(([id]) => id === orderId)?.[1] ?? '';
}

function loadCards(): readonly (readonly [orderId: string, card: string])[] {
  return JSON.parse(browserStorage.getItem(CARDS_KEY) ?? '[]') as [string, string][];
}

function load(): readonly StoredTicket[] {
  return JSON.parse(browserStorage.getItem(KEY) ?? '[]') as readonly StoredTicket[];
}

export function saveTickets(changed: readonly StoredTicket[]): void {
  const known = new Map(tickets.peek().map((ticket) => [ticket.token, ticket]));
  tickets.value = changed.map((ticket) => {
    const { hasNewDate, hasNewVenue } = moveBetween(known.get(ticket.token) ?? ticket, ticket);
    return { ...ticket, ...(hasNewDate && { hasNewDate }), ...(hasNewVenue && { hasNewVenue }) };
  });
  browserStorage.setItem(KEY, JSON.stringify(tickets.peek()));
}
