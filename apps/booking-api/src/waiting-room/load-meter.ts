import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { type SaleLoad, type ShopCapacity, type ApiReadings, ROUND_MS, UNKNOWN_STRENGTH } from '@seatlog/waiting-room';
import { readCoreShare } from '@seatlog/service/give-way';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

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
  /** Oldest first. Only the first one can be older than a round. */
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
    const before = this.#samples[0] ?? totals;
    const drainMs = this.backlog.estimatedDrainMs();
    return { drainMs, accepted: totals.accepted - before.accepted, failed: totals.failed - before.failed };
  }

  sample(capacity: ShopCapacity): void {
    this.gates.hasCrowd = capacity.hasLargeCrowd;
    if (capacity.isSelling) this.workers.refresh();
    const now = performance.now();
    const roundAgo = this.#samples.findLastIndex(({ at }) => now - at >= ROUND_MS);
    this.#samples = [...this.#samples.slice(Math.max(0, roundAgo)), { at: now, ...this.metrics.totals }];
  }

  read(): ApiReadings {
    const { backlog, gates, provider } = this;
    return {
      api: this.#api,
      coreShare: readCoreShare(),
      coreSpeed: this.coreSpeed,
      lineMs: gates.delayMs,
      orderMs: this.metrics.latency.p95(performance.now()) ?? 0,
      turnMs: gates.line.delayMs('waiting'),
      newcomers: gates.line.length('arriving'),
      provider: { perSecond: provider.authorizationsPerSecond, delayMs: provider.delayMs },
      workers: {
        reportedPerSecond: this.workers.seatsPerSecond,
        confirmedPerSecond: backlog.recordsPerSecond,
        backlog: backlog.lag,
        drainMs: backlog.estimatedDrainMs(),
      },
    };
  }
}
