/**
 * The visitor's payments that wait for the bank or for 3-D Secure. They are not orders yet, so the server lists them only
 * with the basket of their event. The browser remembers the events to ask about. A payment that the visitor has left in this
 * tab is open too.
 */
import type { CurrentBasket, SeatingPlan } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { isRefusal, sendRequest } from '../../page/http.ts';
import { browserStorage } from '../../page/storage.ts';
import { findOrder, mayHavePaid, readAttempt } from '../basket/saved-attempt.ts';

const KEY = 'seatlog.paying';
const MAX_EVENTS = 10;

type PaidEvent = readonly [eventId: string, performance: string];

export interface OpenPayment {
  readonly performance: string;
  /** Of the page that continues it. */
  readonly path: string;
}

const load = (): readonly PaidEvent[] => JSON.parse(browserStorage.getItem(KEY) ?? '[]') as PaidEvent[];
const save = (events: readonly PaidEvent[]): void => browserStorage.setItem(KEY, JSON.stringify(events));
const without = (eventId: string): readonly PaidEvent[] => load().filter(([id]) => id !== eventId);

export function notePayment(plan: SeatingPlan): void {
  save([[plan.eventId, performanceWithZone(plan)] as const, ...without(plan.eventId)].slice(0, MAX_EVENTS));
}

async function hasUnfinishedAttempt(eventId: string): Promise<boolean> {
  const attempt = readAttempt(eventId);
  return attempt !== null && (!mayHavePaid(attempt) || (await findOrder(attempt)) === undefined);
}

/** Forgets the events that have none. */
export async function readOpenPayments(): Promise<readonly OpenPayment[]> {
  const ofEvent = async ([eventId, performance]: PaidEvent): Promise<readonly OpenPayment[]> => {
    const reply = await sendRequest<CurrentBasket>(`/events/${eventId}/basket`);
    const orderIds = reply.ok ? reply.value.challenges : [];
    if (orderIds.length === 0 && (await hasUnfinishedAttempt(eventId)))
      return [{ performance, path: `/hall/${eventId}` }];
    if (reply.ok ? orderIds.length === 0 : isRefusal(reply)) save(without(eventId));
    return orderIds.map((orderId) => ({ performance, path: `/hall/${eventId}/payment/${orderId}` }));
  };
  return (await Promise.all(load().map(ofEvent))).flat();
}
