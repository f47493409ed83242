/** Feeds a `RefusalCheck`, and reads the seat list for it while the shop refuses seats. */
import { eventIdOf } from '@seatlog/booking';
import type { Clock, Timers } from '@seatlog/runtime';
import type { ApiRequest, ApiResponse, BookingApi, ListedRow, NoResponse } from '@seatlog/shop-client';
import { plural } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { WRONG_REFUSALS } from '../outcomes/failures.ts';
import { RefusalCheck } from './refusal-check.ts';

const READ_INTERVAL_MS = 1000;
/** The shop caches its seat list, so a hold appears in it with a delay. The list of a large hall is cached for longer. */
const LIST_DELAY = { minMs: 2000, msPerSeat: 0.05 };

export class RefusalWatch {
  readonly #check = new RefusalCheck();
  readonly #api: BookingApi;
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  /** By event, while its list is being read. */
  readonly #watches = new Map<string, Promise<void>>();
  readonly #refusedAt = new Map<string, number>();
  /** The events whose list was not read after their last refusal. Others may have their seats. */
  readonly #unread = new Set<string>();

  /** The responses of `api` must not be counted, because no buyer sees them. */
  constructor(api: BookingApi, ports: { readonly clock: Clock; readonly timers: Timers }) {
    this.#api = api;
    this.#ports = ports;
  }

  observe(userId: string, request: ApiRequest, response: ApiResponse | NoResponse): void {
    const now = this.#ports.clock.monotonic();
    const [seatId] = this.#check.observe(userId, request, response, now);
    if (seatId === undefined) return;
    const eventId = eventIdOf(seatId);
    this.#refusedAt.set(eventId, now);
    this.#unread.add(eventId);
    void this.#watches.getOrInsertComputed(eventId, () => this.#watch(eventId));
  }

  /** Call it after the last response. */
  async violations(): Promise<string[]> {
    if (this.#check.freeSeatsRefused().length === 0) return [];
    await Promise.all(this.#watches.values());
    const seats = this.#check.freeSeatsRefused().filter((seatId) => !this.#unread.has(eventIdOf(seatId)));
    if (seats.length === 0) return [];
    return [`In ${plural(seats.length, 'case')}, ${WRONG_REFUSALS.free.explanation}. For example: seat ${seats[0]}.`];
  }

  async #watch(eventId: string): Promise<void> {
    const { clock, timers } = this.#ports;
    let delayMs = LIST_DELAY.minMs;
    for (;;) {
      const sentAt = clock.monotonic();
      const { rows } = (await this.#api.seats(eventId)).body;
      if (Array.isArray(rows)) {
        const listed = rows as readonly ListedRow[];
        delayMs = LIST_DELAY.minMs + LIST_DELAY.msPerSeat * sum(listed.map(({ states }) => states.length));
        this.#check.listed(eventId, listed, clock.monotonic());
        this.#unread.delete(eventId);
      }
      if (sentAt >= (this.#refusedAt.get(eventId) ?? 0) + delayMs) return void this.#watches.delete(eventId);
      await new Promise<void>((resolve) => timers.schedule(READ_INTERVAL_MS, resolve));
    }
  }
}
