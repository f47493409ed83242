import type { KafkaClient, ProducerOptions } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { InProcessGateway } from './in-process/in-process-gateway.ts';
import { TopicLedger } from './in-process/topic-ledger.ts';

/** @deprecated Use `createPaymentGateway`, or in tests an `InProcessGateway` with a `MemoryLedger`. */
export class SimulatedPaymentGateway extends InProcessGateway {
  constructor(kafka: { producer(options: ProducerOptions): unknown }, logger: Logger) {
    super(new TopicLedger(kafka as KafkaClient, logger));
  }
}
