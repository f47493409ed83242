/** A seeded sale of pairs of seats in virtual time, with the real queues, pace and polls. */
import { SeededRandom } from '@seatlog/runtime/testing';
import { maxHoldMs, nextRound } from '../admission/admission.ts';
import { loadReport } from '../pace/load-report.ts';
import { pollSchedule } from '../poll-schedule.ts';
import type { ApiLoad, PaceLimit } from '@seatlog/booking';
import type { Queue } from '../queue/queue.ts';
import { Rooms } from '../rooms.ts';
import { sumOf } from '../admission/shares.ts';
import type { PaceDefaults } from '../admission/shop-capacity.ts';
import { speedOfWorkers } from '../pace/worker-speed.ts';
import { type Step, TICK_MS, VirtualApi, VirtualWorker } from './virtual-shop.ts';

const DEFAULTS = {
  seed: 1,
  /** Purchases per second of all API processes, if they did nothing else. */
  api: (_second: number): number => 200,
  apis: 1,
  workers: (_second: number): number => 1,
  /** The time of a worker's batch: a fixed part, which varies, and a part for each seat. */
  fixedMs: 40,
  seatMs: (_second: number): number => 0.1,
  doWorkersReport: true,
  isDatabaseDown: (_second: number): boolean => false,
  /** The pace of each queue, and that of the shop. */
  pace: null as number | null,
  shopPace: null as number | null,
  /** The popularity of each event. The fans and the seats are spread in this proportion. */
  dates: [1] as readonly number[],
  /** The mean. Fans need from half to one and a half times as long, and take a basket after a quarter of their time. */
  shoppingS: 12,
  fans: 12_000,
  /** So many of them are in the lobby when the sale starts. */
  early: 0,
  /** The others arrive at this multiple of `api`. */
  rush: 5,
  pairs: 1e6,
  /** Every so many fans abandon their basket. */
  leaving: Infinity,
  perBuyer: 2,
  maxSeconds: 1500,
};
/** Purchases per second of a whole fast core. */
const FAST_CORE = 330;
/** The API stands still for a second about this often. */
const STALL_EVERY_S = 40;

export type SaleOptions = Partial<typeof DEFAULTS>;

/** One of the events. */
interface Hall {
  readonly queue: Queue;
  /** Its share of the fans. */
  readonly share: number;
  readonly pairs: number;
  readonly holders: Set<string>;
  readonly expired: Set<string>;
  /** By number. */
  readonly admittedAt: Map<number, number>;
  readonly checkIns: number[];
  fans: number;
  sold: number;
}

interface Fan {
  readonly hall: Hall;
  readonly sessionId: string;
  readonly number: number;
}

export class VirtualSale {
  readonly rooms = new Rooms();
  readonly halls: readonly Hall[];
  /** Of the first event. */
  readonly queue: Queue;
  /** In seconds. `ticket` counts from Pay, and `asleep` from the admission until the page notices it. */
  readonly waits: Record<Step | 'ticket' | 'asleep', number[]> = {
    poll: [],
    entry: [],
    order: [],
    basket: [],
    turn: [],
    place: [],
    ticket: [],
    asleep: [],
  };
  /** The second in which each order was confirmed. */
  readonly confirmedAt: number[] = [];
  /** Of each round. */
  readonly limits: (PaceLimit | undefined)[] = [];
  readonly holdsS = new Set<number>();
  withoutSeats = 0;
  readonly #options: typeof DEFAULTS;
  readonly #random: SeededRandom;
  readonly #strength: number;
  readonly #api = new VirtualApi();
  readonly #workers: VirtualWorker[] = [];
  readonly #due = new Map<number, (() => void)[]>();
  readonly #defaults: PaceDefaults;
  #now = 0;
  #arrived = 0;

  constructor(options: SaleOptions) {
    this.#options = { ...DEFAULTS, ...options };
    const { seed, api, fans, early, rush, dates, pace, shopPace } = this.#options;
    this.#defaults = { pace, shopPace, maxPace: null };
    this.#random = new SeededRandom(seed);
    this.#strength = Math.min(1, api(0) / FAST_CORE);
    this.halls = dates.map((popularity, date) => this.#open(`date-${date}`, popularity / sumOf(dates, Number)));
    this.queue = this.rooms.queues.get('date-0') as Queue;
    if (early > 0) this.#draw();
    for (let fan = 0; fan < fans - early; fan += 1) this.#after(fan / (rush * api(0)), () => this.#arrive());
  }

  run(): this {
    const { api, workers, fixedMs, seatMs, fans, maxSeconds } = this.#options;
    const pairs = sumOf(this.halls, (hall) => hall.pairs);
    for (let second = 0; second < maxSeconds && this.confirmedAt.length < Math.min(fans, pairs); second += 1) {
      const speed = this.#between(0, STALL_EVERY_S) < 1 ? 0 : api(second) * this.#between(0.85, 1.15);
      while (this.#workers.length < workers(second)) this.#workers.push(new VirtualWorker());
      for (let tick = 0; tick < 1000 / TICK_MS; tick += 1) {
        const now = (this.#now += TICK_MS);
        for (const action of this.#due.get(now) ?? []) action();
        this.#due.delete(now);
        this.#api.tick(now, speed);
        if (this.#options.isDatabaseDown(second)) continue;
        for (const worker of this.#workers) worker.tick(now, fixedMs * this.#between(0.5, 1.5) ** 2, seatMs(second));
      }
      this.#round();
    }
    return this;
  }

  /** The wait that this share of the fans did not exceed. */
  wait(name: keyof VirtualSale['waits'], share: number): number {
    const sorted = Float64Array.from(this.waits[name]).sort();
    return sorted[Math.ceil(share * sorted.length) - 1] ?? Number.NaN;
  }

  /** When this share of the orders was confirmed. */
  secondOf(share: number): number {
    return this.confirmedAt[Math.ceil(share * this.confirmedAt.length) - 1] ?? Number.NaN;
  }

  /** Confirmed orders per second between two seconds, by default in the middle of the sale. */
  rate(from = this.secondOf(0.1), to = this.secondOf(0.9)): number {
    return this.confirmedAt.filter((second) => second > from && second <= to).length / (to - from);
  }

  #between(min: number, max: number): number {
    return min + ((max - min) * this.#random.uint32()) / 2 ** 32;
  }

  #after(seconds: number, action: () => void): void {
    const at = this.#now + TICK_MS * Math.max(1, Math.round((1000 * seconds) / TICK_MS));
    this.#due.getOrInsert(at, []).push(action);
  }

  #request(step: Step, then: () => void): void {
    this.#api.send(step, this.#now, (ms) => {
      this.waits[step].push(ms / 1000);
      then();
    });
  }

  #open(eventId: string, share: number): Hall {
    const { early, pairs } = this.#options;
    this.rooms.apply({ type: 'Opened', eventId, queueId: 0, at: 0, draw: early > 0 ? { maxPerAddress: 0 } : null });
    const queue = this.rooms.queues.get(eventId) as Queue;
    const seats = { pairs: Math.round(share * pairs), holders: new Set<string>(), expired: new Set<string>(), sold: 0 };
    return { queue, share, ...seats, admittedAt: new Map(), checkIns: [], fans: 0 };
  }

  #fieldsOf({ queue }: Hall): { eventId: string; queueId: number; at: number; pollMs: number } {
    return { eventId: queue.eventId, queueId: 0, at: this.#now, pollMs: this.rooms.shopCapacity.maxPollMs(queue) };
  }

  /** Returns the event of the next fan, which is the one that is furthest below its share. */
  #chooseHall(): Hall {
    this.#arrived += 1;
    const deficit = ({ share, fans }: Hall): number => share * this.#arrived - fans;
    const hall = this.halls.reduce((best, other) => (deficit(other) > deficit(best) ? other : best));
    hall.fans += 1;
    return hall;
  }

  /** Each page of a lobby learns of the draw at its next poll, and then asks for its number. */
  #draw(): void {
    const { early, seed } = this.#options;
    const fans = Array.from({ length: early }, (_, fan) => ({ hall: this.#chooseHall(), sessionId: `early ${fan}` }));
    for (const { hall, sessionId } of fans)
      this.rooms.apply({ type: 'Joined', ...this.#fieldsOf(hall), sessionId, earlyFrom: 'home' });
    const maxMs = this.rooms.shopCapacity.maxPollMs(this.queue);
    for (const hall of this.halls) this.rooms.apply({ type: 'Drawn', ...this.#fieldsOf(hall), seed: `${seed}` });
    for (const { hall, sessionId } of fans) {
      const fan = { hall, sessionId, number: hall.queue.placeOf(sessionId, 0)?.number ?? 0 };
      this.#after(this.#between(0, maxMs / 1000), () => this.#request('turn', () => this.#wake(fan)));
    }
  }

  #arrive(): void {
    this.#request('place', () => {
      const hall = this.#chooseHall();
      const number = hall.queue.places + 1;
      // The first visitors are in the shop before the queues open.
      const isFirst = this.#options.early === 0 && this.#arrived <= Math.min(100, 200 * this.#strength);
      this.rooms.apply({
        type: 'Joined',
        ...this.#fieldsOf(hall),
        sessionId: `${number}`,
        isAway: isFirst ? false : undefined,
      });
      this.#sleep({ hall, sessionId: `${number}`, number });
    });
  }

  #sleep(fan: Fan): void {
    const { queue } = fan.hall;
    const { minMs, maxMs, msPerPlace } = pollSchedule(this.rooms.shopCapacity, queue, this.#defaults);
    const ms = Math.min(maxMs, Math.max(minMs, queue.ahead(fan.number) * msPerPlace));
    this.#after((ms / 1000) * this.#between(0.8, 1), () => this.#request('poll', () => this.#wake(fan)));
  }

  #wake(fan: Fan): void {
    const admittedAt = fan.hall.admittedAt.get(fan.number);
    if (admittedAt === undefined) {
      fan.hall.checkIns.push(fan.number);
      return this.#sleep(fan);
    }
    this.waits.asleep.push((this.#now - admittedAt) / 1000);
    this.#request('turn', () => this.#enter(fan));
  }

  #enter(fan: Fan): void {
    this.rooms.apply({ type: 'Entered', ...this.#fieldsOf(fan.hall), sessionId: fan.sessionId });
    const takesS = this.#options.shoppingS * this.#between(0.5, 1.5);
    const choose = (): void => this.#request('basket', () => this.#hold(fan, 0.75 * takesS));
    this.#request('entry', () => this.#after(0.25 * takesS, choose));
  }

  #hold({ hall, number, sessionId }: Fan, untilPayS: number): void {
    const { queue, holders, expired } = hall;
    if (hall.sold + holders.size >= hall.pairs) return void (this.withoutSeats += 1);
    holders.add(sessionId);
    const holdS = Math.min(240, maxHoldMs(queue.waiting, queue.lastRound?.outlook?.likelyTurns) / 1000);
    this.holdsS.add(holdS);
    if (number % this.#options.leaving > 0) this.#after(untilPayS, () => this.#pay(hall, sessionId));
    else this.#after(holdS, () => holders.delete(sessionId) && expired.add(sessionId));
  }

  #pay(hall: Hall, sessionId: string): void {
    const paidAt = this.#now;
    let unstored = 2;
    const store = (): void => {
      if (--unstored > 0) return;
      this.confirmedAt.push(this.#now / 1000);
      this.waits.ticket.push((this.#now - paidAt) / 1000);
    };
    this.#request('order', () => {
      this.rooms.apply({ type: 'Ordered', ...this.#fieldsOf(hall), sessionId, orderId: sessionId });
      hall.holders.delete(sessionId);
      hall.sold += 1;
      for (let seat = 0; seat < 2; seat += 1)
        this.#workers[this.#random.uint32() % this.#workers.length]?.unread.push({ since: this.#now, store });
    });
  }

  #load(api: number): ApiLoad {
    const { apis, doWorkersReport, perBuyer } = this.#options;
    const now = this.#now;
    const reports = doWorkersReport ? this.#workers.flatMap(({ report }) => report ?? []) : [];
    const backlog = 2 * (sumOf(this.halls, ({ sold }) => sold) - this.confirmedAt.length);
    const confirmedPerSecond = 2 * this.rate(now / 1000 - 5, now / 1000);
    const oldestMs = Math.max(...this.#workers.map((worker) => worker.delayMs(now)));
    const drainMs = backlog === 0 ? 0 : Math.min(oldestMs, (1000 * backlog) / confirmedPerSecond);
    const readings = {
      api: `${api}`,
      coreShare: 1,
      coreSpeed: this.#strength,
      lineMs: this.#api.delayMs(now, 'order', 'basket'),
      orderMs: this.#api.delayMs(now, 'order'),
      turnMs: this.#api.delayMs(now, 'turn'),
      newcomers: Math.round(this.#api.newcomers / apis),
      provider: { perSecond: Infinity, delayMs: 0 },
      workers: { reportedPerSecond: speedOfWorkers(reports), confirmedPerSecond, backlog, drainMs },
    };
    return loadReport(readings, {
      paceSetting: this.rooms.shopCapacity.paceSetting(this.#defaults),
      seatsPerBuyer: perBuyer,
    });
  }

  #round(): void {
    const { apis, perBuyer } = this.#options;
    const now = this.#now;
    for (let api = 0; api < apis; api += 1) {
      for (const [index, hall] of this.halls.entries()) {
        const load = index === 0 ? this.#load(api) : undefined;
        this.rooms.apply({ type: 'Present', ...this.#fieldsOf(hall), numbers: hall.checkIns.splice(0), load });
      }
    }
    const seats = new Map(
      this.halls.map(({ queue, pairs, sold, holders, expired }) => {
        const unsold = 2 * (pairs - sold);
        return [queue, { free: unsold - 2 * holders.size, unsold, holders, expired, perBuyer, at: now }];
      }),
    );
    const limits = { ...this.#defaults, paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 15_000 };
    for (const record of nextRound(this.rooms.shopCapacity, { now, seats, areOrdersFailing: false, ...limits })
      .records) {
      this.rooms.apply(record);
      const hall = this.halls.find(({ queue }) => queue.eventId === record.eventId);
      for (const number of record.numbers ?? []) hall?.admittedAt.set(number, now);
    }
    this.limits.push(this.queue.lastRound?.pace?.limit);
  }
}
