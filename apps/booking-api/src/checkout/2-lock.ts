import { Injectable } from '@nestjs/common';
import { contactOf, requestFingerprint } from '@seatlog/booking';
import { type ReservationRequest, reservationRequestSchema } from '@seatlog/contracts';
import { type AcquireRequest, type AcquireResult, type Attempt, PendingContacts } from '@seatlog/seat-lock';
import { ChallengeStore } from './challenge-store.ts';
import { CheckoutFailures, StepFailure } from './failures.ts';
import { lockProblem, refusalOf } from './lock-problems.ts';
import type { CheckedRequest, EarlierOrder, LockedOrder } from './order.ts';
import { Catalogue, FormerResponses, SeatLimits } from './ports.ts';

/** A retry may change these fields. It must repeat all others, including any that is added to the request. */
const MAY_CHANGE: readonly string[] = ['userId', 'name', 'email', 'basketToken', 'expectedTotal'];
const COMPARED = Object.keys(reservationRequestSchema.shape).filter(
  (name) => !MAY_CHANGE.includes(name),
) as (keyof ReservationRequest)[];

/** Step 2: locks all seats or none, and claims the idempotency key, in one Redis script. */
@Injectable()
export class LockStep {
  constructor(
    private readonly limits: SeatLimits,
    private readonly contacts: PendingContacts,
    private readonly catalogue: Catalogue,
    private readonly formerResponses: FormerResponses,
    private readonly challenges: ChallengeStore,
    private readonly failures: CheckoutFailures,
  ) {}

  async lock(request: CheckedRequest): Promise<LockedOrder | EarlierOrder> {
    const result = await this.#acquire(request);
    if (result.type === 'completed') return { type: 'placed-before', response: result.response };
    if (result.type === 'not-loaded') this.catalogue.refresh().catch(() => {});
    if (!('attempt' in result)) throw lockProblem(result, request);
    if (result.type === 'sold') return { type: 'placed-before', sold: toOrder('resumed', result.attempt, request) };
    const challenge = result.type === 'acquired' ? null : await this.challenges.ofAttempt(result.attempt);
    const order = { ...toOrder(result.type, result.attempt, request), challenge };
    const refusal = refusalOf(request, order.seats, order.type === 'acquired');
    if (refusal !== null) {
      throw await this.failures.handle(order, new StepFailure({ type: 'refused-unpaid', problem: refusal }));
    }
    // Beside the log, so that it can be erased, and before the payment, so that no paid order is without it.
    const contact = contactOf(request.command);
    if (contact !== null)
      await this.contacts.put(order.orderId, contact).catch((error: unknown) => this.failures.abort(order, error));
    return order;
  }

  async #acquire(request: CheckedRequest): Promise<AcquireResult> {
    const { command, entry, orderId, seatIds, mayStart } = request;
    const { eventId, sessionId, idempotencyKey } = command;
    const lock: AcquireRequest = {
      eventId,
      sessionId,
      idempotencyKey,
      orderId,
      seatIds,
      fingerprint: fingerprintOf(request),
      mayStart,
      basketToken: mayStart ? command.basketToken : undefined,
      prices: entry.prices,
    };
    const result = await command.timer.measure('lock', this.limits.acquire(request, lock));
    const response = result.type === 'taken' ? await this.formerResponses.find(command, lock) : null;
    return response === null ? result : { type: 'completed', response };
  }
}

/** Redis stores this with each request, so a change of its form would turn retries into mismatches. */
function fingerprintOf({ command, seatIds }: CheckedRequest): string {
  const parts = [command.payment?.method ?? '', command.payment?.cardToken ?? '', ...seatIds];
  const others = COMPARED.filter((name) => name !== 'payment' && name !== 'seats' && (command[name] ?? null) !== null);
  return requestFingerprint([...parts, ...others.map((name) => JSON.stringify([name, command[name]]))]);
}

function toOrder(type: LockedOrder['type'], attempt: Attempt, request: CheckedRequest): LockedOrder {
  const { command, entry } = request;
  const { eventId, userId } = command;
  const seats = attempt.seats.map(({ seatId, epoch }) => ({ seatId, epoch, amount: attempt.prices.get(seatId) ?? 0 }));
  const { currency } = entry.event;
  return { type, request, attempt, challenge: null, orderId: attempt.orderId, eventId, userId, currency, seats };
}
