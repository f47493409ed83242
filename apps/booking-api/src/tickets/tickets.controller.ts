import { Controller, Get, Header, Inject, Param } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import {
  acceptedSecrets,
  BookingProblem,
  type PlacedOrder,
  type TokenSecrets,
  verifyStatusToken,
} from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type OrderTickets, orderTicketsSchema, type OrderTimeline, orderTimelineSchema } from '@seatlog/contracts';
import { ApiProblems } from '../http/api-problems.ts';
import { InLane } from '../http/lanes.ts';
import { TicketService } from './ticket.service.ts';

@ApiTags('tickets')
@Controller()
export class TicketsController {
  constructor(
    private readonly tickets: TicketService,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {}

  @Get('reservations/:token/tickets')
  @InLane('paying')
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'Get the ticket of each seat',
    description: 'Ask once the status of the order is not PENDING.',
  })
  @ApiResponse({ status: 200, description: 'The tickets', standardSchema: orderTicketsSchema })
  @ApiProblems('NOT_FOUND', 'REQUEST_TOO_LONG', 'STATUS_UNAVAILABLE', 'OVERLOADED', 'NEWER_VERSION')
  async read(@Param('token') token: string): Promise<OrderTickets> {
    return this.tickets.ofOrder(this.#orderOf(token));
  }

  @Get('reservations/:token/timeline')
  @InLane('paying')
  @Header('cache-control', 'no-store')
  @ApiOperation({ summary: 'Get the times of all steps of an order' })
  @ApiResponse({ status: 200, description: 'The timeline', standardSchema: orderTimelineSchema })
  @ApiProblems('NOT_FOUND', 'REQUEST_TOO_LONG', 'STATUS_UNAVAILABLE', 'OVERLOADED', 'NEWER_VERSION')
  async timeline(@Param('token') token: string): Promise<OrderTimeline> {
    return this.tickets.timelineOf(this.#orderOf(token));
  }

  #orderOf(token: string): PlacedOrder {
    const placed = verifyStatusToken(token, acceptedSecrets(this.configuration));
    if (placed === null) throw new BookingProblem('NOT_FOUND', 'No reservation matches this token');
    return placed;
  }
}
