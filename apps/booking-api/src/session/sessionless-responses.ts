import { Inject, Injectable } from '@nestjs/common';
import { acceptedSecrets, decodeAcceptance, type TokenSecrets, verifyStatusToken } from '@seatlog/booking';
import type { AcceptedReservation } from '@seatlog/contracts';
import { type AcquireRequest, SeatLock } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { OrderCommand } from '../checkout/order.ts';
import type { FormerResponses } from '../checkout/ports.ts';
import { SessionService } from './session.service.ts';

/**
 * Responses to an order without a session that are stored under another name: the user in release 0.1.0, or the session
 * id that a former secret has derived. Seats that look taken may be the buyer's own, from a request whose response was lost
 * during an upgrade or a rotation.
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
      const response = await this.seatLock.readUserResponse(sessionId, request);
      if (response !== null) return response;
    }
    const response = await this.seatLock.readUserResponse(userId, request);
    if (response === null) return null;
    // Keys of users and of sessions look alike, so a user could otherwise have the name of another buyer's session.
    const { token } = decodeAcceptance(response) ?? (JSON.parse(response) as AcceptedReservation);
    const owner = verifyStatusToken(token, acceptedSecrets(this.configuration))?.userId;
    return owner === userId ? response : null;
  }
}
