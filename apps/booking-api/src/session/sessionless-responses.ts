import { Inject, Injectable } from '@nestjs/common';
import type { TokenSecrets } from '@seatlog/booking';
import { type AcquireRequest, SeatLock } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { OrderCommand } from '../checkout/order.ts';
import type { FormerResponses } from '../checkout/ports.ts';
import { SessionService } from './session.service.ts';

/**
 * Responses to an order without a session that are stored under the session id that a former secret has derived. Seats that
 * look taken may be the buyer's own, from a request whose response was lost during a rotation.
 */
@Injectable()
export class SessionlessResponses implements FormerResponses {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly sessions: SessionService,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {}

  async find(command: OrderCommand, request: AcquireRequest): Promise<string | null> {
    const { userId, isSessionDerived, idempotencyKey, payment } = command;
    if (!isSessionDerived) return null;
    for (const secret of this.configuration.FORMER_TOKEN_SECRETS ?? []) {
      const sessionId = this.sessions.derive({ userId, idempotencyKey, cardToken: payment?.cardToken ?? '' }, secret);
      const response = await this.seatLock.readResponse({ ...request, sessionId });
      if (response !== null) return response;
    }
    return null;
  }
}
