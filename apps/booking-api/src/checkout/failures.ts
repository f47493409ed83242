import { Inject, Injectable } from '@nestjs/common';
import type { BookingProblem } from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { type ActionRequired, ChallengeStore, isOpen } from './challenge-store.ts';
import { type Ending, endingOf, type Failure, isUnpublished, type Release, type UndecidedPayment } from './endings.ts';
import { type LockedOrder, totalOf } from './order.ts';
import { ProviderCalls } from './provider-calls.ts';

/** What a step reports. A payment that is `processing` or has `action-required` becomes an `UndecidedPayment`. */
export type Stop = Exclude<Failure, UndecidedPayment> | ActionRequired | { readonly type: 'processing' };

export class StepFailure extends Error {
  readonly failure: Stop;
  /** Of the payment, if it is approved. */
  readonly reference: string | undefined;

  constructor(failure: Stop, reference?: string) {
    super(failure.type);
    this.failure = failure;
    this.reference = reference;
  }
}

/** Ends an order that has stopped. `endingOf` decides how, and this class calls Redis and the provider. */
@Injectable()
export class CheckoutFailures {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly provider: ProviderCalls,
    private readonly challenges: ChallengeStore,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns the error for the client. After an unexpected error, the attempt stays locked, as after a crash. */
  async handle(order: LockedOrder, error: unknown): Promise<unknown> {
    if (!(error instanceof StepFailure)) return error;
    const { failure, reference } = error;
    if (failure.type === 'processing') return this.#awaitPayment(order, null);
    if (failure.type === 'action-required') return this.#awaitPayment(order, failure);
    return this.#end(order, endingOf(order, failure), reference);
  }

  /** Redis has failed between the lock and the payment. The seats of a new attempt return to their basket afterwards. */
  abort({ type, attempt }: LockedOrder, error: unknown): never {
    if (type === 'acquired') this.seatLock.releaseLater(attempt);
    throw error;
  }

  /** Stores the request first, so that any API can place the order again when the payment is decided. */
  async #awaitPayment(order: LockedOrder, action: ActionRequired | null): Promise<BookingProblem> {
    const challenge = await this.challenges.open(order, action, isUnpublished(order));
    const ending = endingOf(order, {
      type: 'undecided',
      waitsFor: action === null ? 'bank' : 'buyer',
      challenge,
      timeLeftMs: await this.challenges.timeLeftMs(challenge),
      isSearching: this.provider.isSearching(order.attempt.token),
    });
    return this.#end({ ...order, challenge }, ending, challenge.reference);
  }

  async #end(order: LockedOrder, ending: Ending, reference: string | undefined): Promise<BookingProblem> {
    switch (ending.type) {
      case 'release':
      case 'undo':
        // The seats come first: unless they are released, the payment belongs to the request that resumes the attempt.
        if (!(await this.#release(order, ending))) return ending.responseIfLocked ?? ending.response;
        if (ending.type === 'undo') await this.#cancelPayment(order, reference);
        return ending.response;
      case 'keep':
      case 'withdraw':
        await this.#leaveForRetry(order, ending);
        return ending.response;
      case 'wait':
        await this.seatLock.awaitBuyer(order.attempt, ending.holdMs);
        return ending.response;
    }
  }

  /** Returns false if another request has resumed the attempt, or if Redis is unavailable and a retry will resume it. */
  async #release({ attempt, orderId, challenge }: LockedOrder, ending: Release): Promise<boolean> {
    const { outcome, declineReason } = ending;
    if (declineReason !== undefined) this.logger.info({ orderId, reason: declineReason }, 'payment declined');
    try {
      if (!(await this.seatLock.release(attempt, declineReason))) return false;
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot release seats');
      // The buyer may pay with another card, and needs the seats in the basket. Reserved money waits for a retry instead.
      if (ending.type === 'release') this.seatLock.releaseLater(attempt, declineReason);
      return false;
    }
    if (isOpen(challenge) && outcome !== undefined) {
      // The timer of the challenge repeats this if it fails.
      await this.challenges.end(challenge, { code: outcome.code, members: outcome.members }).catch(() => {});
    }
    return true;
  }

  async #cancelPayment(order: LockedOrder, reference: string | undefined): Promise<void> {
    const { orderId, attempt, request } = order;
    const attempted = { attemptId: attempt.token, orderId, isTestEvent: request.entry.event.test };
    if (totalOf(order) > 0) await this.provider.cancel(attempted, reference);
  }

  async #leaveForRetry({ attempt, orderId }: LockedOrder, { type, response }: Ending): Promise<void> {
    if (response.code === 'RESERVATION_UNKNOWN') this.logger.warn({ orderId }, 'outcome unknown, seats stay locked');
    try {
      await (type === 'keep' ? this.seatLock.markUnknown(attempt) : this.seatLock.withdraw(attempt));
    } catch (error) {
      // The lease expires on its own. After that, a retry with the same key can resume the attempt.
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot mark the outcome of the attempt as unknown');
    }
  }
}
