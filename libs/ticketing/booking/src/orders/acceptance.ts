/**
 * What the response to an accepted order is built from. Redis keeps it for retries instead of the response, which is four
 * times as long.
 */
import { readStatusToken } from '../tokens/status-token.ts';
import type { PlacedOrder } from './order-request.ts';
import type { EventSource } from './reservation-ledger.ts';

export interface Acceptance {
  readonly order: PlacedOrder;
  /** The status token. Only this is stored of the order, because it contains all of it. */
  readonly token: string;
  readonly lockedUntil: number;
  /** In the order of the seats. Absent if the response does not list them. */
  readonly records?: readonly EventSource[] | undefined;
}

type Stored = [token: string, lockedUntil: number, records: [partition: number, offset: number][] | null];

export function encodeAcceptance({ token, lockedUntil, records }: Omit<Acceptance, 'order'>): string {
  const positions = records?.map(({ partition, offset }): [number, number] => [partition, offset]) ?? null;
  return JSON.stringify([token, lockedUntil, positions] satisfies Stored);
}

export function decodeAcceptance(text: string): Acceptance {
  const [token, lockedUntil, positions] = JSON.parse(text) as Stored;
  const order = readStatusToken(token);
  if (order === null) throw new TypeError('a stored acceptance has no valid status token');
  return { order, token, lockedUntil, records: positions?.map(([partition, offset]) => ({ partition, offset })) };
}
