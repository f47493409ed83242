import { Body, Controller, Get, Header, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { BookingProblem, eventIdSchema, signStatusToken, type TokenSecrets } from '@seatlog/booking';
import { TicketRepository } from '@seatlog/booking-database';
import { type IssueRequest, issueRequestSchema } from '@seatlog/contracts';
import { CONFIGURATION } from '@seatlog/service/nest';
import { z } from 'zod';
import { unavailable } from '../tickets/ticket-view.ts';
import { BoxOfficeService } from './box-office.service.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { InLane } from '../http/lanes.ts';

/** What the console asks of this service, because the console can neither write orders to the log nor sign their links. */
@ApiExcludeController()
@Controller()
@UseGuards(OperatorGuard)
export class BoxOfficeController {
  constructor(
    private readonly boxOffice: BoxOfficeService,
    private readonly tickets: TicketRepository,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {}

  /** Responds with an `AcceptedReservation`. */
  @Post('events/:id/issued-orders')
  @InLane('paying')
  @HttpCode(202)
  @Header('content-type', 'application/json; charset=utf-8')
  async issue(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: issueRequestSchema }) request: IssueRequest,
  ): Promise<string> {
    return (await this.boxOffice.issue(eventId, request)).body;
  }

  @Get('orders/:id/token')
  @InLane('paying')
  @Header('cache-control', 'no-store')
  async token(@Param('id', { schema: z.uuid() }) orderId: string): Promise<{ orderId: string; token: string }> {
    const [order] = await this.tickets.readOrders([orderId]).catch(unavailable);
    if (order === undefined) throw new BookingProblem('NOT_FOUND', 'There is no order with this id');
    return { orderId, token: signStatusToken(order, this.configuration.TOKEN_SECRET) };
  }
}
