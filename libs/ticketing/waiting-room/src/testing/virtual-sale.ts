/** A seeded sale of pairs of seats in virtual time, with the real queue, pace and polls. */
import { SeededRandom } from '@seatlog/runtime/testing';
import { maxHoldMs, nextRound } from '../admission.ts';
import { loadReport } from '../load-report.ts';
import { pollSchedule } from '../position.ts';
import type { ApiLoad, PaceLimit } from '@seatlog/booking';
import type { Queue } from '../queue.ts';
import { Room } from '../room.ts';
import { speedOfWorkers } from '../worker-speed.ts';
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
  pace: null as number | null,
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

interface Fan {
  readonly sessionId: string;
  readonly number: number;
}

export class VirtualSale {
  readonly room = new Room('gala');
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
  readonly #holders = new Set<string>();
  readonly #expired = new Set<string>();
  readonly #admittedAt = new Map<number, number>();
  readonly #checkIns: number[] = [];
  readonly #fields = { eventId: 'gala', queueId: 0, at: 0 };
  #sold = 0;

  constructor(options: SaleOptions) {
    this.#options = { ...DEFAULTS, ...options };
    const { seed, api, fans, early, rush } = this.#options;
    this.#random = new SeededRandom(seed);
    this.#strength = Math.min(1, api(0) / FAST_CORE);
    this.room.apply({ type: 'Opened', ...this.#fields, draw: early > 0 ? { maxPerAddress: 0 } : null });
    this.queue = this.room.queue as Queue;
    if (early > 0) this.#draw();
    for (let fan = 0; fan < fans - early; fan += 1) this.#after(fan / (rush * api(0)), () => this.#arrive());
  }

  run(): this {
    const { api, workers, fixedMs, seatMs, fans, pairs, maxSeconds } = this.#options;
    for (let second = 0; second < maxSeconds && this.confirmedAt.length < Math.min(fans, pairs); second += 1) {
      const speed = this.#between(0, STALL_EVERY_S) < 1 ? 0 : api(second) * this.#between(0.85, 1.15);
      while (this.#workers.length < workers(second)) this.#workers.push(new VirtualWorker());
      for (let tick = 0; tick < 1000 / TICK_MS; tick += 1) {
        const now = (this.#fields.at += TICK_MS);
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
    const at = this.#fields.at + TICK_MS * Math.max(1, Math.round((1000 * seconds) / TICK_MS));
    if (!this.#due.has(at)) this.#due.set(at, []);
    this.#due.get(at)?.push(action);
  }

  #request(step: Step, then: () => void): void {
    this.#api.send(step, this.#fields.at, (ms) => {
      this.waits[step].push(ms / 1000);
      then();
    });
  }

  /** Each page of the lobby learns of the draw at its next poll, and then asks for its number. */
  #draw(): void {
    const { early, seed, pace } = this.#options;
    const sessions = Array.from({ length: early }, (_, fan) => `early ${fan}`);
    for (const sessionId of sessions)
      this.queue.apply({ type: 'Joined', ...this.#fields, sessionId, earlyFrom: 'home' });
    const { maxMs } = pollSchedule(this.queue, pace);
    this.queue.apply({ type: 'Drawn', ...this.#fields, seed: `${seed}` });
    for (const sessionId of sessions) {
      const fan = { sessionId, number: this.queue.placeOf(sessionId, 0)?.number ?? 0 };
      this.#after(this.#between(0, maxMs / 1000), () => this.#request('turn', () => this.#wake(fan)));
    }
  }

  #arrive(): void {
    this.#request('place', () => {
      const number = this.queue.places + 1;
      // The first visitors are in the shop before the queue opens.
      const isAway = this.#options.early === 0 && number <= Math.min(100, 200 * this.#strength) ? false : undefined;
      this.queue.apply({ type: 'Joined', ...this.#fields, sessionId: `${number}`, isAway });
      this.#sleep({ sessionId: `${number}`, number });
    });
  }

  #sleep(fan: Fan): void {
    const { minMs, maxMs, msPerPlace } = pollSchedule(this.queue, this.#options.pace);
    const ms = Math.min(maxMs, Math.max(minMs, this.queue.ahead(fan.number) * msPerPlace));
    this.#after((ms / 1000) * this.#between(0.8, 1), () => this.#request('poll', () => this.#wake(fan)));
  }

  #wake(fan: Fan): void {
    const admittedAt = this.#admittedAt.get(fan.number);
    if (admittedAt === undefined) {
      this.#checkIns.push(fan.number);
      return this.#sleep(fan);
    }
    this.waits.asleep.push((this.#fields.at - admittedAt) / 1000);
    this.#request('turn', () => this.#enter(fan));
  }

  #enter(fan: Fan): void {
    this.queue.apply({ type: 'Entered', ...this.#fields, sessionId: fan.sessionId });
    const takesS = this.#options.shoppingS * this.#between(0.5, 1.5);
    const choose = (): void => this.#request('basket', () => this.#hold(fan, 0.75 * takesS));
    this.#request('entry', () => this.#after(0.25 * takesS, choose));
  }

  #hold({ number, sessionId }: Fan, untilPayS: number): void {
    const { pairs, leaving } = this.#options;
    if (this.#sold + this.#holders.size >= pairs) return void (this.withoutSeats += 1);
    this.#holders.add(sessionId);
    const holdS = Math.min(240, maxHoldMs(this.queue.waiting, this.queue.lastRound?.outlook?.likelyTurns) / 1000);
    this.holdsS.add(holdS);
    if (number % leaving > 0) this.#after(untilPayS, () => this.#pay(sessionId));
    else this.#after(holdS, () => this.#holders.delete(sessionId) && this.#expired.add(sessionId));
  }

  #pay(sessionId: string): void {
    const paidAt = this.#fields.at;
    let unstored = 2;
    const store = (): void => {
      if (--unstored > 0) return;
      this.confirmedAt.push(this.#fields.at / 1000);
      this.waits.ticket.push((this.#fields.at - paidAt) / 1000);
    };
    this.#request('order', () => {
      this.queue.apply({ type: 'Ordered', ...this.#fields, sessionId, orderId: sessionId });
      this.#holders.delete(sessionId);
      this.#sold += 1;
      for (let seat = 0; seat < 2; seat += 1)
        this.#workers[this.#random.uint32() % this.#workers.length]?.unread.push({ since: this.#fields.at, store });
    });
  }

  #load(api: number): ApiLoad {
    const { apis, doWorkersReport, pace, perBuyer } = this.#options;
    const now = this.#fields.at;
    const reports = doWorkersReport ? this.#workers.flatMap(({ report }) => report ?? []) : [];
    const backlog = 2 * (this.#sold - this.confirmedAt.length);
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
    return loadReport(readings, { setPace: pace, busyQueues: 1, seatsPerBuyer: perBuyer });
  }

  #round(): void {
    const { apis, pairs, perBuyer, pace } = this.#options;
    const now = this.#fields.at;
    const holders = this.#holders;
    for (let api = 0; api < apis; api += 1)
      this.queue.apply({ type: 'Present', ...this.#fields, numbers: this.#checkIns.splice(0), load: this.#load(api) });
    const unsold = 2 * (pairs - this.#sold);
    const seats = { free: unsold - 2 * holders.size, unsold, holders, expired: this.#expired, perBuyer, at: now };
    const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 15_000, threshold: 0 };
    const round = nextRound(this.queue, { now, seats, areOrdersFailing: false, pace, ...limits });
    if (round?.type === 'Admitted') {
      this.queue.apply({ ...round, ...this.#fields });
      for (const number of round.numbers ?? []) this.#admittedAt.set(number, now);
    }
    this.limits.push(this.queue.lastRound?.pace?.limit);
  }
}
