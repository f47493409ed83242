import {
  Body,
  ConflictException,
  Controller,
  Get,
  Header,
  HttpCode,
  Inject,
  NotFoundException,
  Param,
  Post,
  Query,
  UseGuards,
} from '@nestjs/common';
import { eventIdSchema } from '@seatlog/booking';
import { CancellationRepository, CatalogueRepository, PaymentRepository } from '@seatlog/booking-database';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { EventCancellation, StuckPayment } from '@seatlog/contracts';
import { z } from 'zod';
import { CurrentDatabaseGuard } from '../http/current-database.guard.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { requireEvent } from '../http/require-event.ts';

const orderIdSchema = z.uuid();
const retrySchema = z.object({ reference: z.string().regex(/^[\x21-\x7e]{1,128}$/) });
const noteSchema = retrySchema.extend({
  note: z
    .string()
    .trim()
    .min(1, 'is required')
    .max(200)
    .refine((note) => !/[\p{Cc}\p{Cs}]/u.test(note), 'contains control characters'),
});
const pageSchema = z.coerce.number().int().min(1).max(1_000_000).default(1);

/** What an operator does with money: cancel an event (P15), retry and repay failed refunds (P5), and close payments (P19). */
@Controller('api')
@UseGuards(OperatorGuard, CurrentDatabaseGuard)
export class MoneyController {
  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly cancellations: CancellationRepository,
    private readonly payments: PaymentRepository,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  @Get('sale/:eventId/cancellation')
  @Header('cache-control', 'no-store')
  async cancellation(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<EventCancellation> {
    const event = await requireEvent(this.catalogue, eventId);
    return {
      cancelledAt: event.cancelledAt?.toISOString() ?? null,
      ...(await this.cancellations.readCancellation(eventId)),
    };
  }

  @Post('sale/:eventId/cancellation')
  @HttpCode(202)
  async cancel(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<EventCancellation> {
    if (await this.cancellations.cancelEvent(eventId)) this.logger.warn({ eventId }, 'event cancelled');
    return this.cancellation(eventId);
  }

  @Post('payments/:orderId/retry')
  @HttpCode(202)
  async retry(
    @Param('orderId', { schema: orderIdSchema }) orderId: string,
    @Body({ schema: retrySchema }) { reference }: z.infer<typeof retrySchema>,
  ): Promise<object> {
    if (!(await this.payments.retryPayment({ orderId, reference }))) {
      throw new NotFoundException(`Order ${orderId} has no payment ${reference}.`);
    }
    this.logger.info({ orderId, reference }, 'payment retried');
    return {};
  }

  @Post('payments/:orderId/repayment')
  @HttpCode(200)
  async repay(
    @Param('orderId', { schema: orderIdSchema }) orderId: string,
    @Body({ schema: noteSchema }) { reference, note }: z.infer<typeof noteSchema>,
  ): Promise<object> {
    if (!(await this.payments.repayPayment({ orderId, reference }, note))) {
      throw new ConflictException(
        `Order ${orderId} has no failed refund of the payment ${reference}. It may have been retried or repaid.`,
      );
    }
    this.logger.warn({ orderId, reference }, 'refund marked as repaid another way');
    return {};
  }

  @Post('payments/:orderId/closure')
  @HttpCode(202)
  async close(
    @Param('orderId', { schema: orderIdSchema }) orderId: string,
    @Body({ schema: noteSchema }) { reference, note }: z.infer<typeof noteSchema>,
  ): Promise<object> {
    if (!(await this.payments.closePayment({ orderId, reference }, note))) {
      throw new ConflictException(
        `The payment ${reference} of order ${orderId} cannot be closed. That is only possible while the provider keeps not finding it.`,
      );
    }
    this.logger.warn({ orderId, reference, note }, 'payment closed');
    return {};
  }

  @Get('sale/:eventId/payments')
  @Header('cache-control', 'no-store')
  async stuckPayments(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Query('page', { schema: pageSchema }) page: number,
  ): Promise<readonly StuckPayment[]> {
    await requireEvent(this.catalogue, eventId);
    return this.payments.readStuckPayments(eventId, page);
  }

  @Post('sale/:eventId/refunds/retry')
  @HttpCode(202)
  async retryAll(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<{ readonly retried: number }> {
    await requireEvent(this.catalogue, eventId);
    const retried = await this.payments.retryRefundsOfEvent(eventId);
    this.logger.info({ eventId, retried }, 'failed refunds retried');
    return { retried };
  }
}
