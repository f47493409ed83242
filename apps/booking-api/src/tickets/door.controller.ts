import {
  Body,
  Controller,
  Get,
  HttpCode,
  Inject,
  Param,
  Post,
  Query,
  type StreamableFile,
  UseGuards,
} from '@nestjs/common';
import { ApiBearerAuth, ApiExcludeEndpoint, ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import {
  acceptedSecrets,
  type TokenSecrets,
  BookingProblem,
  eventIdSchema,
  orderNumberOf,
  verifyTicketCode,
} from '@seatlog/booking';
import { TicketRepository } from '@seatlog/booking-database';
import { isSimulatedPayment } from '@seatlog/payments';
import { formatVenueTime } from '@seatlog/seating-plans';
import { type DecimalMark, decimalMarkSchema } from '@seatlog/service/csv';
import { CONFIGURATION } from '@seatlog/service/nest';
import {
  type DoorCounts,
  type DoorEvent,
  type DoorListOrder,
  doorListOrderSchema,
  type DoorOrder,
  type Found,
  type ScanRequest,
  scanRequestSchema,
  type ScanResult,
  scanResultSchema,
  type UndoRequest,
  undoRequestSchema,
} from '@seatlog/contracts';
import { z } from 'zod';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { ApiProblems } from '../http/api-problems.ts';
import { doorList } from './door-list.ts';
import { DoorGuard } from './door.guard.ts';
import { describeEvent, toTicket, unavailable } from './ticket-view.ts';
import { InLane } from '../http/lanes.ts';

const MAX_FOUND_ORDERS = 20;
const searchSchema = z.string().trim().min(1).max(200);
const UNKNOWN: ScanResult = { result: 'UNKNOWN_CODE', ticket: null };

/** Everything that the door secret allows. No response contains an address, an order id or a token. */
@ApiTags('tickets')
@Controller('door/events')
@UseGuards(DoorGuard)
export class DoorController {
  constructor(
    private readonly tickets: TicketRepository,
    private readonly catalogue: CatalogueService,
    private readonly recovery: RecoveryService,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {}

  @Post(':id/scans')
  @InLane('express')
  @HttpCode(200)
  @ApiBearerAuth()
  @ApiOperation({
    summary: 'Admit a ticket',
    description: 'Needs the door secret. A retry with the same `scanId` and `gate` is admitted again.',
  })
  @ApiResponse({ status: 200, description: 'Admitted, or why not', standardSchema: scanResultSchema })
  @ApiProblems('VALIDATION', 'SECRET_REQUIRED', 'STATUS_UNAVAILABLE')
  async scan(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: scanRequestSchema }) { code, scanId, gate }: ScanRequest,
  ): Promise<ScanResult> {
    const reservationId = verifyTicketCode(code, acceptedSecrets(this.configuration));
    if (reservationId === null) return UNKNOWN;
    await this.#assertCurrent();
    const admission = await this.tickets.admit({ eventId, reservationId, scanId, gate }).catch(unavailable);
    if (admission === null) return UNKNOWN;
    const [order] = await this.tickets.readOrders([admission.orderId]).catch(unavailable);
    const ticket = order?.tickets.find((each) => each.reservationId === reservationId);
    if (order === undefined || ticket === undefined) return UNKNOWN;
    const simulated = isSimulatedPayment(order.paymentReference);
    const admitted = { admittedAt: ticket.admittedAt?.toISOString() ?? null, gate: ticket.gate };
    return {
      result: admission.result,
      ticket: { ...describeEvent(order), place: ticket.place, name: order.name, simulated, ...admitted },
    };
  }

  /** `undone` is false if the ticket does not have this admission, for example in a retry. */
  @Post(':id/undone-admissions')
  @InLane('express')
  @HttpCode(200)
  @ApiExcludeEndpoint()
  async undo(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: undoRequestSchema }) { code, admittedAt, gate }: UndoRequest,
  ): Promise<{ readonly undone: boolean }> {
    const reservationId = verifyTicketCode(code, acceptedSecrets(this.configuration));
    if (reservationId === null) throw new BookingProblem('NOT_FOUND', 'This shop has not issued this code');
    await this.#assertCurrent();
    const undoing = { eventId, reservationId, admittedAt: new Date(admittedAt), gate };
    return { undone: await this.tickets.undoAdmission(undoing).catch(unavailable) };
  }

  @Get()
  @InLane('express')
  @ApiExcludeEndpoint()
  events(): readonly DoorEvent[] {
    return this.catalogue.events
      .map(({ event }) => event)
      .toSorted((a, b) => a.startsAt.getTime() - b.startsAt.getTime())
      .map(({ eventId, name, startsAt, timeZone, cancelledAt }) => ({
        eventId,
        name,
        when: formatVenueTime(startsAt, timeZone),
        startsAt: startsAt.toISOString(),
        timeZone,
        isCancelled: Boolean(cancelledAt),
      }));
  }

  @Get(':id')
  @InLane('express')
  @ApiExcludeEndpoint()
  counts(@Param('id', { schema: eventIdSchema }) eventId: string): Promise<DoorCounts> {
    return this.tickets.countAdmissions(eventId).catch(unavailable);
  }

  @Get(':id/orders')
  @InLane('express')
  @ApiExcludeEndpoint()
  async search(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Query('search', { schema: searchSchema }) text: string,
  ): Promise<Found<DoorOrder>> {
    await this.#assertCurrent();
    const { orders, hasMore } = await this.tickets
      .search({ text, eventId, isAtDoor: true, limit: MAX_FOUND_ORDERS })
      .catch(unavailable);
    return {
      orders: orders.map(({ orderId, name, tickets, paymentReference }) => ({
        number: orderNumberOf(orderId),
        name,
        simulated: isSimulatedPayment(paymentReference),
        tickets: tickets.map((ticket) => toTicket(ticket, this.configuration.TOKEN_SECRET)),
      })),
      hasMore,
    };
  }

  @Get(':id/list.csv')
  @InLane('express')
  @ApiExcludeEndpoint()
  async list(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Query('sort', { schema: doorListOrderSchema }) sort: DoorListOrder,
    @Query('decimal', { schema: decimalMarkSchema }) decimal: DecimalMark,
  ): Promise<StreamableFile> {
    await this.#assertCurrent();
    const orders = await this.tickets.confirmedOrders(eventId, sort).catch(unavailable);
    return doorList(orders, { secret: this.configuration.TOKEN_SECRET, sort, decimal });
  }

  /** A database that is behind the log would admit refunded tickets, and not know others (T15). */
  async #assertCurrent(): Promise<void> {
    if ((await this.recovery.check()) !== 'behind') return;
    throw new BookingProblem('STATUS_UNAVAILABLE', this.recovery.closure?.message);
  }
}
