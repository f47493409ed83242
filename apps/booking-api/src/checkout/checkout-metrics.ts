import { Injectable } from '@nestjs/common';
import { BookingProblem, problems } from '@seatlog/booking';
import { Counter, Histogram, LATENCY_BUCKETS, Registry } from '@seatlog/service';
import { RecentLatency } from './recent-latency.ts';
import { isProcessing } from './challenge-store.ts';
import type { StepTimer } from './step-timer.ts';
import type { CheckoutResponse } from './order.ts';

/** Outcomes that more buyers would make worse. */
const FAILURES = new Set([
  'failed',
  'OVERLOADED',
  'PAYMENT_UNAVAILABLE',
  'RESERVATION_NOT_WRITTEN',
  'RESERVATION_UNKNOWN',
]);

const OTHER_OUTCOMES = ['accepted', 'replayed', 'payment-processing', 'abandoned', 'failed'];
const STEPS = ['lock', 'payment', 'publish', 'store', 'total'];

@Injectable()
export class CheckoutMetrics {
  readonly totals = { accepted: 0, failed: 0 };
  /** Of orders, including their wait in the line, but not the time of the payment provider. */
  readonly latency = new RecentLatency();
  readonly #reservations: Counter<'outcome'>;
  readonly #durations: Histogram<'step'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#reservations = new Counter({
      name: 'booking_reservation_requests_total',
      help: 'Reservation requests by outcome: accepted, replayed, payment-processing, abandoned, or the problem code',
      labelNames: ['outcome'],
      registers,
    });
    this.#durations = new Histogram({
      name: 'booking_reservation_step_seconds',
      help: 'Duration of reservation requests, by step and in total',
      labelNames: ['step'],
      buckets: LATENCY_BUCKETS,
      registers,
    });
    // Prometheus cannot see the increase of a series before its first scrape.
    for (const outcome of [...OTHER_OUTCOMES, ...Object.keys(problems)]) this.#reservations.inc({ outcome }, 0);
    for (const step of STEPS) this.#durations.zero({ step });
  }

  /** Records the outcome and the durations of an order, and passes its response on. */
  async observe(timer: StepTimer, order: Promise<CheckoutResponse>, gateMs = 0): Promise<CheckoutResponse> {
    try {
      const response = await order;
      this.countOutcome(response.isReplayed ? 'replayed' : 'accepted');
      return response;
    } catch (error) {
      // A slow bank is no failure, and must not slow down the waiting room.
      if (isProcessing(error)) this.countOutcome('payment-processing');
      else this.countOutcome(error instanceof BookingProblem ? error.code : 'failed');
      throw error;
    } finally {
      const durations = timer.end();
      for (const [step, ms] of durations) this.#durations.observe({ step }, ms / 1000);
      this.latency.add(performance.now(), gateMs + (durations.get('total') ?? 0) - (durations.get('payment') ?? 0));
    }
  }

  countOutcome(outcome: string): void {
    this.#reservations.inc({ outcome });
    if (outcome === 'accepted') this.totals.accepted += 1;
    if (FAILURES.has(outcome)) this.totals.failed += 1;
  }
}
