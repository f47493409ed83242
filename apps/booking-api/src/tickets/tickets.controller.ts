import { Controller, Get, Header, Inject, Param } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import {
  acceptedSecrets,
  BookingProblem,
  describeDetails,
  type TokenSecrets,
  verifyStatusToken,
} from '@seatlog/booking';
import { TicketRepository } from '@seatlog/booking-database';
import { isSimulatedPayment } from '@seatlog/payments';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type OrderTickets, orderTicketsSchema } from '@seatlog/contracts';
import { ApiProblems } from '../http/api-problems.ts';
import { describeEvent, toTicket, unavailable } from './ticket-view.ts';
import { InLane } from '../http/lanes.ts';
import { Gates } from '../overload/gates.ts';
import { OrderReads } from '../overload/order-reads.ts';

@ApiTags('tickets')
@Controller()
export class TicketsController {
  readonly #reads: OrderReads<Awaited<ReturnType<TicketRepository['readOrders']>>[number]>;

  constructor(
    tickets: TicketRepository,
    gates: Gates,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {
    this.#reads = new OrderReads(gates, (orderIds) => tickets.readOrders(orderIds));
  }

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
    const { TOKEN_SECRET } = this.configuration;
    const placed = verifyStatusToken(token, acceptedSecrets(this.configuration));
    if (placed === null) throw new BookingProblem('NOT_FOUND', 'No reservation matches this token');
    const order = await this.#reads.read(placed.orderId).catch(unavailable);
    if (order === null) throw new BookingProblem('STATUS_UNAVAILABLE', 'The order is not recorded yet');
    const details = describeDetails(order);
    return {
      ...describeEvent(order),
      where: order.venue,
      name: order.name,
      ...(details.length > 0 && { details }),
      simulated: isSimulatedPayment(order.paymentReference),
      tickets: order.tickets.map((ticket) => toTicket(ticket, TOKEN_SECRET)),
    };
  }
}
