import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import {
  BookingProblem,
  normalizeSeatIds,
  orderIdOf,
  requestFingerprint,
  reservationCreatedEvents,
  reservationIdOf,
  saleProblem,
  signStatusToken,
  type PlacedOrder,
  verifyStatusToken,
} from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { type AcquireResult, type Attempt, SeatLock, type TakenSeat } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { traceCall } from '@seatlog/service/tracing';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { assertKnown, type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { PaymentGateway, type PaymentRequest, type PaymentResult } from '@seatlog/payments';
import { mayHoldSeats, WaitingRoomService } from '../waiting-room/waiting-room.service.ts';
import { HoldLimits, holdLimitProblem } from './hold-limits.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { ReservationPublisher } from './reservation-publisher.ts';
import type { StepTimer } from './step-timer.ts';
import type { AcceptedReservation, ReserveBody } from './reservation-schemas.ts';

/** With the token of a basket that does not exist, the seat lock recognises a retry, but starts no new attempt. */
const RETRY_ONLY = 'retry-only';

export interface ReserveCommand extends ReserveBody {
  /** The buyer. `userId` is only a name that is stored with the order. */
  readonly sessionId: string;
  /** The client sent no session. Such an order gets the responses of release c6ecf27, which had no sessions. */
  readonly isSessionDerived: boolean;
  /** Address of the client. */
  readonly address: string;
  readonly eventId: string;
  readonly idempotencyKey: string;
}

export interface ReserveResponse {
  /** JSON text of an `AcceptedReservation`. */
  readonly body: string;
  /** True if an earlier request already led to this response. */
  readonly isReplayed: boolean;
}

/** State of one reservation request after its seats are locked. */
interface ReservationContext {
  readonly command: ReserveCommand;
  readonly order: PlacedOrder;
  readonly attempt: Attempt;
  /** An earlier request may have published this attempt. */
  readonly resumed: boolean;
  /** Another request started this attempt, possibly with a different payment method. */
  readonly isJoined: boolean;
  /** The event has a queue. */
  readonly needsPlace: boolean;
  readonly stepTimer: StepTimer;
}

/**
 * Reserves seats: locks them, authorizes the payment, publishes one event per seat and responds. It never queries the
 * database. The worker decides later, so the response only promises that there will be an outcome.
 *
 * After a failure, what happens to the lock depends on what was published, and decides what a retry with the same
 * idempotency key finds:
 * - Nothing was published: the seats and the key are released, and the payment is voided. Seats from a basket return to it.
 * - Something may have been published: the seats stay locked, and a retry resumes the same attempt with the same ids.
 * - Everything was published: the response is stored under the key.
 *
 * A resumed attempt may have been published by an earlier request, so it is never released because of a failure.
 */
@Injectable()
export class ReservationService {
  constructor(
    private readonly catalogue: CatalogueService,
    private readonly seatLock: SeatLock,
    private readonly payments: PaymentGateway,
    private readonly publisher: ReservationPublisher,
    private readonly holdLimits: HoldLimits,
    private readonly waitingRoom: WaitingRoomService,
    private readonly metrics: ReservationMetrics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PAYMENT_TIMEOUT_MS' | 'TOKEN_SECRET'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Throws a `BookingProblem`, or a `SeatLockError` if Redis is unavailable. */
  async reserve(command: ReserveCommand, stepTimer: StepTimer): Promise<ReserveResponse> {
    try {
      const response = await this.#reserve(command, stepTimer);
      this.metrics.countOutcome(response.isReplayed ? 'replayed' : 'accepted');
      return response;
    } catch (error) {
      this.metrics.countOutcome(error instanceof BookingProblem ? error.code : 'failed');
      throw error;
    } finally {
      this.metrics.observeDurations(stepTimer.end());
    }
  }

  async #reserve(command: ReserveCommand, stepTimer: StepTimer): Promise<ReserveResponse> {
    const { eventId, sessionId, address, idempotencyKey, payment } = command;
    const entry = this.catalogue.find(eventId);
    const seatIds = validateSeats(command, entry);
    const notOnSale = saleProblem(entry.event, Date.now());
    // Otherwise early requests would lock seats when the sale starts.
    if (notOnSale?.code === 'SALE_NOT_STARTED') throw notOnSale;
    const { method, cardToken } = payment;
    const orderId = orderIdOf({ sessionId, eventId, idempotencyKey });
    const fingerprint = requestFingerprint([method, cardToken, ...seatIds]);
    const access = this.waitingRoom.accessOf(command, orderId);
    const mayStart = mayHoldSeats(access, command.basketToken);
    stepTimer.begin('lock');
    const request = {
      eventId,
      sessionId,
      idempotencyKey,
      orderId,
      fingerprint,
      seatIds,
      basketToken: mayStart ? command.basketToken : RETRY_ONLY,
      holders: this.holdLimits.holders(sessionId, address, cardToken),
    };
    let result = await this.seatLock.acquire(request);
    if (result.type === 'over-limit' && result.holder.type === 'address') {
      if (notOnSale !== null) throw notOnSale;
      stepTimer.pause();
      await this.#checkCard(command, orderId, entry);
      result = await this.seatLock.acquire({
        ...request,
        holders: request.holders.filter(({ type }) => type !== 'address'),
      });
    }
    stepTimer.pause();
    if (result.type === 'completed') return { body: result.response, isReplayed: true };
    if (result.type === 'taken' && command.isSessionDerived) {
      // The seats may be the buyer's own, from a request whose response was lost during an upgrade.
      const body = await this.seatLock.readUserResponse(command.userId, request);
      if (body !== null && this.#userOf(body) === command.userId) return { body, isReplayed: true };
    }
    if (result.type === 'not-loaded') void this.catalogue.refresh();
    if (result.type === 'basket-gone' && !mayStart) throw new BookingProblem('PLACE_REQUIRED');
    if (!('attempt' in result)) throw seatLockProblem(result, command);
    const { type, attempt } = result;
    const order = toPlacedOrder(attempt, command, entry);
    const context = {
      command,
      order,
      attempt,
      resumed: type !== 'acquired',
      isJoined: type === 'joined',
      needsPlace: access !== 'open',
      stepTimer,
    };
    // Retries get the outcome of their order even after the end of the sale.
    const problem = type === 'acquired' ? (notOnSale ?? parkedSeatsProblem(seatIds, entry, command)) : null;
    if (problem !== null) {
      await this.#release(context);
      throw problem;
    }
    return type === 'sold' ? this.#rebuildResponse(context) : this.#sell(context);
  }

  /** Keys of users and of sessions look alike, so a user could otherwise have the name of another buyer's session. */
  #userOf(response: string): string | undefined {
    const { token } = JSON.parse(response) as AcceptedReservation;
    return verifyStatusToken(token, this.configuration.TOKEN_SECRET)?.userId;
  }

  async #sell(context: ReservationContext): Promise<ReserveResponse> {
    const { order, attempt, resumed, stepTimer } = context;
    const { orderId } = order;
    stepTimer.begin('payment');
    const payment = await this.#pay(context);
    stepTimer.pause();
    if (payment.type === 'declined') {
      // A provider returns the same result for the same payment, so a declined payment means that nothing was sold. A
      // joined attempt may have been paid with another card, so it stays pending.
      if (context.isJoined) return this.#keepPending(context, false);
      await this.#release(context);
      this.logger.info({ reservationId: orderId, reason: payment.reason }, 'payment declined');
      throw new BookingProblem('PAYMENT_DECLINED', undefined, { members: { reason: payment.reason } });
    }
    if (context.needsPlace) await this.#usePlace(context);
    const events = reservationCreatedEvents(order, {
      paymentReference: payment.reference,
      lockedUntil: attempt.lockedUntil,
      occurredAt: Date.now(),
    });
    stepTimer.begin('publish');
    const outcome = await this.publisher.publish(events);
    stepTimer.pause();
    // A used place is only valid for this order, so the order keeps its seats until a retry succeeds.
    if (outcome.type === 'not-written' && !context.needsPlace) return this.#fail(context, 'RESERVATION_NOT_WRITTEN');
    if (outcome.type !== 'written') return this.#keepPending(context, true);
    const records = outcome.records.map(({ partition, offset }, index) => ({
      seatId: order.seats[index]?.seatId ?? '',
      partition,
      offset,
    }));
    const accepted = this.#toAcceptedReservation(context, events);
    const body = JSON.stringify(context.command.isSessionDerived ? accepted : { ...accepted, records });
    await this.#complete(attempt, body);
    // Logged at debug level, because an info line per reservation would cost a sixth of its CPU time.
    const fields = { reservationId: orderId, resumed, records: outcome.records };
    this.logger[resumed ? 'info' : 'debug'](fields, 'reservation accepted');
    return { body, isReplayed: false };
  }

  /** Follows the payment, so that a declined card does not cost the buyer the place. */
  async #usePlace(context: ReservationContext): Promise<void> {
    const { command, order, attempt, resumed } = context;
    if (await this.waitingRoom.usePlace(command, order.orderId).catch(() => this.#keepPending(context, true))) return;
    if (!resumed) return this.#fail(context, 'PLACE_REQUIRED');
    await this.seatLock.withdraw(attempt);
    throw new BookingProblem('PLACE_REQUIRED');
  }

  /** Rebuilds the response of a published reservation after Redis has lost it. Nothing is paid or published again. */
  async #rebuildResponse(context: ReservationContext): Promise<ReserveResponse> {
    const { orderId, seats } = context.order;
    const written = seats.map(({ seatId }) => ({ seatId, reservationId: reservationIdOf(orderId, seatId) }));
    const body = JSON.stringify(this.#toAcceptedReservation(context, written));
    await this.#complete(context.attempt, body);
    this.logger.info({ reservationId: orderId }, 'rebuilt a lost response');
    return { body, isReplayed: true };
  }

  async #pay(context: ReservationContext): Promise<PaymentResult> {
    const { order, attempt, command } = context;
    const { orderId, userId, currency } = order;
    const amount = totalOf(order);
    // The attempt's token identifies the payment, so a request that resumes the attempt refers to the same payment.
    const request = { attemptId: attempt.token, orderId, userId, amount, currency, ...command.payment };
    return (await this.#authorize(request)) ?? this.#fail(context, 'PAYMENT_UNAVAILABLE');
  }

  /**
   * Throws unless the card can pay for the order. No seat is locked in the meantime, so a client that never pays cannot
   * block seats, and buyers at the same address can still buy.
   */
  async #checkCard({ userId, seats, payment }: ReserveCommand, orderId: string, entry: CatalogueEntry): Promise<void> {
    const amount = seats.reduce((total, seatId) => total + (entry.prices.get(seatId) ?? 0), 0);
    const request = { attemptId: randomUUID(), orderId, userId, amount, currency: entry.event.currency, ...payment };
    const result = await this.#authorize(request);
    if (result?.type === 'declined') {
      throw new BookingProblem('PAYMENT_DECLINED', undefined, { members: { reason: result.reason } });
    }
    await this.#voidPayment(request.attemptId, orderId);
    if (result === null) throw new BookingProblem('PAYMENT_UNAVAILABLE');
  }

  /** Returns null if the provider does not respond. */
  async #authorize(request: PaymentRequest): Promise<PaymentResult | null> {
    // Not AbortSignal.timeout: its timer would outlive the request, and thousands of them would accumulate.
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), this.configuration.PAYMENT_TIMEOUT_MS);
    try {
      return await traceCall(
        () => ({ name: 'authorize payment', attributes: { 'seatlog.order.id': request.orderId } }),
        () => this.payments.authorize(request, deadline.signal),
      );
    } catch (error) {
      const cause = errorMessage(error);
      this.logger.warn({ cause, reservationId: request.orderId }, 'payment provider unavailable');
      return null;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Handles failures that occur before this request has published anything. */
  async #fail(
    context: ReservationContext,
    code: 'PAYMENT_UNAVAILABLE' | 'PLACE_REQUIRED' | 'RESERVATION_NOT_WRITTEN',
  ): Promise<never> {
    if (context.resumed) return this.#keepPending(context, false);
    // Release failed: another request resumed this attempt and owns its payment, or Redis is down and a retry with the
    // same key will resume it.
    if (!(await this.#release(context))) throw new BookingProblem('RESERVATION_UNKNOWN');
    await this.#voidPayment(context.attempt.token, context.order.orderId);
    throw new BookingProblem(code);
  }

  /** `mayHaveWritten` refers to this request. An earlier one may have written the events in any case. */
  async #keepPending({ order, attempt }: ReservationContext, mayHaveWritten: boolean): Promise<never> {
    const reservationId = order.orderId;
    try {
      await (mayHaveWritten ? this.seatLock.markUnknown(attempt) : this.seatLock.withdraw(attempt));
    } catch (error) {
      // The lease expires on its own. After that, a retry with the same key can resume the attempt.
      const cause = errorMessage(error);
      this.logger.warn({ cause, reservationId }, 'cannot mark the outcome of the attempt as unknown');
    }
    this.logger.warn({ reservationId }, 'outcome unknown, seats stay locked');
    throw new BookingProblem('RESERVATION_UNKNOWN', undefined, { members: { reservationId } });
  }

  async #release(context: ReservationContext): Promise<boolean> {
    try {
      return await this.seatLock.release(context.attempt);
    } catch (error) {
      const fields = { cause: errorMessage(error), reservationId: context.order.orderId };
      this.logger.warn(fields, 'cannot release seats, their locks will expire');
      return false;
    }
  }

  async #voidPayment(attemptId: string, orderId: string): Promise<void> {
    try {
      await this.payments.void(attemptId);
    } catch (error) {
      this.logger.error({ error, reservationId: orderId }, 'cannot void payment');
    }
  }

  async #complete(attempt: Attempt, body: string): Promise<void> {
    try {
      await this.seatLock.complete(attempt, body);
    } catch (error) {
      // The reservation is written anyway. A retry publishes the same events, which are recognised as duplicates, and
      // gets the same response.
      const fields = { cause: errorMessage(error), reservationId: attempt.orderId };
      this.logger.warn(fields, 'cannot store response');
    }
  }

  /** `written` must be in the order of the order's seats. */
  #toAcceptedReservation(
    { order, attempt }: ReservationContext,
    written: readonly { readonly seatId: string; readonly reservationId: string }[],
  ): AcceptedReservation {
    const { orderId, currency, seats } = order;
    const token = signStatusToken(order, this.configuration.TOKEN_SECRET);
    return {
      reservationId: orderId,
      token,
      statusUrl: `/reservations/${token}`,
      seats: written.map(({ seatId, reservationId }, index) => ({
        seatId,
        reservationId,
        price: { amount: seats[index]?.amount ?? 0, currency },
      })),
      total: { amount: totalOf(order), currency },
      lockedUntil: new Date(attempt.lockedUntil).toISOString(),
    };
  }
}

function validateSeats(command: ReserveCommand, entry: CatalogueEntry): readonly string[] {
  const seatIds = normalizeSeatIds(command.seats);
  if (seatIds === null) throw new BookingProblem('VALIDATION', 'seats: each seat may appear only once');
  assertKnown(seatIds, entry);
  return seatIds;
}

function parkedSeatsProblem(
  seatIds: readonly string[],
  { parkedSeats }: CatalogueEntry,
  command: ReserveCommand,
): BookingProblem | null {
  const parked = seatIds.filter((seatId) => parkedSeats.has(seatId));
  const taken = parked.map((seatId): TakenSeat => ({ seatId, state: 'HELD', heldByYou: false }));
  return taken.length === 0 ? null : takenProblem(taken, command);
}

function takenProblem(taken: readonly TakenSeat[], { isSessionDerived }: ReserveCommand): BookingProblem {
  const seatIds = taken.map(({ seatId }) => seatId);
  const members = { seats: isSessionDerived ? taken : seatIds };
  return new BookingProblem('SEAT_TAKEN', `Seats already taken: ${seatIds.join(', ')}`, { members });
}

function toPlacedOrder(attempt: Attempt, command: ReserveCommand, entry: CatalogueEntry): PlacedOrder {
  const { eventId, userId } = command;
  const seats = attempt.seats.map(({ seatId, epoch }) => ({
    seatId,
    epoch,
    amount: entry.prices.get(seatId) ?? 0,
  }));
  return { orderId: attempt.orderId, eventId, userId, currency: entry.event.currency, seats };
}

function totalOf(order: PlacedOrder): number {
  return order.seats.reduce((total, seat) => total + seat.amount, 0);
}

type GrantedType = 'acquired' | 'resumed' | 'joined' | 'sold' | 'completed';
type RejectedAcquireResult = Exclude<AcquireResult, { readonly type: GrantedType }>;

function seatLockProblem(result: RejectedAcquireResult, command: ReserveCommand): BookingProblem {
  switch (result.type) {
    case 'in-flight': {
      const retryAfterSeconds = Math.max(1, Math.ceil(result.retryAfterMs / 1000));
      return new BookingProblem('IDEMPOTENCY_IN_FLIGHT', undefined, { retryAfterSeconds });
    }
    case 'mismatch':
      return new BookingProblem('IDEMPOTENCY_MISMATCH');
    case 'not-loaded':
      return new BookingProblem('SEAT_MAP_WARMING');
    case 'over-limit':
      return holdLimitProblem(result);
    case 'basket-gone':
      return new BookingProblem('BASKET_GONE');
    case 'taken':
      return takenProblem(result.seats, command);
  }
}
