/** Requests to the booking API, in a form that every release with their route understands. */
import { until } from '@seatlog/local-stack';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import type { OrderRequest } from './archive.ts';

export const EVENT = 'spring-gala';

export interface ShopResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export async function send(url: string, method = 'GET', request?: Partial<OrderRequest>): Promise<ShopResponse> {
  const response = await fetch(url, { method, ...request });
  return { status: response.status, body: (await response.json()) as ShopResponse['body'] };
}

/** Returns the headers of a new session, or none if the release has no sessions. */
export async function newSession(api: string): Promise<OrderRequest['headers']> {
  const { session } = (await send(`${api}/session`, 'POST')).body;
  return typeof session === 'string' ? { authorization: `Bearer ${session}` } : {};
}

export async function orderOf(
  api: string,
  userId: string,
  seats: readonly string[],
  contact = {},
): Promise<OrderRequest> {
  return {
    headers: { 'content-type': 'application/json', 'idempotency-key': 'first', ...(await newSession(api)) },
    body: JSON.stringify({ userId, seats, ...contact, payment: { method: 'card', cardToken: 'tok_ok' } }),
  };
}

/** Repeats the order while the API is starting. */
export function placeOrder(api: string, order: OrderRequest, eventId = EVENT): Promise<ShopResponse> {
  return until('the API takes orders', async () => {
    const response = await send(`${api}/events/${eventId}/reservations`, 'POST', order);
    return response.status !== 503 && response;
  });
}

export async function untilStatus(url: string, status: string): Promise<void> {
  await until(`the order is ${status}`, async () => (await send(url)).body['status'] === status, { timeoutMs: 60_000 });
}

export async function ticketCodesOf(statusUrl: string): Promise<readonly string[]> {
  return ((await send(`${statusUrl}/tickets`)).body['tickets'] as { code: string }[]).map(({ code }) => code);
}

/** Returns the result that the door shows. */
export async function scan(
  { bookingApiUrl, doorSecret }: Pick<StackEndpoints, 'bookingApiUrl' | 'doorSecret'>,
  eventId: string,
  code: string | undefined,
  scanId: string,
): Promise<unknown> {
  const headers = { authorization: `Bearer ${doorSecret}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ code, scanId });
  return (await send(`${bookingApiUrl}/door/events/${eventId}/scans`, 'POST', { headers, body })).body['result'];
}

/** Reads the operator's settings of a queue, or changes them. */
export function admission(
  { bookingApiUrl, operatorSecret }: Pick<StackEndpoints, 'bookingApiUrl' | 'operatorSecret'>,
  eventId: string,
  change?: object,
): Promise<ShopResponse> {
  const url = `${bookingApiUrl}/events/${eventId}/admission`;
  const headers = { authorization: `Bearer ${operatorSecret}`, 'content-type': 'application/json' };
  if (change === undefined) return send(url, 'GET', { headers });
  return send(url, 'POST', { headers, body: JSON.stringify(change) });
}
