/** The stored responses are the only other copy of an order that waits in the log (T17). They expire with their keys. */
import { decodeAcceptance, type PlacedOrder } from '@seatlog/booking';
import { eventIdOfKey, requestKey } from './keys.ts';
import { type RedisClient, scanKeys } from './redis-connection.ts';

export type AcceptedOrder = PlacedOrder & { readonly paymentReference: string | null };

export async function* scanAcceptedOrders(
  redis: RedisClient,
  eventIds?: ReadonlySet<string>,
): AsyncIterable<readonly AcceptedOrder[]> {
  for await (const keys of scanKeys(redis, { match: requestKey('*', '*', '*'), type: 'hash' })) {
    const wanted = keys.filter((key) => eventIds?.has(eventIdOfKey(key)) ?? true);
    const requests = await Promise.all(wanted.map((key) => redis.hgetall(key)));
    yield requests.flatMap((request) => {
      const response = responseOf(request);
      return response === ''
        ? []
        : { ...decodeAcceptance(response).order, paymentReference: request['payment'] || null };
    });
  }
}

/** Returns the response in the hash of a request, or '' if it has none. lua/complete.lua defines the fields. */
export function responseOf(request: Readonly<Record<string, string>>): string {
  let response = '';
  for (let part = 1; part in request; part += 1) response += request[part];
  return response;
}
