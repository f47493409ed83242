import { Controller, Delete, Get, Header, HttpCode, Param, Res } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import { ApiProblems } from '../http/api-problems.ts';
import { OrderService } from './order.service.ts';
import { cancellationSchema, statusSchema, type ReservationStatusView } from './reservation-schemas.ts';
import { StepTimer } from './step-timer.ts';

@ApiTags('reservations')
@Controller()
export class ReservationsController {
  constructor(private readonly orders: OrderService) {}

  @Get('reservations/:token')
  @Header('cache-control', 'no-store')
  @ApiOperation({ summary: 'Get the status of a reservation' })
  @ApiResponse({ status: 200, description: 'Status of the reservation', standardSchema: statusSchema })
  @ApiProblems('NOT_FOUND', 'REQUEST_TOO_LONG', 'STATUS_UNAVAILABLE', 'OVERLOADED', 'NEWER_VERSION')
  status(@Param('token') token: string): Promise<ReservationStatusView> {
    return this.orders.status(token);
  }

  @Delete('reservations/:token')
  @HttpCode(202)
  @ApiOperation({
    summary: 'Cancel a reservation',
    description: 'Cancels all seats of the reservation. Responds once the cancellation is in the log. Safe to retry.',
  })
  @ApiResponse({ status: 202, description: 'Accepted', standardSchema: cancellationSchema })
  @ApiProblems(
    'NOT_FOUND',
    'REQUEST_TOO_LONG',
    'NOT_REFUNDABLE',
    'CANCELLATION_UNKNOWN',
    'OVERLOADED',
    'NEWER_VERSION',
    'SHUTTING_DOWN',
  )
  async cancel(
    @Param('token') token: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<{ orderId: string; reservationId: string; statusUrl: string }> {
    const stepTimer = new StepTimer();
    const order = await this.orders.cancel(token, stepTimer);
    void reply.header('server-timing', stepTimer.toHeader());
    return { orderId: order.orderId, reservationId: order.orderId, statusUrl: `/reservations/${token}` };
  }
}
