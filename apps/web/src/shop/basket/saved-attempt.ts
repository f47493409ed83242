/** The attempt that a tab has begun for an event. It is stored until its outcome is known, and so survives a reload. */
import type { ListedOrder, ReservationRequest } from '@seatlog/contracts';
import { sendRequest } from '../../page/http.ts';
import { browserStorage, tabStorage } from '../../page/storage.ts';

export interface Attempt {
  readonly key: string;
  readonly request: ReservationRequest;
  /** True if the order may exist. */
  readonly isUnknown: boolean;
  readonly waitsForBank?: boolean;
  /** The number of requests with this key that all tabs had sent when this one got its last response. */
  readonly requestCount: number;
  /** When the page last worked on the attempt. Missing once the buyer has left. */
  readonly activeAt?: number | undefined;
}

const keyOf = (eventId: string): string => `seatlog.payment.${eventId}`;

export const readAttempt = (eventId: string): Attempt | null =>
  JSON.parse(tabStorage.getItem(keyOf(eventId)) ?? 'null') as Attempt | null;

export function saveAttempt(eventId: string, attempt: Attempt, activeAt?: number): void {
  tabStorage.setItem(keyOf(eventId), JSON.stringify({ ...attempt, activeAt }));
}

export const forgetAttempt = (eventId: string): void => tabStorage.removeItem(keyOf(eventId));

/** The name under which all tabs count the requests of an attempt. A duplicated tab continues the same attempt. */
export const counterOf = ({ key }: Attempt): string => `seatlog.payment.${key}`;

/** Returns NaN if another tab has ended the attempt, or if the browser has not kept the counter. */
export const countRequests = (attempt: Attempt): number =>
  Number(browserStorage.getItem(counterOf(attempt)) ?? Number.NaN);

/** Any request beyond those that this tab has counted may have paid. Its response was lost, or went to another tab. */
export const mayHavePaid = (attempt: Attempt): boolean =>
  attempt.isUnknown || countRequests(attempt) !== attempt.requestCount;

/** Returns the token of the attempt's order, if the session has one. Unlike a retry, this request cannot pay. */
export async function findOrder({ request: { seats } }: Attempt): Promise<string | undefined> {
  const reply = await sendRequest<readonly ListedOrder[]>('/reservations');
  const isOfAttempt = (order: ListedOrder): boolean =>
    (order.status === 'PENDING' || order.status === 'CONFIRMED') &&
    seats.every((seatId) => order.seats.some((seat) => seat.seatId === seatId));
  return reply.ok ? reply.value.find(isOfAttempt)?.token : undefined;
}
