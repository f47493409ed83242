import { Body, Controller, Get, Header, HttpCode, Param, Post, Query, UseGuards } from '@nestjs/common';
import { eventIdSchema, MAX_SEATS_PER_ORDER } from '@seatlog/booking';
import { CatalogueRepository } from '@seatlog/booking-database';
import {
  type IssueRequest,
  issueRequestSchema,
  type OfferedSeat,
  type OrderLink,
  type SeatOffer,
} from '@seatlog/contracts';
import { SeatLock } from '@seatlog/seat-lock';
import { describeTicketPlace, listPriceOf, performanceWithZone } from '@seatlog/seating-plans';
import { z } from 'zod';
import { OperatorGuard } from '../http/operator.guard.ts';
import { requireEvent } from '../http/require-event.ts';
import { BookingApi } from './booking-api.service.ts';
import { type HallPart, partsOf } from './hall-parts.ts';

const partSchema = z.coerce.number().int().min(0).default(0);
const STATES = { FREE: 'free', HELD: 'held', SOLD: 'sold' } as const;

/** Tickets for guests, and those that the box office sells (E21). */
@Controller('api')
@UseGuards(OperatorGuard)
export class BoxOfficeController {
  /** The hall that was read last, because the page polls its seats. */
  #hall: { readonly eventId: string; readonly revision: number; readonly parts: readonly HallPart[] } | null = null;

  constructor(
    private readonly api: BookingApi,
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
  ) {}

  @Get('sale/:eventId/seats')
  @Header('cache-control', 'no-store')
  async seats(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Query('part', { schema: partSchema }) part: number,
  ): Promise<SeatOffer> {
    const event = await requireEvent(this.catalogue, eventId);
    const { name: eventName, currency, revision } = event;
    if (this.#hall?.eventId !== eventId || this.#hall.revision !== revision) {
      this.#hall = { eventId, revision, parts: partsOf(await this.catalogue.readSeats(eventId)) };
    }
    const { parts } = this.#hall;
    const listed = parts[part]?.seats ?? [];
    const locks = await this.seatLock.readSeats(listed.map(({ seatId }) => seatId));
    const seats = listed.map((seat, index): OfferedSeat => {
      const { seatId, rowLabel: row, seatLabel: label, blocked, flags } = seat;
      const state = STATES[locks[index]?.state ?? 'FREE'];
      return {
        seatId,
        place: describeTicketPlace(seat),
        row,
        label,
        price: listPriceOf(seat),
        ...(flags.length > 0 && { flags }),
        state: blocked && state === 'free' ? 'blocked' : state,
      };
    });
    return {
      eventName,
      performance: performanceWithZone(event),
      currency,
      maxSeats: MAX_SEATS_PER_ORDER,
      parts: parts.map(({ name }) => name),
      seats,
    };
  }

  @Post('sale/:eventId/orders')
  @HttpCode(202)
  issue(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: issueRequestSchema }) request: IssueRequest,
  ): Promise<OrderLink> {
    return this.api.issue(eventId, request);
  }

  @Get('orders/:id/link')
  @Header('cache-control', 'no-store')
  link(@Param('id', { schema: z.uuid() }) orderId: string): Promise<OrderLink> {
    return this.api.linkOf(orderId);
  }
}
