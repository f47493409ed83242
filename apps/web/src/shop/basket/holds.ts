/**
 * Holds seats for the visitor. If the server has no baskets, seats are only locked at payment: every request is granted,
 * and nothing expires. The rest of the page does not distinguish the two.
 */
import type { Basket, BasketRequest, BestSeats, BestSeatsRequest, CurrentBasket, Extension } from '@seatlog/contracts';
import { sendRequest, type Reply } from '../../page/http.ts';
import { identifyBuyer } from '../buyer.ts';
import { notifyTabs } from './tabs.ts';

export interface HeldSeats {
  readonly token: string | undefined;
  /** The held seats, with the prices that they keep. */
  readonly seats: Basket['seats'];
  readonly refused: Basket['refused'];
  /** Null if seats are not held. */
  readonly hold: Extension | null;
  /** Seats that can be bought but are not held, because the visitor's address has reached its limit. */
  readonly unheld?: readonly string[];
}

export interface PickedSeats extends HeldSeats {
  /** All seats of the basket. */
  readonly seatIds: readonly string[];
  readonly isTogether: boolean;
}

export interface SeatHolds {
  /** Returns the basket of the session, or null if the server has no baskets. */
  read(): Promise<Reply<CurrentBasket> | null>;
  /** Replaces the contents of the basket. */
  put(request: BasketRequest): Promise<Reply<HeldSeats>>;
  /** Lets the server pick seats and hold them. Null if it holds no seats for this visitor. */
  pick(request: BestSeatsRequest): Promise<Reply<PickedSeats> | null>;
  extend(token: string): Promise<Reply<Extension>>;
}

export function createHolds(eventId: string, hasBaskets: boolean): SeatHolds {
  return hasBaskets ? serverHolds(eventId) : noHolds;
}

function serverHolds(eventId: string): SeatHolds {
  const url = `/events/${eventId}/basket`;
  let held: readonly string[] = [];
  const change = async <T>(path: string, method: 'PUT' | 'POST', body: object): Promise<Reply<T>> => {
    // Other tabs must know that there is a basket to read.
    identifyBuyer();
    const reply = await sendRequest<T>(`${url}${path}`, { method, body });
    notifyTabs(eventId);
    return reply;
  };
  const put = async (body: BasketRequest, unheld: readonly string[]): Promise<Reply<HeldSeats>> => {
    const seatIds = body.seats.filter((seatId) => !unheld.includes(seatId));
    const reply = await change<Basket>('', 'PUT', { ...body, seats: seatIds });
    if (!reply.ok) return reply;
    const { token, refused, seats, ...hold } = reply.value;
    held = seats.map(({ seatId }) => seatId);
    const basket = held.length === 0 ? { token: undefined, hold: null } : { token, hold };
    return { ...reply, value: { ...basket, seats, refused, unheld } };
  };
  return {
    async read() {
      const reply = await sendRequest<CurrentBasket>(url);
      if (reply.ok) held = reply.value.seats.map(({ seatId }) => seatId);
      return reply;
    },
    async put(body) {
      const reply = await put(body, []);
      if (reply.ok || reply.problem?.holder !== 'address') return reply;
      return put(
        body,
        body.seats.filter((seatId) => body.token === undefined || !held.includes(seatId)),
      );
    },
    async pick(body) {
      const reply = await change<BestSeats>('/best', 'POST', body);
      if (!reply.ok) return reply.problem?.holder === 'address' ? null : reply;
      const { token, refused, seats, together, ...hold } = reply.value;
      held = seats.map(({ seatId }) => seatId);
      return { ...reply, value: { token, seats, refused, hold, seatIds: held, isTogether: together } };
    },
    extend: (token) => change<Extension>('/extension', 'POST', { token }),
  };
}

const noHolds: SeatHolds = {
  read: () => Promise.resolve(null),
  put: () => Promise.resolve({ ok: true, value: { token: undefined, seats: [], refused: [], hold: null }, timing: '' }),
  pick: () => Promise.resolve(null),
  extend: () => Promise.resolve({ ok: false, status: 404, problem: null, retryAfterMs: 0 }),
};
