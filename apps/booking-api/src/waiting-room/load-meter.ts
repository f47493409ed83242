import { randomUUID } from 'node:crypto';
import { type EventLoopUtilization, performance } from 'node:perf_hooks';
import { Injectable } from '@nestjs/common';
import {
  type ApiLoad,
  isLarge,
  isStrained,
  type SaleLoad,
  type Queue,
  ROUND_MS,
  SEATS_PER_BUYER,
} from '@seatlog/booking';
import { createCpuMeter, readCoreShare } from '@seatlog/service/give-way';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';

/** The utilization is compared with the orders of the same time. */
const UTILIZATION_WINDOW_MS = 5000;
/**
 * The shop is slow if a request waits longer in the line, if the workers are further behind, or if the 95th percentile of
 * orders takes longer without the provider's time. A ticket then takes about 2 s.
 */
const SLOW = { lineMs: 300, drainMs: 1500, orderMs: 1300 };

interface Sample {
  readonly at: number;
  readonly accepted: number;
  readonly failed: number;
  readonly loop: EventLoopUtilization;
  readonly cpu: NodeJS.CpuUsage;
}

/** Measures how busy the shop is, as this process sees it. */
@Injectable()
export class LoadMeter {
  /** Set by the warm-up. */
  coreSpeed = 1;
  /** Oldest first. */
  #samples: readonly Sample[] = [];
  readonly #api = randomUUID();
  readonly #readMachine = createCpuMeter();
  #machine = { at: -Infinity, coreShare: 1, machineUtilization: 0 };

  constructor(
    private readonly metrics: CheckoutMetrics,
    private readonly backlog: BacklogService,
    private readonly gates: Gates,
    private readonly provider: ProviderLimit,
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
    const [loop, cpu] = [performance.eventLoopUtilization(), process.cpuUsage()];
    this.#samples = [...recent, { at: now, ...this.metrics.totals, loop, cpu }];
  }

  report(seatsPerBuyer = SEATS_PER_BUYER): ApiLoad {
    const now = performance.now();
    // All queues of a round share one reading, because a shorter time says nothing about the machine.
    if (now - this.#machine.at >= ROUND_MS / 2)
      this.#machine = { at: now, coreShare: readCoreShare(), machineUtilization: Math.min(1, this.#readMachine()) };
    const { coreShare, machineUtilization } = this.#machine;
    const areOrdersSlow = (this.metrics.latency.p95(now) ?? 0) > SLOW.orderMs;
    const areWorkersBehind = (this.backlog.estimatedDrainMs() ?? 0) > SLOW.drainMs;
    return {
      api: this.#api,
      coreShare,
      coreSpeed: this.coreSpeed,
      utilization: this.#utilization(now, coreShare),
      machineUtilization,
      isSlow: areOrdersSlow || isStrained(this.sale) || this.gates.delayMs > SLOW.lineMs,
      // A known limit of the provider is a pace of its own.
      isProviderSlow: this.provider.authorizationsPerSecond === Infinity && this.provider.delayMs > ROUND_MS,
      confirmedPerSecond: areWorkersBehind ? (this.backlog.recordsPerSecond ?? 0) / seatsPerBuyer : null,
    };
  }

  /** Under a quota, the event loop looks idle until the quota is used up. The CPU time shows how close that is. */
  #utilization(now: number, coreShare: number): number {
    const { at = 0, loop, cpu } = this.#samples[0] ?? {};
    const { user, system } = process.cpuUsage(cpu);
    const ofQuota = coreShare < 1 ? (user + system) / 1000 / (coreShare * Math.max(ROUND_MS, now - at)) : 0;
    return Math.min(1, Math.max(ofQuota, performance.eventLoopUtilization(loop).utilization));
  }
}
