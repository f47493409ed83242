import { Controller, Get, Header, Inject, Param } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import {
  acceptedSecrets,
  BookingProblem,
  describeDetails,
  type TokenSecrets,
  verifyStatusToken,
} from '@seatlog/booking';
import { SharedBatches, TicketRepository } from '@seatlog/booking-database';
import { isSimulatedPayment } from '@seatlog/payments';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type OrderTickets, orderTicketsSchema } from '@seatlog/contracts';
import { ApiProblems } from '../http/api-problems.ts';
import { describeEvent, toTicket, unavailable } from './ticket-view.ts';
import { InLane } from '../http/lanes.ts';

const ORDERS_PER_READ = 200;

@ApiTags('tickets')
@Controller()
export class TicketsController {
  /** Reading an order takes five statements, and reading a hundred takes no more. */
  readonly #reads = new SharedBatches(ORDERS_PER_READ, async (orderIds: readonly string[]) => {
    const orders = await this.tickets.readOrders(orderIds);
    return orderIds.map((id) => orders.find(({ orderId }) => orderId === id));
  });

  constructor(
    private readonly tickets: TicketRepository,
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
    const { TOKEN_SECRET } = this.configuration;
    const placed = verifyStatusToken(token, acceptedSecrets(this.configuration));
    if (placed === null) throw new BookingProblem('NOT_FOUND', 'No reservation matches this token');
    const order = await this.#reads.run(placed.orderId).catch(unavailable);
    if (order === undefined) throw new BookingProblem('STATUS_UNAVAILABLE', 'The order is not recorded yet');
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
