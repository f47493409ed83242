import { Inject, Injectable } from '@nestjs/common';
import type { Payment } from '@seatlog/booking';
import { PaymentRepository, type SettledPayment } from '@seatlog/booking-database';
import { addGauge, Counter, Gauge, type Logger, Registry } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';

/** Their series start at 0, because Prometheus does not count the sample that creates a series as an increase. */
const OUTCOMES = [
  ['captured', 'cancelled', 'capture-failed', 'unknown'],
  ['refunded', 'refund-failed', 'refunded-elsewhere'],
  ['dispute-inquiry', 'dispute-open', 'dispute-won', 'dispute-lost'],
].flat();

@Injectable()
export class PaymentMetrics {
  readonly orphans: Counter;
  readonly #outcomes: Counter<'outcome'>;

  constructor(
    registry: Registry,
    @Inject(PaymentRepository) payments: Pick<PaymentRepository, 'paymentBacklog'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    const registers = [registry];
    this.orphans = new Counter({
      name: 'seatlog_payment_orphans_total',
      help: 'Authorizations without an order',
      registers,
    });
    this.#outcomes = new Counter({
      name: 'seatlog_payment_outcomes_total',
      help: 'Outcomes of captures, cancellations and refunds',
      labelNames: ['outcome'],
      registers,
    });
    for (const outcome of OUTCOMES) this.#outcomes.inc({ outcome }, 0);
    const oldest = new Gauge({
      name: 'seatlog_payments_due_oldest_seconds',
      help: 'Time since the oldest unsettled capture, cancellation or refund became due',
      registers,
    });
    addGauge(registry, 'seatlog_payments_due', 'Payments with steps left', async () => {
      // The other metrics do not need the database.
      const backlog = await payments.paymentBacklog().catch(() => null);
      if (backlog === null) return null;
      oldest.set(backlog.oldestAgeMs / 1000);
      return backlog.payments;
    });
  }

  /** Counts what a step has changed, and logs what went wrong. */
  report(before: Payment, { payment, error, attempts }: SettledPayment, traceId?: string): void {
    const { orderId, reference, status, captureFailure } = payment;
    const count = (outcome: string, cause: string | null = null): void => {
      this.#outcomes.inc({ outcome });
      if (cause !== null)
        this.logger.warn({ orderId, traceId, reference, outcome, cause, attempts }, 'payment is not settled');
    };
    if (error !== null) count('unknown', error);
    if (status !== before.status) count(status.toLowerCase());
    if (captureFailure !== before.captureFailure) count('capture-failed', captureFailure);
    for (const [index, refund] of payment.refunds.entries()) {
      if (refund.status === before.refunds[index]?.status) continue;
      if (refund.status === 'SUCCEEDED') count('refunded');
      if (refund.status === 'FAILED') count('refund-failed', refund.failure);
    }
    for (const dispute of payment.disputes ?? []) {
      if (before.disputes?.some((known) => known.id === dispute.id && known.status === dispute.status)) continue;
      count(`dispute-${dispute.status}`, dispute.status === 'won' ? null : dispute.reason);
    }
    for (const { id, refundId } of payment.providerRefunds ?? []) {
      if (refundId === null && !before.providerRefunds?.some((known) => known.id === id)) count('refunded-elsewhere');
    }
  }
}
