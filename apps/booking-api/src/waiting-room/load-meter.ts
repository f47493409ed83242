import { type EventLoopUtilization, performance } from 'node:perf_hooks';
import { Inject, Injectable } from '@nestjs/common';
import { isLarge, isStrained, Pace, type SaleLoad, type Queue, ROUND_MS, SEATS_PER_BUYER } from '@seatlog/booking';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';

/** The utilization is compared with the orders of the same time. */
const UTILIZATION_WINDOW_MS = 5000;
/** The shop is slow if a request waits longer in the line, or if the workers are further behind. */
const SLOW = { lineMs: 300, drainMs: 1500 };

interface Sample {
  readonly at: number;
  readonly accepted: number;
  readonly failed: number;
  readonly loop: EventLoopUtilization;
}

/** Measures how busy the shop is, as this process sees it, and keeps the pace of each queue. */
@Injectable()
export class LoadMeter {
  /** Oldest first. */
  #samples: readonly Sample[] = [];
  readonly #paces = new WeakMap<Queue, Pace>();

  constructor(
    private readonly metrics: CheckoutMetrics,
    private readonly backlog: BacklogService,
    private readonly gates: Gates,
    private readonly provider: ProviderLimit,
    @Inject(LOGGER) private readonly logger: Logger,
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
    const now = performance.now();
    const recent = this.#samples.filter(({ at }) => now - at < UTILIZATION_WINDOW_MS);
    this.#samples = [...recent, { at: now, ...this.metrics.totals, loop: performance.eventLoopUtilization() }];
  }

  /** Adjusts the pace of the queue to the load. Call it once per round. */
  paceOf(queue: Queue, seatsPerBuyer = SEATS_PER_BUYER): Pace {
    const now = Date.now();
    const pace = this.#paces.get(queue) ?? new Pace();
    this.#paces.set(queue, pace);
    const drainMs = this.backlog.estimatedDrainMs() ?? 0;
    // A known limit of the provider is a pace of its own.
    const meetsUnknownLimit = this.provider.authorizationsPerSecond === Infinity && this.provider.delayMs > ROUND_MS;
    const load = {
      now,
      ordersPerSecond: queue.shoppers.ordersPerSecond(now),
      entriesPerSecond: queue.shoppers.entriesPerSecond(now),
      shoppers: queue.shoppers.size,
      places: queue.places,
      utilization: performance.eventLoopUtilization(this.#samples[0]?.loop).utilization,
      latencyMs: this.metrics.latency.p95(performance.now()),
      isSlow: isStrained(this.sale) || this.gates.delayMs > SLOW.lineMs,
      isProviderSlow: meetsUnknownLimit,
      confirmedPerSecond: drainMs > SLOW.drainMs ? (this.backlog.recordsPerSecond ?? 0) / seatsPerBuyer : null,
      shoppingMs: queue.shoppers.shoppingMs,
    };
    pace.adjust(load);
    this.logger.debug({ ...load, pace: pace.perSecond }, 'adjusted the pace');
    return pace;
  }
}
