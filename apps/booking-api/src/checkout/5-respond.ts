import { Inject, Injectable } from '@nestjs/common';
import {
  type Acceptance,
  decodeAcceptance,
  encodeAcceptance,
  reservationIdOf,
  signStatusToken,
} from '@seatlog/booking';
import type { AcceptedReservation } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';
import { CheckoutStore, SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Payment } from './3-pay.ts';
import { ChallengeStore, isOpen } from './challenge-store.ts';
import { type CheckoutResponse, type EarlierOrder, type LockedOrder, totalOf } from './order.ts';
import type { CheckoutSettings } from './ports.ts';
import type { WrittenRecord } from './reservation-publisher.ts';

/** Step 5: builds the response, and stores it under the idempotency key for retries. */
@Injectable()
export class RespondStep {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly checkouts: CheckoutStore,
    private readonly challenges: ChallengeStore,
    @Inject(CONFIGURATION) private readonly configuration: Pick<CheckoutSettings, 'TOKEN_SECRET'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async respond(order: LockedOrder, payment: Payment, written: readonly WrittenRecord[]): Promise<CheckoutResponse> {
    const body = await order.request.command.timer.measure('store', this.#store(order, written, payment));
    const resumed = order.type !== 'acquired';
    // Logged at debug level, because an info line per order would cost a sixth of its CPU time.
    this.logger[resumed ? 'info' : 'debug'](
      { orderId: order.orderId, resumed, records: written },
      'reservation accepted',
    );
    return { body, isReplayed: false };
  }

  /** Nothing is paid or published again. */
  async replay(earlier: EarlierOrder): Promise<CheckoutResponse> {
    if ('response' in earlier) {
      return { body: JSON.stringify(toResponse(decodeAcceptance(earlier.response))), isReplayed: true };
    }
    const body = await this.#store(earlier.sold);
    this.logger.info({ orderId: earlier.sold.orderId }, 'rebuilt a lost response');
    return { body, isReplayed: true };
  }

  async #store(order: LockedOrder, records?: readonly WrittenRecord[], payment?: Payment): Promise<string> {
    const { attempt, challenge, orderId } = order;
    const { sessionId, isSessionDerived } = order.request.command;
    const token = signStatusToken(order, this.configuration.TOKEN_SECRET);
    const acceptance = { order, token, lockedUntil: attempt.lockedUntil, records };
    const body = JSON.stringify(toResponse(acceptance));
    try {
      // The session lists the order at once (P16). Without this, it does so when the database has the order.
      const listed = isSessionDerived || this.checkouts.addRecent(sessionId, 'orders', token);
      await Promise.all([this.seatLock.complete(attempt, encodeAcceptance(acceptance), payment?.reference), listed]);
      if (isOpen(challenge)) await this.challenges.end(challenge, { body });
    } catch (error) {
      // The order is in the log anyway. A retry publishes the same events, which are recognised as duplicates.
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot store response');
    }
    return body;
  }
}

function toResponse({ order, token, lockedUntil, records }: Acceptance): AcceptedReservation {
  const { orderId, currency } = order;
  return {
    orderId,
    token,
    statusUrl: `/reservations/${token}`,
    seats: order.seats.map(({ seatId, amount }) => ({
      seatId,
      reservationId: reservationIdOf(orderId, seatId),
      price: { amount, currency },
    })),
    total: { amount: totalOf(order), currency },
    lockedUntil: new Date(lockedUntil).toISOString(),
    ...(records && {
      records: records.map(({ partition, offset }, at) => ({
        seatId: order.seats[at]?.seatId ?? '',
        partition,
        offset,
      })),
    }),
  };
}
