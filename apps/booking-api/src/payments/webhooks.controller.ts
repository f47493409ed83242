import { Body, Controller, Headers, HttpCode, Inject, Post } from '@nestjs/common';
import { RouteConfig } from '@nestjs/platform-fastify';
import { ApiExcludeController } from '@nestjs/swagger';
import { BookingProblem } from '@seatlog/booking';
import { PaymentRepository } from '@seatlog/booking-database';
import { InvalidWebhookError, PaymentGateway, type PaymentNotification } from '@seatlog/payments';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { ChallengeService } from '../checkout/challenge.service.ts';

/** An event contains a whole payment, so it is larger than the bodies of the other routes. */
const MAX_BODY_BYTES = 256 * 1024;

/** The route for the payment provider. The signature covers the bytes of the body, so nothing parses it before (P8). */
@ApiExcludeController()
@Controller('webhooks')
export class WebhooksController {
  constructor(
    private readonly gateway: PaymentGateway,
    private readonly challenges: ChallengeService,
    private readonly payments: PaymentRepository,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Idempotent. If it fails, the provider sends the webhook again. */
  @Post('payments')
  @HttpCode(204)
  @RouteConfig({ lane: 'express', rawBodyLimit: MAX_BODY_BYTES })
  async receive(@Body() body: Buffer | undefined, @Headers('stripe-signature') signature?: string): Promise<void> {
    const notification = this.#verify(body ?? Buffer.alloc(0), signature);
    if (notification === null) return;
    await this.challenges.onWebhook(notification);
    // The fulfilment service looks up a payment whose refund or dispute has changed (P5, P18).
    if (notification.subject !== 'payment') await this.payments.recheckPayment(notification.reference);
  }

  #verify(body: Buffer, signature: string | undefined): PaymentNotification | null {
    try {
      return this.gateway.verifyWebhook(body, signature);
    } catch (error) {
      if (!(error instanceof InvalidWebhookError)) throw error;
      this.logger.warn({ cause: error.message }, 'webhook refused');
      throw new BookingProblem('VALIDATION', error.message);
    }
  }
}
