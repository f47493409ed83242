import { randomUUID } from 'node:crypto';
import { Body, Controller, Header, Headers, HttpCode, Param, Post, Req, Res } from '@nestjs/common';
import { ApiHeader, ApiOperation, ApiResponse, ApiSecurity, ApiTags } from '@nestjs/swagger';
import { BookingProblem, eventIdSchema } from '@seatlog/booking';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import {
  acceptedReservationSchema,
  idempotencyKeySchema,
  reservationRequestSchema,
  type ReservationRequest,
} from '@seatlog/contracts';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { CheckoutService } from '../checkout/checkout.service.ts';
import { StepTimer } from '../checkout/step-timer.ts';
import { ApiProblems } from '../http/api-problems.ts';
import { ClientAddress } from '../http/client-address.ts';
import { timeAtGate } from '../overload/shed-load.ts';
import { ApiBuyerSession } from '../session/buyer-session.ts';
import { SessionService } from '../session/session.service.ts';
import { InLane } from '../http/lanes.ts';

/** Lets a load test tell the processes behind one address apart and find their CPU time, without naming a host. */
const INSTANCE = `${process.pid}-${randomUUID().slice(0, 8)}`;
const ORIGIN = /^https?:\/\/(?:[\w.-]{1,253}|\[[\da-f:]{2,45}\])(?::\d{1,5})?$/i;

@ApiTags('reservations')
@Controller()
export class CheckoutController {
  constructor(
    private readonly checkout: CheckoutService,
    private readonly sessions: SessionService,
    private readonly metrics: CheckoutMetrics,
    private readonly giveWay: GiveWayPolicy,
  ) {}

  @Post('events/:id/reservations')
  @InLane('paying')
  @HttpCode(202)
  @Header('content-type', 'application/json; charset=utf-8')
  @ApiOperation({
    operationId: 'ReservationsController_reserve',
    summary: 'Reserve seats, all or none',
    description:
      'Responds once the seats are locked, the payment is approved and the reservation is in the log. ' +
      'Poll the status for the final outcome. A retry with the same idempotency key never reserves twice. ' +
      'The header Server-Timing contains the duration of each step. ' +
      'An order needs no session, unless it has a basket or the operator has set REQUIRE_SESSION. Without one, anyone ' +
      'who knows its user, idempotency key and card token can retry the order and get its token.',
  })
  @ApiHeader({
    name: 'Idempotency-Key',
    required: true,
    description:
      'Unique key of the order, chosen by the client. Send the same key with every retry. Keys are scoped to the session, or without one to the user and the card token.',
  })
  @ApiResponse({
    status: 202,
    description: 'Accepted',
    standardSchema: acceptedReservationSchema,
    headers: {
      'Idempotency-Replayed': {
        description: '`true` if this is the response to an earlier request',
        schema: { type: 'string' },
      },
      'Server-Timing': { description: 'Duration of each step in milliseconds', schema: { type: 'string' } },
    },
  })
  @ApiBuyerSession()
  @ApiSecurity({})
  @ApiProblems(
    'VALIDATION',
    'BODY_TOO_LARGE',
    'UNSUPPORTED_MEDIA_TYPE',
    'PAYMENT_DECLINED',
    'PAYMENT_ACTION_REQUIRED',
    'PLACE_REQUIRED',
    'NOT_FOUND',
    'REQUEST_TIMEOUT',
    'SEAT_TAKEN',
    'TOTAL_CHANGED',
    'SALE_NOT_STARTED',
    'SALE_ENDED',
    'BASKET_GONE',
    'PURCHASE_LIMIT_REACHED',
    'HOLD_LIMIT_REACHED',
    'IDEMPOTENCY_IN_FLIGHT',
    'IDEMPOTENCY_MISMATCH',
    'OVERLOADED',
    'SEAT_MAP_WARMING',
    'SEAT_LOCK_UNAVAILABLE',
    'PAYMENT_UNAVAILABLE',
    'PAYMENT_RATE_LIMITED',
    'RESERVATION_NOT_WRITTEN',
    'RESERVATION_UNKNOWN',
    'WAITING_ROOM_UNAVAILABLE',
    'SHUTTING_DOWN',
  )
  async reserve(
    @Req() { headers, raw }: FastifyRequest,
    @ClientAddress() address: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Headers('idempotency-key') header: string | undefined,
    @Body({ schema: reservationRequestSchema }) body: ReservationRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    const { userId, basketToken, payment } = body;
    // Baskets belong to sessions.
    const sentId = basketToken === undefined ? this.sessions.requireIfSent(headers) : this.sessions.require(headers);
    const idempotencyKey = parseIdempotencyKey(header);
    const sessionId = sentId ?? this.sessions.derive({ userId, idempotencyKey, cardToken: payment?.cardToken ?? '' });
    // The ticket page of this order will ask whether its capture gives way.
    this.giveWay.measure();
    const gateMs = timeAtGate(raw);
    const timer = new StepTimer();
    const command = {
      sessionId,
      isSessionDerived: sentId === null,
      address,
      eventId,
      idempotencyKey,
      origin: originOf(headers),
      timer,
      ...body,
    };
    const response = await this.metrics.observe(timer, this.checkout.placeOrder(command), gateMs);
    void reply.header('server-timing', `${timer.toHeader()}, gate;dur=${gateMs.toFixed(1)}, api;desc="${INSTANCE}"`);
    if (response.isReplayed) void reply.header('idempotency-replayed', 'true');
    return response.body;
  }
}

/** Browsers send the origin of their page, which is right behind any proxy. */
function originOf({ origin, host, 'x-forwarded-proto': protocol }: FastifyRequest['headers']): string {
  if (origin !== undefined && ORIGIN.test(origin)) return origin;
  const own = `${protocol === 'https' ? 'https' : 'http'}://${host}`;
  return ORIGIN.test(own) ? own : 'http://localhost';
}

function parseIdempotencyKey(header: string | undefined): string {
  const parsed = idempotencyKeySchema.safeParse(header);
  if (parsed.success) return parsed.data;
  const issues = [{ field: 'Idempotency-Key', message: 'required: 1 to 128 visible ASCII characters' }];
  throw new BookingProblem('VALIDATION', 'The Idempotency-Key header is missing or malformed', {
    members: { issues },
  });
}
