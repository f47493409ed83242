/** The short turns that a warm shop takes after its test, while a list compares it with other shops. */
import { Journal, waitUntilIdle } from '@seatlog/audit';
import { until } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { putOnSale } from '@seatlog/provisioning';
import { BookingApi } from '@seatlog/shop-client';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import { waitUntilSettled } from '../../../engine/machine/noise-meter.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { TurnPlan } from '../../../engine/plan/turn-plan.ts';
import type { Turn } from '../../../engine/run-folder/attempt.ts';
import { median } from '../../../engine/statistics/median.ts';
import { plural } from '../../../engine/statistics/numbers.ts';
import type { DatabaseClock } from '../observers/database-clock.ts';
import { placeOpeningOrder } from '../shop/opening-order.ts';
import type { SaleLoad } from './sale-load.ts';
import { settle } from '../observers/decision-source.ts';
import { seatsFor } from '../shop/sale-stack.ts';
import { storedDecisions } from '../observers/stored-decisions.ts';
import { rateOfTurn } from './turn-rate.ts';
import { createVenue } from '../venue.ts';

/** A turn lasts one second, or longer until it has this many buyers, unless its plan limits them. */
const MIN_BUYERS = 50;
/** Opening a hall takes as long as two turns, so one hall lasts for most comparisons. */
const TURNS_PER_HALL = 40;
const POLL_MS = 60;
const MAX_STALL_MS = 60_000;

export class SaleTurns {
  readonly #endpoints: StackEndpoints;
  readonly #settings: Settings;
  readonly #load: SaleLoad;
  readonly #clock: DatabaseClock;
  #halls = 0;
  #turnsLeftInHall = 0;

  constructor(endpoints: StackEndpoints, settings: Settings, load: SaleLoad, clock: DatabaseClock) {
    this.#endpoints = endpoints;
    this.#settings = settings;
    this.#load = load;
    this.#clock = clock;
  }

  /**
   * Resolves when the shop has no work left, so that its backlog does not run in the turn of another shop. With
   * `isOverload`, the background services must be down, so the work ends with the last decision.
   */
  async take({ isOverload, maxBuyers }: TurnPlan, signal: AbortSignal): Promise<Turn['figures']> {
    const rate = Number(this.#settings.rate);
    const seconds = Math.min(this.#settings.seconds, Math.ceil(MIN_BUYERS / rate), maxBuyers / rate);
    if (this.#turnsLeftInHall === 0) await this.#openHall(seconds);
    this.#turnsLeftInHall -= 1;
    await waitUntilSettled();
    const source = storedDecisions(this.#endpoints.databaseUrl, [this.#eventId], this.#clock);
    const { beganAt, orders, counts, failedBuyers } = await this.#load.generator.call(
      'offer',
      'measurement',
      rate,
      seconds,
    );
    let decided: { readonly at: number; readonly ms: number }[] = [];
    const count = async (): Promise<number> => {
      const decisions = await source.read(orders);
      decided = orders.flatMap(({ orderId, orderedAt }) => {
        const at = decisions.get(orderId)?.at;
        return at === undefined ? [] : { at, ms: at - orderedAt };
      });
      return decided.length;
    };
    await settle({ count }, orders.length, MAX_STALL_MS, signal, POLL_MS);
    const isIdle = isOverload || (await waitUntilIdle(this.#endpoints));
    if (!isIdle || decided.length < orders.length)
      throw new CommandError(
        `A shop did not finish its burst, and decided ${decided.length} of ${plural(orders.length, 'accepted order')}. Use --repeats 3, which audits every test.`,
      );
    const burstAt = maxBuyers === Infinity ? undefined : beganAt + this.#settings['provider-latency'];
    const rateOf = (times: readonly number[]): number => rateOfTurn(times, seconds, burstAt);
    return {
      // Without the buyers who were meant to get no seat, such as those with a declined card.
      offeredPerSecond: (counts.acked + failedBuyers.length) / seconds,
      ratePerSecond: rateOf(orders.map(({ acceptedAt }) => acceptedAt)),
      confirmedPerSecond: rateOf(decided.map(({ at }) => at)),
      ...(orders.length > 0 && {
        p50Ms: median(orders.map(({ orderedAt, acceptedAt }) => acceptedAt - orderedAt)),
        confirmP50Ms: median(decided.map(({ ms }) => ms)),
      }),
    };
  }

  get #eventId(): string {
    return `turns-${this.#halls}`;
  }

  /** `seconds` is the length of one turn. The size of a hall has a limit, so it lasts for fewer turns at a high rate. */
  async #openHall(seconds: number): Promise<void> {
    const seats = seatsFor(this.#settings, TURNS_PER_HALL * seconds);
    this.#halls += 1;
    this.#turnsLeftInHall = Math.floor(seats / seatsFor(this.#settings, seconds));
    const venue = createVenue(this.#eventId, seats);
    const { bookingApiUrl, databaseUrl } = this.#endpoints;
    const { eventId } = venue.event;
    await putOnSale(databaseUrl, venue.event);
    await using resources = new AsyncDisposableStack();
    const api = resources.adopt(new BookingApi(bookingApiUrl, 1), (one) => one.close());
    await until('the shop knows the event of the turns', () => api.downloadSeats(eventId));
    await placeOpeningOrder({ bookingApiUrl, eventId, seatId: venue.openingSeatId }, new Journal());
    const venues = { 'warm-up': venue, measurement: venue };
    const sessions = Math.ceil(Number(this.#settings.rate) * seconds);
    await this.#load.prepare(
      { bookingApiUrl, venues, sessions, seed: this.#halls },
      { sales: seconds / this.#settings.seconds, freeSeats: venue.seatIds.length },
    );
  }
}
