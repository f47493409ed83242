/**
 * Tells the work that no buyer waits for when to give way to a crowd (F72). That is the case while orders arrive quickly
 * and this machine has no CPU time to spare. A service on a machine with room therefore never waits.
 *
 * It measures only when it is asked, so it costs an idle service nothing.
 */
import { cpus } from 'node:os';
import { reservationEvents } from '@seatlog/booking';
import type { Admin } from '@seatlog/kafka-client';
import { type Clock, systemClock, systemSleep } from '@seatlog/runtime';
import { listPartitions } from './group-offsets.ts';

/** Work gives way for at most this long, and then runs beside the crowd. Each second without a crowd gives one back. */
export const MAX_GIVE_WAY_MS = 120_000;
/** A consumer gives way for this long between two batches. It thus keeps making progress, and never counts as stalled. */
export const GIVE_WAY_PER_BATCH_MS = 4000;
/** Seats ordered per second, and the share of time in which the cores are busy. Giving way lowers that share. */
const CROWD = { begins: { rate: 60, busy: 0.85 }, ends: { rate: 30, busy: 0.6 } };
/** A busy shop publishes in bursts, so a shorter lull does not end a crowd. */
const MIN_LULL_MS = 1500;
const SAMPLE_INTERVAL_MS = 250;
/** A sample asks every broker, and five services take samples. In a crowd, that time is taken from the orders. */
const SAMPLE_INTERVAL_IN_CROWD_MS = 1000;
/** An older measurement says nothing about the present. */
const MAX_SAMPLE_AGE_MS = 5000;

interface CpuTimes {
  readonly busy: number;
  readonly total: number;
}

export interface CrowdSources {
  /** Returns a number that grows with each seat that is ordered. */
  readonly countOrders: () => Promise<number>;
  readonly readCpu: () => CpuTimes;
  readonly clock: Pick<Clock, 'monotonic'>;
}

export class CrowdWatch {
  readonly #sources: CrowdSources;
  /** `orders` is null if they were not counted, because the machine had room. */
  #sample: { readonly at: number; readonly cpu: CpuTimes; readonly orders: number | null } | null = null;
  #isCrowd = false;
  #crowdSeenAt = -Infinity;
  /** How long work has given way, less the time that it has had to catch up. */
  #delayMs = 0;
  #isSampling = false;

  constructor(sources: CrowdSources) {
    this.#sources = sources;
  }

  /** Watches the orders in the log, and the cores of this machine. */
  static of(kafka: { admin(): Admin }): CrowdWatch {
    return new CrowdWatch({ countOrders: () => countRecords(kafka.admin()), readCpu, clock: systemClock });
  }

  /** How far the work that gives way may be behind because of a crowd. */
  get delayMs(): number {
    return this.#ageMs <= MAX_SAMPLE_AGE_MS ? this.#delayMs : Math.max(0, this.#delayMs - this.#ageMs);
  }

  /** Starts the next measurement if it is due. Recognising a crowd takes three of them. */
  measure(): void {
    const intervalMs = this.#isCrowd ? SAMPLE_INTERVAL_IN_CROWD_MS : SAMPLE_INTERVAL_MS;
    if (this.#ageMs >= intervalMs && !this.#isSampling) void this.#takeSample(this.#sources.clock.monotonic());
  }

  shouldGiveWay(): boolean {
    this.measure();
    return this.#isCrowd && this.#ageMs <= MAX_SAMPLE_AGE_MS && this.#delayMs < MAX_GIVE_WAY_MS;
  }

  /** Resolves when the work may run, or after `GIVE_WAY_PER_BATCH_MS`. */
  async giveWay(signal = new AbortController().signal): Promise<void> {
    for (let waitedMs = 0; waitedMs < GIVE_WAY_PER_BATCH_MS && this.shouldGiveWay(); waitedMs += SAMPLE_INTERVAL_MS) {
      await systemSleep(SAMPLE_INTERVAL_MS, signal);
    }
  }

  get #ageMs(): number {
    return this.#sources.clock.monotonic() - (this.#sample?.at ?? -Infinity);
  }

  async #takeSample(at: number): Promise<void> {
    const elapsedMs = at - (this.#sample?.at ?? at);
    const last = elapsedMs <= MAX_SAMPLE_AGE_MS ? this.#sample : null;
    const limits = this.#isCrowd ? CROWD.ends : CROWD.begins;
    const cpu = this.#sources.readCpu();
    const isBusy = last !== null && cpu.busy - last.cpu.busy >= limits.busy * (cpu.total - last.cpu.total);
    this.#isSampling = true;
    const orders = isBusy ? await this.#sources.countOrders().catch(() => null) : null;
    this.#isSampling = false;
    const ordered = orders === null ? 0 : orders - (last?.orders ?? orders);
    if (ordered > 0 && 1000 * ordered >= limits.rate * elapsedMs) this.#crowdSeenAt = at;
    this.#isCrowd = at - this.#crowdSeenAt < MIN_LULL_MS;
    this.#delayMs = Math.min(MAX_GIVE_WAY_MS, Math.max(0, this.#delayMs + (this.#isCrowd ? elapsedMs : -elapsedMs)));
    this.#sample = { at, cpu, orders };
  }
}

async function countRecords(admin: Admin): Promise<number> {
  const options = { timeoutMs: MAX_SAMPLE_AGE_MS };
  const partitions = await listPartitions(admin, [reservationEvents.name], options);
  const ends = await admin.listOffsets(partitions, 'latest', options);
  return ends.reduce((sum, { offset }) => sum + (offset ?? 0), 0);
}

/** In a container, these are the cores of its host. */
function readCpu(): CpuTimes {
  let [busy, total] = [0, 0];
  for (const { times } of cpus()) {
    const used = times.user + times.nice + times.sys + times.irq;
    busy += used;
    total += used + times.idle;
  }
  return { busy, total };
}
