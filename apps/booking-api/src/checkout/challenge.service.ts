import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import type { PaymentNotification } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import { CheckoutStore } from '@seatlog/seat-lock';
import { BackgroundLoop, type Logger, Progress } from '@seatlog/service';
import { LOGGER, Shutdown } from '@seatlog/service/nest';
import {
  type ChallengeOutcome,
  ChallengeStore,
  FIRST_CHECK_MS,
  isOpen,
  isProcessing,
  type OpenChallenge,
  RECHECK_MS,
} from './challenge-store.ts';
import { CheckoutMetrics } from './checkout-metrics.ts';
import { CheckoutService } from './checkout.service.ts';
import { paymentProblem } from './endings.ts';
import type { Resumption } from './order.ts';
import { ProviderGate } from './ports.ts';
import { ProviderCalls } from './provider-calls.ts';
import { StepTimer } from './step-timer.ts';

const SWEEP_INTERVAL_MS = 1000;
const MAX_CHECKS_PER_SWEEP = 100;
/** Sweeps overlap, because a check can wait for a slow provider. */
const MAX_SWEEPS = 10;
const STOP_TIMEOUT_MS = 500;
const UNKNOWN_OUTCOME = { code: 'NOT_FOUND', members: { reason: 'outcome_unknown' } } as const;

/**
 * Completes orders after a slow bank (P17) or 3-D Secure (P7). The provider's late decision, its webhook, the returning
 * browser and a timer for killed processes and lost webhooks all do the same: they place the stored order again. It has the
 * same idempotency key, so it resumes the attempt, only one of them works on it at a time, and the others get its response.
 */
@Injectable()
export class ChallengeService implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  readonly #progress = this.#loop.watch(new Progress('challenge checks'));
  readonly #sweeps = new Set<Promise<unknown>>();

  constructor(
    private readonly checkout: CheckoutService,
    private readonly challenges: ChallengeStore,
    private readonly checkouts: CheckoutStore,
    private readonly metrics: CheckoutMetrics,
    private readonly provider: ProviderCalls,
    private readonly gate: ProviderGate,
    private readonly shutdown: Shutdown,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.provider.onLateDecision = async (orderId) => {
      const challenge = await this.challenges.read(orderId);
      if (isOpen(challenge)) await this.#isWaiting(challenge);
    };
    const onError = (error: unknown): void => {
      this.logger.debug({ cause: errorMessage(error) }, 'cannot read due challenges');
      this.#progress.fail(errorMessage(error), SWEEP_INTERVAL_MS);
    };
    const run = async (): Promise<void> => {
      if (this.#sweeps.size >= MAX_SWEEPS) return;
      this.#progress.begin();
      const sweep: Promise<unknown> = this.checkouts
        .now()
        .then((now) => this.sweep(now))
        .then(() => this.#progress.finish(), onError)
        .finally(() => this.#sweeps.delete(sweep));
      this.#sweeps.add(sweep);
    };
    this.#loop.start({ name: 'challenges', run, pauseMs: SWEEP_INTERVAL_MS, onError });
  }

  onApplicationShutdown(): Promise<void> {
    void this.#loop.stop();
    return this.shutdown.step('challenges', STOP_TIMEOUT_MS, () => Promise.all(this.#sweeps));
  }

  /** Returns the response of the order, or throws why there is none. A refusal of the order itself has its `orderId`. */
  async resume(sessionId: string, eventId: string, orderId: string, resumption: Resumption): Promise<string> {
    const challenge = await this.challenges.read(orderId);
    if (challenge?.sessionId !== sessionId || challenge.eventId !== eventId) {
      throw new BookingProblem('NOT_FOUND', 'This session has no challenge for this order');
    }
    const outcome = 'outcome' in challenge ? challenge.outcome : await this.#placeAgain(challenge, resumption);
    if ('body' in outcome) return outcome.body;
    throw new BookingProblem(outcome.code, undefined, { members: { ...outcome.members, orderId } });
  }

  /** Checks the challenges that are due. The interval doubles, because each check counts against the provider's limit. */
  async sweep(now: number): Promise<void> {
    const { checkouts } = this;
    const check = async (orderId: string) => {
      const challenge = await this.challenges.read(orderId);
      if (challenge === null || 'outcome' in challenge) return checkouts.scheduleCheck(orderId, null);
      const nextAt = Math.min(now + Math.max(now - challenge.openedAt, FIRST_CHECK_MS), challenge.expiresAt);
      if (await this.#isWaiting(challenge)) await checkouts.scheduleCheck(orderId, nextAt);
    };
    await Promise.all((await checkouts.claimDueChecks(now, now + RECHECK_MS, MAX_CHECKS_PER_SWEEP)).map(check));
  }

  /** A webhook only says when to ask the provider, so it does no harm if it is doubled, late or out of order (P8). */
  async onWebhook({ subject, orderId, reference }: PaymentNotification): Promise<void> {
    const challenge = subject === 'payment' && orderId !== null ? await this.challenges.read(orderId) : null;
    if (challenge?.reference !== reference || 'outcome' in challenge) return;
    await this.checkouts.scheduleCheck(challenge.orderId, (await this.checkouts.now()) + RECHECK_MS);
    await this.#isWaiting(challenge);
  }

  /** Places the order again, and returns whether it still waits for the bank or the buyer. */
  async #isWaiting(challenge: OpenChallenge): Promise<boolean> {
    try {
      await this.gate.insideGate(() => this.#placeAgain(challenge, 'complete'));
    } catch (error) {
      if (error instanceof BookingProblem) return error.code === 'PAYMENT_ACTION_REQUIRED' || isProcessing(error);
      this.logger.warn({ cause: errorMessage(error), orderId: challenge.orderId }, 'cannot complete order');
    }
    return false;
  }

  /** Throws unless the order has a final outcome. */
  async #placeAgain(challenge: OpenChallenge, resumption: Resumption): Promise<ChallengeOutcome> {
    const timer = new StepTimer();
    const order = this.checkout.placeOrder({ ...challenge.command, resumption, timer });
    const outcome = await this.metrics.observe(timer, order).then(
      ({ body }) => ({ body }),
      (error: unknown) => toFinalOutcome(error, challenge),
    );
    await this.challenges.end(challenge, outcome);
    return outcome;
  }
}

function toFinalOutcome(error: unknown, { isUnpublished }: OpenChallenge): ChallengeOutcome {
  if (!(error instanceof BookingProblem) || error.status >= 500) throw error;
  if (error.code === 'PAYMENT_ACTION_REQUIRED' || error.code === 'IDEMPOTENCY_IN_FLIGHT') throw error;
  // The order may be in the log. Only the provider and the queue can prove that it has bought nothing.
  if (isUnpublished === false && error.code !== 'PAYMENT_DECLINED' && error.code !== 'PLACE_REQUIRED') {
    return UNKNOWN_OUTCOME;
  }
  // The attempt no longer exists, because another request has ended it or Redis has lost it.
  const isGone = error.code === 'BASKET_GONE' || error.code === 'IDEMPOTENCY_MISMATCH' || error.code === 'VALIDATION';
  const { code, members } = isGone ? paymentProblem({ type: 'ended', reason: 'cancelled' }) : error;
  return { code, members };
}
