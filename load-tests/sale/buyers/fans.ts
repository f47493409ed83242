/** The fans of a rehearsal, and what they experience. */
import { SeededRandom } from '@seatlog/runtime/testing';
import {
  type ApiResponse,
  Fan,
  type FanState,
  type FanStep,
  type FanWait,
  type NoResponse,
  Site,
  type VisitEnd,
  wishOf,
} from '@seatlog/shop-client';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { FAN_STEPS, type FanActivity, MOST_ORDERS_SHARE, type Rehearsal } from '../../run/run-folder/rehearsal.ts';
import { allTakenText } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { explain, reasonOf } from '../outcomes/failures.ts';
import { eventIdsOf } from '../venue.ts';
import { type Buyers, type BuyersOptions, countResponse, type Visitor } from './buyers.ts';
import { countVisit, habitsOf } from './shoppers.ts';
import type { GaveUp } from './tally.ts';
import { chooseDate, TourDate } from './tour-date.ts';

/** The pace is measured between these shares of the orders, which leaves out the slow start and end of a sale. */
const STEADY = { from: 0.1, to: 0.9 };
const LAST_SEATS_SHARE = 0.05;
/** A step seems instant within this share of the time that it may take. */
const INSTANT_SHARE = 0.05;
const NO_ACTIVITY: FanActivity = { entries: 0, steps: 0, delayedSteps: 0, slowSteps: 0 };

export interface FansResult {
  readonly rehearsal: Rehearsal;
  readonly figures: Record<string, number>;
  /** The time of each step, added up over all fans. */
  readonly stepsMs: Partial<Record<FanStep, number>>;
}

export class Fans implements Buyers {
  readonly #counts: Record<FanState, number> = { waiting: 0, shopping: 0, bought: 0, gone: 0 };
  readonly #figures = { errorFans: 0, earlyFans: 0, frontPageFans: 0 };
  readonly #options: BuyersOptions;
  readonly #site: Site;
  readonly #habits: ReturnType<typeof habitsOf>;
  readonly #saleStartsAt: number | undefined;
  readonly #wishes: SeededRandom;
  readonly #random: SeededRandom;
  /** Chooses the date and the first page. It is separate, so that a seed gives the same wishes with any number of dates. */
  readonly #ways: SeededRandom;
  readonly #dates: readonly TourDate[];
  readonly #opensAt: number;
  readonly #times = new Map<string, number[]>();
  readonly #errors = new Map<FanStep, { step: FanStep; fans: number; explanation: string }>();
  /** When each order had its tickets, since the opening of the sale. */
  readonly #ticketsMs: number[] = [];
  /** A seat counts as taken even after its abandoned basket has expired, because its second sale only shows the hold time. */
  readonly #untaken: Set<string>;
  #allTakenMs: number | undefined;
  #activity = { ...NO_ACTIVITY };
  #reportedFirstScreens = 0;
  /** Ends the pause of each fan who waits. */
  readonly #sleepers = new Set<(goesOn: boolean) => void>();
  #isDismissed = false;

  /** `saleStartsAt` is in milliseconds since the epoch, and undefined if the sale is open. */
  constructor(options: BuyersOptions, saleStartsAt: number | undefined) {
    const { api, job, venue, seed } = options;
    this.#options = options;
    this.#site = new Site({ ...job, url: job.bookingApiUrl });
    this.#habits = habitsOf(options);
    this.#saleStartsAt = saleStartsAt;
    this.#untaken = new Set(venue.seatIds);
    this.#wishes = new SeededRandom(seed);
    this.#random = new SeededRandom(seed + 1);
    this.#ways = new SeededRandom(seed + 2);
    // No fan sees the responses for the shared seat list, so they are not counted.
    const uncounted = api.forBuyer(undefined, () => undefined);
    this.#dates = eventIdsOf(venue).map((eventId) => new TourDate(uncounted, eventId, this.#random));
    this.#opensAt = performance.now() + Math.max(0, (saleStartsAt ?? 0) - Date.now());
  }

  async visit({ userId, scheduledAt }: Visitor): Promise<GaveUp | null> {
    const { clock, now, job, tally, onSeatsBlocked } = this.#options;
    // The time since the fan was due counts as waiting for the first screen.
    const lateMs = clock.monotonic() - scheduledAt;
    const failedSteps: FanStep[] = [];
    let state: FanState = 'waiting';
    let lastFailure: ApiResponse | NoResponse | undefined;
    let wasDismissed = false;
    const { date, startsAtFrontPage } = this.#arrive();
    const wish = wishOf(this.#habits, this.#wishes);
    // Nobody fills in a form at once, so fans need from half to one and a half times the mean.
    const thinkMs = (wish.thinkMs + this.#habits.thinkMs) / 2;
    const begin = (): void => tally.ready(userId, now() + Math.max(0, this.#opensAt - performance.now()) + thinkMs);
    begin();
    const fan: Fan = new Fan({
      ...this.#options,
      userId,
      site: this.#site,
      patienceMs: 1000 * job.settings.patience,
      saleStartsAt: this.#saleStartsAt,
      wish: { ...wish, thinkMs },
      random: this.#random,
      eventId: date.eventId,
      seatMap: date.seatMap,
      startsAtFrontPage,
      pause: async (ms) => {
        if (state !== 'waiting') return this.#pause(ms);
        const goesOn = await this.#pauseInQueue(ms);
        wasDismissed = this.#isDismissed;
        return goesOn;
      },
      onTime: (name, ms) => this.#record(date, name, name === 'firstScreen' ? ms + lateMs : ms),
      onAbandoned: ({ seats, heldUntil, now: heldFrom }) => {
        this.#take(seats.map(({ seatId }) => seatId));
        onSeatsBlocked(heldUntil - heldFrom);
      },
      onResponse: (step, response, request) => {
        this.#options.refusals.observe(userId, request, response);
        // A shop may lack a file or its seat map, and the report says so.
        const required = step === 'files' || step === 'seatMap' ? undefined : request;
        lastFailure = countResponse(this.#options, response, required) ? response : undefined;
        if (lastFailure === undefined || failedSteps.includes(step)) return;
        if (failedSteps.push(step) === 1) this.#figures.errorFans += 1;
        this.#errors.getOrInsertComputed(step, () => ({
          step,
          fans: 0,
          explanation: explainStep(step, response),
        })).fans += 1;
      },
      onState: (next) => {
        // The time in the queue ends with the turn, or with the visit.
        if (state === 'waiting' && fan.hasQueued) begin();
        this.#counts[state] -= 1;
        this.#counts[(state = next)] += 1;
      },
    });
    const ran = await fan.run();
    const end: VisitEnd = wasDismissed && ran.type === 'failed' ? { type: 'left' } : ran;
    countVisit(tally, fan.hasQueued, end.type);
    if (end.type === 'sold-out') this.#countSoldOut(scheduledAt);
    if (end.type === 'bought') this.#countTickets(date, end.order.request.seatIds);
    return end.type === 'failed' ? { why: end.reason, lastFailure } : null;
  }

  /** Sends the waiting fans home. Those in the shop finish, so that no order or basket is left half done. */
  dismiss(): void {
    this.#isDismissed = true;
    for (const wake of this.#sleepers) wake(false);
  }

  endSecond(): { fans: Record<FanState, number>; firstScreens: number; activity: FanActivity } {
    const activity = this.#activity;
    this.#activity = { ...NO_ACTIVITY };
    const firstScreens = (this.#times.get('firstScreen')?.length ?? 0) - this.#reportedFirstScreens;
    this.#reportedFirstScreens += firstScreens;
    return { fans: { ...this.#counts }, firstScreens, activity };
  }

  async result(isStopped: boolean): Promise<FansResult> {
    const dates = await Promise.all(this.#dates.map((date) => date.result(isStopped)));
    const total = (name: keyof Rehearsal['seats']): number | null =>
      dates.some((date) => date.seats[name] === null) ? null : sum(dates.map((date) => date.seats[name] ?? 0));
    const seats = { bought: total('bought') ?? 0, free: total('free'), held: total('held') };
    const figures = saleTimes(this.#ticketsMs, seats.free === 0 && seats.held === 0);
    const allTakenMs = this.#allTakenMs ?? figures['soldOutMs'];
    if (allTakenMs !== undefined) figures['allTakenMs'] = allTakenMs;
    Object.assign(figures, this.#figures, { admittedFans: this.#times.get('turn')?.length ?? 0 });
    for (const [name, times] of this.#times) Object.assign(figures, timeFigures(name, LatencyHistogram.of(times)));
    const errors = [...this.#errors.values()].sort((a, b) => b.fans - a.fans);
    const stepsMs = Object.fromEntries(Object.keys(FAN_STEPS).map((step) => [step, sum(this.#times.get(step) ?? [])]));
    return { rehearsal: { seats, errors, ...(dates.length > 1 && { dates }) }, figures, stepsMs };
  }

  #arrive(): { readonly date: TourDate; readonly startsAtFrontPage: boolean } {
    const date = chooseDate(this.#dates, this.#ways.fraction());
    const startsAtFrontPage = this.#ways.fraction() < this.#habits.front;
    date.fans += 1;
    this.#counts.waiting += 1;
    if (performance.now() < this.#opensAt) this.#figures.earlyFans += 1;
    if (startsAtFrontPage) this.#figures.frontPageFans += 1;
    return { date, startsAtFrontPage };
  }

  /** Whole milliseconds, because Node.js keeps a list of timers for each duration. */
  readonly #pause = (ms: number): Promise<boolean> =>
    new Promise((resolve) => setTimeout(() => resolve(!this.#options.isCalledOff()), Math.ceil(ms)));

  async #pauseInQueue(ms: number): Promise<boolean> {
    if (this.#isDismissed) return false;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#sleepers.add(resolve);
    void this.#pause(ms).then(resolve);
    const goesOn = await promise;
    this.#sleepers.delete(resolve);
    return goesOn;
  }

  #record(date: TourDate, name: FanStep | FanWait, ms: number): void {
    this.#times.getOrInsert(name, []).push(ms);
    if (name === 'turn') {
      this.#activity.entries += 1;
      date.turnsMs.push(ms);
    }
    if (!(name in FAN_STEPS)) return;
    const { maxMs } = FAN_STEPS[name as FanStep];
    this.#activity.steps += 1;
    if (ms > INSTANT_SHARE * maxMs) this.#activity.delayedSteps += 1;
    if (ms > maxMs) this.#activity.slowSteps += 1;
  }

  /** The wait of a fan who came early begins with the sale. */
  #countSoldOut(arrivedAt: number): void {
    const sinceArrivalMs = this.#options.clock.monotonic() - arrivedAt;
    this.#times.getOrInsert('soldOutTold', []).push(Math.min(sinceArrivalMs, performance.now() - this.#opensAt));
  }

  #take(seatIds: readonly string[], ms = performance.now() - this.#opensAt): void {
    for (const seatId of seatIds) this.#untaken.delete(seatId);
    if (this.#untaken.size > 0 || this.#allTakenMs !== undefined) return;
    this.#allTakenMs = ms;
    this.#options.emit({ type: 'progress', message: `${allTakenText(ms)}.` });
  }

  #countTickets(date: TourDate, seatIds: readonly string[]): void {
    date.lastTicketMs = performance.now() - this.#opensAt;
    date.boughtSeats += seatIds.length;
    this.#ticketsMs.push(date.lastTicketMs);
    this.#take(seatIds, date.lastTicketMs);
  }
}

export function timeFigures(name: string, times: LatencyHistogram): Record<string, number> {
  const { count, p50, p99 } = times.figures();
  return count === 0 ? {} : { [`${name}P50Ms`]: p50, [`${name}P99Ms`]: p99 };
}

/** The usual explanations are about the booking API, which does not serve the seat map. */
function explainStep(step: FanStep, response: ApiResponse | NoResponse): string {
  return explain(reasonOf(response) ?? '', response, step === 'seatMap' ? 'the seat projector' : undefined);
}

function saleTimes(ticketsMs: readonly number[], isSoldOut: boolean): Record<string, number> {
  const lastTicketMs = ticketsMs.at(-1);
  if (lastTicketMs === undefined) return {};
  const indexAt = (share: number): number => Math.floor(share * ticketsMs.length);
  const msAt = (share: number): number => ticketsMs[indexAt(share)] ?? 0;
  const steadyMs = msAt(STEADY.to) - msAt(STEADY.from);
  return {
    lastTicketMs,
    mostSoldMs: msAt(MOST_ORDERS_SHARE),
    ...(steadyMs > 0 && { pacePerSecond: (1000 * (indexAt(STEADY.to) - indexAt(STEADY.from))) / steadyMs }),
    ...(isSoldOut && { soldOutMs: lastTicketMs, lastSeatsMs: lastTicketMs - msAt(1 - LAST_SEATS_SHARE) }),
  };
}
