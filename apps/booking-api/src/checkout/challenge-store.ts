import { Injectable } from '@nestjs/common';
import { BookingProblem, type ProblemCode } from '@seatlog/booking';
import type { PaymentResult } from '@seatlog/payments';
import { type Attempt, CheckoutStore } from '@seatlog/seat-lock';
import type { LockedOrder, OrderCommand } from './order.ts';

export type ActionRequired = Extract<PaymentResult, { readonly type: 'action-required' }>;

/** How long the bank has to decide, and how long a buyer has to authenticate. */
export const CHALLENGE_TIMEOUT_MS = 10 * 60 * 1000;
/** Without a webhook or a returning browser, the provider is first asked after this time. */
export const FIRST_CHECK_MS = 15_000;
/** Delay of the next check after one without a result, for example because its process was killed. */
export const RECHECK_MS = 5000;
const PROCESSING = 'payment_processing';

interface ChallengeFields {
  readonly orderId: string;
  readonly eventId: string;
  readonly sessionId: string;
  readonly attemptId: string;
  /** Of the payment. Missing until the provider has responded. */
  readonly reference?: string | undefined;
}

/** An order whose payment waits for the bank or for 3-D Secure. Times are in milliseconds since the epoch, by the clock of Redis. */
export interface OpenChallenge extends ChallengeFields {
  /** Set while the buyer must authenticate. */
  readonly challengeUrl?: string | undefined;
  /** Set as long as no request can have published the order. Only then can it end without the provider's decision. */
  readonly isUnpublished?: boolean;
  /** The attempt was started with another command than this one. */
  readonly hadOtherCard?: boolean;
  readonly openedAt: number;
  readonly expiresAt: number;
  /** Without the contact, which is in `PendingContacts`, where it can be erased. */
  readonly command: Omit<OrderCommand, 'timer' | 'name' | 'email'>;
}

/** The response of the order, or why it has failed. */
export type ChallengeOutcome =
  { readonly body: string } | { readonly code: ProblemCode; readonly members: BookingProblem['members'] };

export type Challenge = OpenChallenge | (ChallengeFields & { readonly outcome: ChallengeOutcome });

/** Challenges are in Redis, because any instance of the API may have to complete them. */
@Injectable()
export class ChallengeStore {
  constructor(private readonly checkouts: CheckoutStore) {}

  /**
   * `action` is null while the bank works. No retry extends the deadline, which starts again only when the buyer is asked
   * to authenticate, or if it was set while the clock was ahead.
   */
  async open(order: LockedOrder, action: ActionRequired | null, isUnpublished: boolean): Promise<OpenChallenge> {
    const { orderId, eventId, attempt, challenge: existing } = order;
    const openedAt = await this.checkouts.now();
    const times = { openedAt, expiresAt: openedAt + CHALLENGE_TIMEOUT_MS };
    if (isOpen(existing) && (action === null || existing.challengeUrl !== undefined)) {
      return existing.expiresAt > times.expiresAt ? this.#save({ ...existing, ...times }) : existing;
    }
    const { timer: _timer, name: _name, email, ...own } = order.request.command;
    const { command, hadOtherCard = false } = isOpen(existing)
      ? existing
      : { command: { hasEmail: Boolean(email), ...own }, hadOtherCard: order.type === 'joined' };
    const { sessionId } = command;
    const challenge = await this.#save({
      orderId,
      eventId,
      sessionId,
      attemptId: attempt.token,
      reference: action?.reference ?? existing?.reference,
      challengeUrl: action?.challengeUrl,
      isUnpublished: isUnpublished || action !== null,
      hadOtherCard,
      ...times,
      command,
    });
    await this.checkouts.addRecent(sessionId, 'challenges', orderId);
    return challenge;
  }

  async timeLeftMs({ expiresAt }: OpenChallenge): Promise<number> {
    return expiresAt - (await this.checkouts.now());
  }

  /** Must be called before the order is published. */
  async approve(challenge: OpenChallenge, reference: string): Promise<void> {
    if (challenge.isUnpublished === false && challenge.reference === reference) return;
    await this.#save({ ...challenge, reference, challengeUrl: undefined, isUnpublished: false }, RECHECK_MS);
  }

  /** Forgets the command. Only the first outcome of an attempt is stored. */
  async end({ orderId, attemptId }: OpenChallenge, outcome: ChallengeOutcome): Promise<void> {
    const current = await this.read(orderId);
    if (!isOpen(current) || current.attemptId !== attemptId) return;
    const { eventId, sessionId, reference } = current;
    const value = JSON.stringify({ orderId, eventId, sessionId, attemptId, reference, outcome } satisfies Challenge);
    await this.checkouts.endChallenge({ orderId, reference: reference ?? attemptId, value });
  }

  async read(orderId: string): Promise<Challenge | null> {
    return JSON.parse((await this.checkouts.readChallenge(orderId)) ?? 'null') as Challenge | null;
  }

  async ofAttempt({ orderId, token }: Attempt): Promise<Challenge | null> {
    const challenge = await this.read(orderId);
    return challenge?.attemptId === token ? challenge : null;
  }

  /** Returns the ids of the session's orders for this event that wait for their payment, latest first. */
  async openOrders(sessionId: string, eventId: string): Promise<string[]> {
    const orderIds = await this.checkouts.readRecent(sessionId, 'challenges');
    const challenges = await Promise.all(orderIds.map((orderId) => this.read(orderId)));
    return challenges.flatMap((each) => (isOpen(each) && each.eventId === eventId ? [each.orderId] : []));
  }

  async #save(challenge: OpenChallenge, checkInMs = FIRST_CHECK_MS): Promise<OpenChallenge> {
    const { orderId, attemptId, reference = attemptId } = challenge;
    const stored = { orderId, reference, value: JSON.stringify(challenge) };
    await this.checkouts.openChallenge(stored, (await this.checkouts.now()) + checkInMs);
    return challenge;
  }
}

export function isOpen(challenge: Challenge | null): challenge is OpenChallenge {
  return challenge !== null && 'command' in challenge;
}

/**
 * A slow bank has no code of its own, because clients must retry with the same key, as they do after
 * `RESERVATION_UNKNOWN`. `isLate`: the provider has not responded in time, so the buyer may have authenticated already.
 */
export function challengeProblem(challenge: OpenChallenge, isLate: boolean, isSearching: boolean): BookingProblem {
  const { orderId, challengeUrl } = challenge;
  const members = {
    orderId,
    expiresAt: new Date(challenge.expiresAt).toISOString(),
    ...(isLate && { reason: PROCESSING }),
    ...(isSearching && { searching: true }),
  };
  if (challengeUrl !== undefined) {
    return new BookingProblem('PAYMENT_ACTION_REQUIRED', undefined, { members: { ...members, challengeUrl } });
  }
  const options = { members, retryAfterSeconds: 1 };
  return new BookingProblem('RESERVATION_UNKNOWN', 'The bank has not decided yet', options);
}

export function isProcessing(error: unknown): boolean {
  return error instanceof BookingProblem && error.members['reason'] === PROCESSING;
}
