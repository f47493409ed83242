import { Inject, Injectable } from '@nestjs/common';
import { systemClock, systemRandom, systemTimers } from '@seatlog/runtime';
import { addGauge, Counter, Registry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { ProviderGate } from '../checkout/ports.ts';
import type { Configuration } from '../configuration.ts';
import { Gates } from './gates.ts';
import { ProviderPacer } from './provider-pacer.ts';

/** The other half of the provider's limit is for the capture that follows each authorization. */
const AUTHORIZATION_SHARE = 0.5;
const MAX_DELAY_MS = 3000;

/** Lets requests wait for the payment provider without a slot of the gate (P11), and within its rate limit (P12). */
@Injectable()
export class ProviderLimit implements ProviderGate {
  /** For all processes together; Infinity if the limit is unknown. */
  readonly authorizationsPerSecond: number;
  readonly #pacer: ProviderPacer;
  #inFlight = 0;

  constructor(
    private readonly gates: Gates,
    registry: Registry,
    @Inject(CONFIGURATION) configuration: Configuration,
  ) {
    const { REQUEST_LEASE_MS, PAYMENT_TIMEOUT_MS, PUBLISH_TIMEOUT_MS } = configuration;
    this.authorizationsPerSecond = configuration.PAYMENT_RATE_LIMIT * AUTHORIZATION_SHARE || Infinity;
    const limited = new Counter({
      name: 'booking_payments_limited_total',
      help: "Times that the payment provider's rate limit delayed or refused an authorization",
      registers: [registry],
    });
    this.#pacer = new ProviderPacer({
      perSecond: this.authorizationsPerSecond,
      // The request must end within its lease.
      maxDelayMs: Math.min(MAX_DELAY_MS, (REQUEST_LEASE_MS - PAYMENT_TIMEOUT_MS - PUBLISH_TIMEOUT_MS) / 2),
      clock: systemClock,
      timers: systemTimers,
      random: systemRandom,
      onLimit: () => limited.inc(),
    });
    const help = 'Requests that wait for the payment provider or its rate limit';
    addGauge(registry, 'booking_payments_in_flight', help, () => this.#inFlight);
    const ofLimit = "Orders per second that the payment provider's rate limit allows; 0 if it is unknown";
    addGauge(
      registry,
      'booking_payments_max_rate',
      ofLimit,
      () => configuration.PAYMENT_RATE_LIMIT * AUTHORIZATION_SHARE,
    );
  }

  /** How long authorizations wait for the rate limit. */
  get delayMs(): number {
    return this.#pacer.delayMs;
  }

  /** For an authorization. Repeats it after a 429, and rejects with a `RateLimitedError` if that takes too long. */
  paced<T>(call: () => Promise<T>): Promise<T> {
    return this.#pacer.run(call);
  }

  /** Gives a slot to an order that the API places again by itself, so that the order has one to give up. */
  async insideGate<T>(work: () => Promise<T>): Promise<T> {
    this.gates.reservations.enter();
    try {
      return await work();
    } finally {
      this.gates.reservations.leave();
    }
  }

  async outsideGate<T>(call: () => Promise<T>): Promise<T> {
    this.#inFlight += 1;
    try {
      return await this.gates.reservations.outside(call);
    } finally {
      this.#inFlight -= 1;
    }
  }
}
