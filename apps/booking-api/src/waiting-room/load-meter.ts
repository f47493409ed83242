import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { ApiLoad } from '@seatlog/booking';
import { isLarge, type SaleLoad, type Queue, ROUND_MS, SEATS_PER_BUYER, UNKNOWN_STRENGTH } from '@seatlog/waiting-room';
import { readCoreShare } from '@seatlog/service/give-way';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

const MAX_SAMPLE_AGE_MS = 5000;
/**
 * The shop is slow if a request waits longer in the line, if the workers are further behind, or if the 95th percentile of
 * orders takes longer without the provider's time. A ticket then takes about 2 s.
 */
const SLOW = { lineMs: 300, drainMs: 1500, orderMs: 1300 };
/** A rehearsed pace keeps the API busy on purpose, so its requests may take this many times as long. */
const TOLERANCE_OF_SET_PACE = 2;
/** Buyers who take their turn wait behind all shoppers, so they can be stuck while baskets and orders are still quick. */
const SLOW_TURN_MS = 2000;

interface Sample {
  readonly at: number;
  readonly accepted: number;
  readonly failed: number;
}

/** Measures whether the shop keeps up, as this process sees it. */
@Injectable()
export class LoadMeter {
  /** Set by the warm-up. */
  coreSpeed = UNKNOWN_STRENGTH;
  /** Oldest first. */
  #samples: readonly Sample[] = [];
  readonly #api = randomUUID();

  constructor(
    private readonly metrics: CheckoutMetrics,
    private readonly backlog: BacklogService,
    private readonly gates: Gates,
    private readonly provider: ProviderLimit,
    private readonly workers: WorkerSpeeds,
  ) {}

  /** With the orders of the last second. */
  get sale(): SaleLoad {
    const { totals } = this.metrics;
    const before = this.#samples.findLast(({ at }) => performance.now() - at >= ROUND_MS) ?? this.#samples[0] ?? totals;
    const drainMs = this.backlog.estimatedDrainMs();
    const isDraining = (this.backlog.recordsPerSecond ?? 0) > 0;
    return { drainMs, isDraining, accepted: totals.accepted - before.accepted, failed: totals.failed - before.failed };
  }

  sample(queues: readonly Queue[]): void {
    this.gates.hasCrowd = queues.some(isLarge);
    if (queues.some(({ isSelling }) => isSelling)) this.workers.refresh();
    const now = performance.now();
    const recent = this.#samples.filter(({ at }) => now - at < MAX_SAMPLE_AGE_MS);
    this.#samples = [...recent, { at: now, ...this.metrics.totals }];
  }

  /** The busy queues share the workers equally. */
  report(busyQueues: number, isPaceSet: boolean, seatsPerBuyer = SEATS_PER_BUYER): ApiLoad {
    const toOrders = (seats: number | null): number => (seats ?? 0) / seatsPerBuyer / busyQueues;
    const tolerance = isPaceSet ? TOLERANCE_OF_SET_PACE : 1;
    const areOrdersSlow = (this.metrics.latency.p95(performance.now()) ?? 0) > tolerance * SLOW.orderMs;
    const areTurnsSlow = this.gates.line.delayMs('waiting') > SLOW_TURN_MS;
    const areWorkersBehind = (this.backlog.estimatedDrainMs() ?? 0) > SLOW.drainMs;
    return {
      api: this.#api,
      coreShare: readCoreShare(),
      coreSpeed: this.coreSpeed,
      // With these values, a process of release 0.8.0 keeps a cautious pace.
      utilization: 1,
      machineUtilization: 0,
      isSlow: areOrdersSlow || areTurnsSlow || this.gates.delayMs > tolerance * SLOW.lineMs,
      // A known limit of the provider is a pace of its own.
      isProviderSlow: this.provider.authorizationsPerSecond === Infinity && this.provider.delayMs > ROUND_MS,
      confirmedPerSecond: areWorkersBehind ? toOrders(this.backlog.recordsPerSecond) : null,
      workersPerSecond: toOrders(this.workers.seatsPerSecond) || undefined,
      backlog: toOrders(this.backlog.lag),
      newcomers: this.gates.line.length('arriving'),
    };
  }
}
