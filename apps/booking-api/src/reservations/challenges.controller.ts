import { applyDecorators, Controller, Delete, Header, HttpCode, Param, Post } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { eventIdSchema } from '@seatlog/booking';
import { acceptedReservationSchema } from '@seatlog/contracts';
import { z } from 'zod';
import { ChallengeService } from '../checkout/challenge.service.ts';
import { ApiProblems } from '../http/api-problems.ts';
import { ApiBuyerSession, BuyerSession } from '../session/buyer-session.ts';
import { InLane } from '../http/lanes.ts';

const OrderOutcome = (): MethodDecorator =>
  applyDecorators(
    HttpCode(202),
    Header('content-type', 'application/json; charset=utf-8'),
    ApiResponse({ status: 202, description: 'The order is accepted', standardSchema: acceptedReservationSchema }),
    ApiBuyerSession(),
    ApiProblems(
      'VALIDATION',
      'PAYMENT_ACTION_REQUIRED',
      'PAYMENT_DECLINED',
      'PLACE_REQUIRED',
      'SALE_NOT_STARTED',
      'SALE_ENDED',
      'NOT_FOUND',
      'IDEMPOTENCY_IN_FLIGHT',
      'OVERLOADED',
      'SEAT_LOCK_UNAVAILABLE',
      'RESERVATION_UNKNOWN',
      'SHUTTING_DOWN',
    ),
  );

@ApiTags('reservations')
@Controller('events/:id/challenges/:orderId')
export class ChallengesController {
  constructor(private readonly challenges: ChallengeService) {}

  @Post()
  @InLane('paying')
  @ApiOperation({
    summary: 'Get the outcome of an order that waits for the bank or for 3-D Secure',
    description:
      'Asks the provider, and completes the order if the buyer has authenticated. Safe to retry. The order also ' +
      'completes without this request. Its outcome is kept for a day.',
  })
  @OrderOutcome()
  complete(
    @BuyerSession() sessionId: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Param('orderId', { schema: z.uuid() }) orderId: string,
  ): Promise<string> {
    return this.challenges.resume(sessionId, eventId, orderId, 'complete');
  }

  @Delete()
  @InLane('paying')
  @ApiOperation({
    summary: 'Give up 3-D Secure, for example to use another card',
    description:
      'Cancels the payment, releases the seats and responds with `PAYMENT_DECLINED`. If the buyer has already ' +
      'authenticated, the order is accepted instead. An order that only waits for the bank cannot be given up.',
  })
  @OrderOutcome()
  abandon(
    @BuyerSession() sessionId: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Param('orderId', { schema: z.uuid() }) orderId: string,
  ): Promise<string> {
    return this.challenges.resume(sessionId, eventId, orderId, 'abandon');
  }
}
