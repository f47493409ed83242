/**
 * Holds seats for the visitor. If the server has no baskets, seats are only locked at payment: every request is granted,
 * and nothing expires. The rest of the page does not distinguish the two.
 */
import type { Basket, BasketRequest, BestSeats, BestSeatsRequest, Extension } from '@seatlog/view-contracts';
import { sendRequest, type Reply } from '../page/http.ts';

export interface HeldSeats {
  readonly token: string | undefined;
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
  /** Replaces the contents of the basket. */
  put(request: BasketRequest): Promise<Reply<HeldSeats>>;
  /** Lets the server pick seats and hold them. Null if it holds no seats for this visitor. */
  pick(request: BestSeatsRequest): Promise<Reply<PickedSeats> | null>;
  extend(token: string): Promise<Reply<Extension>>;
}

export function createHolds(eventId: string, hasBaskets: boolean): SeatHolds {
  return hasBaskets ? serverHolds(`/events/${eventId}/basket`) : noHolds;
}

function serverHolds(url: string): SeatHolds {
  let held: readonly string[] = [];
  const put = async (body: BasketRequest, unheld: readonly string[]): Promise<Reply<HeldSeats>> => {
    const seatIds = body.seats.filter((seatId) => !unheld.includes(seatId));
    const reply = await sendRequest<Basket>(url, { method: 'PUT', body: { ...body, seats: seatIds } });
    if (!reply.ok) return reply;
    const { token, refused, seats, ...hold } = reply.value;
    held = seats.map(({ seatId }) => seatId);
    const basket = held.length === 0 ? { token: undefined, hold: null } : { token, hold };
    return { ...reply, value: { ...basket, refused, unheld } };
  };
  return {
    async put(body) {
      const reply = await put(body, []);
      if (reply.ok || reply.problem?.holder !== 'address') return reply;
      return put(
        body,
        body.seats.filter((seatId) => body.token === undefined || !held.includes(seatId)),
      );
    },
    async pick(body) {
      const reply = await sendRequest<BestSeats>(`${url}/best`, { method: 'POST', body });
      if (!reply.ok) return reply.problem?.holder === 'address' ? null : reply;
      const { token, refused, seats, together, ...hold } = reply.value;
      held = seats.map(({ seatId }) => seatId);
      return { ...reply, value: { token, refused, hold, seatIds: held, isTogether: together } };
    },
    extend: (token) => sendRequest<Extension>(`${url}/extension`, { method: 'POST', body: { token } }),
  };
}

const noHolds: SeatHolds = {
  put: () => Promise.resolve({ ok: true, value: { token: undefined, refused: [], hold: null }, timing: '' }),
  pick: () => Promise.resolve(null),
  extend: () => Promise.resolve({ ok: false, status: 404, problem: null, retryAfterMs: 0 }),
};
