/**
 * Simulates a payment provider. The result depends only on the card token:
 *
 * - `tok_declined...`, `tok_insufficient_funds...`: declined for that reason
 * - `tok_slow_<ms>...`: approved after that many milliseconds
 * - `tok_unavailable...`: the provider is unreachable
 * - any other `tok_...`: approved
 * - anything else: declined as an invalid card
 *
 * Records authorizations and voids in a topic, which the audit reads.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type PaymentEntry, simulatedPayments } from '@seatlog/booking';
import type { ProducerOptions, ProducerRecord } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { PaymentGateway, type PaymentRequest, type PaymentResult } from './payment-gateway.ts';

const DECLINE_REASONS = ['insufficient_funds', 'declined'] as const;
const SLOW_TOKEN = /^tok_slow_(\d{1,5})/;
const LEDGER_LINGER_MS = 100;

interface LedgerProducer {
  send(record: ProducerRecord<typeof simulatedPayments>): Promise<unknown>;
  flush(): Promise<void>;
}

export class SimulatedPaymentGateway extends PaymentGateway {
  /** A separate producer, because reservations in the same request would wait for the replication of the ledger. */
  readonly #producer: LedgerProducer;
  readonly #logger: Logger;

  constructor(kafka: { producer(options: ProducerOptions): LedgerProducer }, logger: Logger) {
    super();
    this.#logger = logger;
    this.#producer = kafka.producer({ lingerMs: LEDGER_LINGER_MS });
  }

  async authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult> {
    const { cardToken, attemptId, orderId, amount, currency } = request;
    if (!cardToken.startsWith('tok_')) return { type: 'declined', reason: 'invalid_card' };
    const reason = DECLINE_REASONS.find((each) => cardToken.startsWith(`tok_${each}`));
    if (reason !== undefined) return { type: 'declined', reason };
    if (cardToken.startsWith('tok_unavailable')) throw new Error('payment provider unreachable');
    const [, slowMs] = SLOW_TOKEN.exec(cardToken) ?? [];
    if (slowMs !== undefined) await pause(Number(slowMs), undefined, { signal });
    const reference = `sim_${attemptId}`;
    this.#record({ type: 'authorized', attemptId, reference, orderId, total: { amount, currency } });
    return { type: 'approved', reference };
  }

  async void(attemptId: string): Promise<void> {
    this.#record({ type: 'voided', attemptId });
  }

  /** Does not delay the buyer, because a real provider keeps its own ledger. */
  #record(value: PaymentEntry): void {
    const sent = this.#producer.send({ topic: simulatedPayments, key: value.attemptId, value });
    // The audit would report the payment if a crash lost its void.
    Promise.all([sent, value.type === 'voided' && this.#producer.flush()]).catch((error: unknown) => {
      this.#logger.warn({ error, attemptId: value.attemptId }, 'cannot record simulated payment');
    });
  }
}
