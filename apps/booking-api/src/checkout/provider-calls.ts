import { Inject, Injectable } from '@nestjs/common';
import { PaymentGateway, type PaymentRequest, type PaymentResult } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { traceCall } from '@seatlog/service/tracing';
import type { Configuration } from '../configuration.ts';

/** The checkout's calls to the payment provider, with a deadline, a trace and a log line. None of them rejects. */
@Injectable()
export class ProviderCalls {
  constructor(
    private readonly gateway: PaymentGateway,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PAYMENT_TIMEOUT_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns null if the provider does not respond. */
  async authorize(request: PaymentRequest): Promise<PaymentResult | null> {
    // Not AbortSignal.timeout: its timer would outlive the request, and thousands of them would accumulate.
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), this.configuration.PAYMENT_TIMEOUT_MS);
    try {
      return await traceCall(
        () => ({ name: 'authorize payment', attributes: { 'seatlog.order.id': request.orderId } }),
        () => this.gateway.authorize(request, deadline.signal),
      );
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId: request.orderId }, 'payment provider unavailable');
      return null;
    } finally {
      clearTimeout(timer);
    }
  }

  async cancel(attemptId: string, orderId: string): Promise<void> {
    try {
      await this.gateway.void(attemptId);
    } catch (error) {
      this.logger.error({ error, orderId }, 'cannot void payment');
    }
  }
}
