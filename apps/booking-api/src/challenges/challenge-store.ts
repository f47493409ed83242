import { Injectable } from '@nestjs/common';
import { BookingProblem, type ProblemCode } from '@seatlog/booking';
import type { PaymentResult } from '@seatlog/payments';
import { SeatLock } from '@seatlog/seat-lock';
import type { LockedOrder, OrderCommand } from '../checkout/order.ts';

export type ActionRequired = Extract<PaymentResult, { readonly type: 'action-required' }>;

/** How long a buyer has to authenticate. */
export const CHALLENGE_TIMEOUT_MS = 10 * 60 * 1000;
/** Without a webhook or a returning browser, the provider is first asked after this time. */
export const FIRST_CHECK_MS = 15_000;

interface ChallengeFields {
  readonly orderId: string;
  readonly eventId: string;
  readonly sessionId: string;
  readonly reference: string;
}

/** An order whose payment waits for 3-D Secure. Times are in milliseconds since the epoch. */
export interface OpenChallenge extends ChallengeFields {
  readonly attemptId: string;
  readonly challengeUrl: string;
  readonly openedAt: number;
  readonly expiresAt: number;
  readonly command: Omit<OrderCommand, 'timer'>;
}

/** The response of the order, or why it has failed. */
export type ChallengeOutcome =
  | { readonly body: string }
  | { readonly code: ProblemCode; readonly members: BookingProblem['members'] };

export type Challenge = OpenChallenge | (ChallengeFields & { readonly outcome: ChallengeOutcome });

/** Challenges are in Redis, because any instance of the API may have to complete them. */
@Injectable()
export class ChallengeStore {
  constructor(private readonly seatLock: SeatLock) {}

  /** A payment keeps its first challenge, so that no retry extends the deadline. */
  async open(order: LockedOrder, { reference, challengeUrl }: ActionRequired): Promise<OpenChallenge> {
    const { orderId, eventId, attempt } = order;
    const existing = await this.read(orderId);
    if (existing?.reference === reference && 'command' in existing) return existing;
    const { timer: _timer, ...command } = order.request.command;
    const { sessionId } = command;
    const openedAt = Date.now();
    const expiresAt = openedAt + (existing?.reference === reference ? 0 : CHALLENGE_TIMEOUT_MS);
    const attemptId = attempt.token;
    const challenge = { orderId, eventId, sessionId, reference, attemptId, challengeUrl, openedAt, expiresAt, command };
    const { checkouts } = this.seatLock;
    const stored = { orderId, reference, value: JSON.stringify(challenge) };
    await checkouts.openChallenge(stored, Math.min(openedAt + FIRST_CHECK_MS, expiresAt));
    await checkouts.addRecent(sessionId, 'challenges', orderId);
    return challenge;
  }

  /** Forgets the command, with the buyer's details. */
  end({ orderId, eventId, sessionId, reference }: OpenChallenge, outcome: ChallengeOutcome): Promise<void> {
    const value = JSON.stringify({ orderId, eventId, sessionId, reference, outcome } satisfies Challenge);
    return this.seatLock.checkouts.endChallenge({ orderId, reference, value });
  }

  async read(orderId: string): Promise<Challenge | null> {
    return JSON.parse((await this.seatLock.checkouts.readChallenge(orderId)) ?? 'null') as Challenge | null;
  }

  /** Returns the reference of the attempt's payment, if it has an open challenge. */
  async referenceOf({ orderId, attempt }: LockedOrder): Promise<string | undefined> {
    const challenge = await this.read(orderId);
    return challenge !== null && 'command' in challenge && challenge.attemptId === attempt.token
      ? challenge.reference
      : undefined;
  }

  /** Returns the ids of the session's orders for this event that wait for the buyer, latest first. */
  async openOrders(sessionId: string, eventId: string): Promise<string[]> {
    const orderIds = await this.seatLock.checkouts.readRecent(sessionId, 'challenges');
    const challenges = await Promise.all(orderIds.map((orderId) => this.read(orderId)));
    return challenges.flatMap((each) => (each?.eventId === eventId && 'command' in each ? [each.orderId] : []));
  }
}

export function challengeProblem({ orderId, challengeUrl, expiresAt }: OpenChallenge): BookingProblem {
  const members = { orderId, challengeUrl, expiresAt: new Date(expiresAt).toISOString() };
  return new BookingProblem('PAYMENT_ACTION_REQUIRED', undefined, { members });
}
