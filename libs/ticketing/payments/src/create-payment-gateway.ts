import type { KafkaClient } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { InProcessGateway } from './in-process/in-process-gateway.ts';
import { TopicLedger } from './in-process/topic-ledger.ts';
import type { PaymentConfiguration } from './payment-fields.ts';
import type { PaymentGateway, ProviderName } from './payment-gateway.ts';
import { RoutingGateway } from './routing-gateway.ts';

export interface GatewayOptions {
  readonly kafka: KafkaClient;
  readonly logger: Pick<Logger, 'warn'>;
  /** How long a request to a provider may take. Default 10 s. */
  readonly timeoutMs?: number;
}

/** Returns one gateway for all providers that the variables of `paymentFields` name. */
export async function createPaymentGateway(
  configuration: PaymentConfiguration,
  { kafka, logger }: GatewayOptions,
): Promise<PaymentGateway> {
  const gateways = new Map<ProviderName, PaymentGateway>();
  gateways.set('in-process', new InProcessGateway(new TopicLedger(kafka, logger)));
  return new RoutingGateway(configuration, gateways);
}
