import { Body, Controller, Delete, Get, Header, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { PlacedOrder } from '@seatlog/booking';
import {
  cancellationSchema,
  type ReturnRequest,
  returnRequestSchema,
  reservationStatusSchema,
  type ReservationStatus,
  statusQuerySchema,
} from '@seatlog/contracts';
import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import { ApiProblems } from '../http/api-problems.ts';
import { OrderService } from './order.service.ts';
import { StepTimer } from '../checkout/step-timer.ts';
import { InLane } from '../http/lanes.ts';

const CANCELLATION_PROBLEMS = [
  'NOT_FOUND',
  'REQUEST_TOO_LONG',
  'NOT_REFUNDABLE',
  'ALREADY_ADMITTED',
  'STATUS_UNAVAILABLE',
  'CANCELLATION_UNKNOWN',
  'OVERLOADED',
  'NEWER_VERSION',
  'SHUTTING_DOWN',
] as const;

@ApiTags('reservations')
@Controller()
export class ReservationsController {
  constructor(private readonly orders: OrderService) {}

  @Get('reservations/:token')
  @InLane('paying')
  @Header('cache-control', 'no-store')
  @ApiOperation({ summary: 'Get the status of a reservation' })
  @ApiResponse({ status: 200, description: 'Status of the reservation', standardSchema: reservationStatusSchema })
  @ApiProblems('VALIDATION', 'NOT_FOUND', 'REQUEST_TOO_LONG', 'STATUS_UNAVAILABLE', 'OVERLOADED', 'NEWER_VERSION')
  status(
    @Param('token') token: string,
    @Query({ schema: statusQuerySchema }) query: z.infer<typeof statusQuerySchema>,
  ): Promise<ReservationStatus> {
    return query.with === 'tickets' ? this.orders.statusWithTickets(token) : this.orders.status(token);
  }

  @Delete('reservations/:token')
  @InLane('paying')
  @HttpCode(202)
  @ApiOperation({
    summary: 'Cancel a reservation',
    description: 'Cancels all seats of the reservation. Responds once the cancellation is in the log. Safe to retry.',
  })
  @ApiResponse({ status: 202, description: 'Accepted', standardSchema: cancellationSchema })
  @ApiProblems(...CANCELLATION_PROBLEMS)
  async cancel(
    @Param('token') token: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<AcceptedCancellation> {
    const stepTimer = new StepTimer();
    return accepted(await this.orders.cancel(token, stepTimer), token, reply, stepTimer);
  }

  @Post('reservations/:token/returns')
  @InLane('paying')
  @HttpCode(202)
  @ApiOperation({
    summary: 'Return single seats of a confirmed order',
    description:
      'Their price is refunded, and the other seats stay valid. Responds once the return is in the log. Safe to retry.',
  })
  @ApiResponse({ status: 202, description: 'Accepted', standardSchema: cancellationSchema })
  @ApiProblems('VALIDATION', 'NOT_CONFIRMED', ...CANCELLATION_PROBLEMS)
  async returnSeats(
    @Param('token') token: string,
    @Body({ schema: returnRequestSchema }) { seats }: ReturnRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<AcceptedCancellation> {
    const stepTimer = new StepTimer();
    return accepted(await this.orders.returnSeats(token, seats, stepTimer), token, reply, stepTimer);
  }
}

type AcceptedCancellation = z.infer<typeof cancellationSchema>;

function accepted(
  { orderId }: PlacedOrder,
  token: string,
  reply: FastifyReply,
  stepTimer: StepTimer,
): AcceptedCancellation {
  void reply.header('server-timing', stepTimer.toHeader());
  return { orderId, statusUrl: `/reservations/${token}` };
}
