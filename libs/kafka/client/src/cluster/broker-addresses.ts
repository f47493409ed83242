import { InputError, parseAddresses } from '@seatlog/runtime/text';
import { KafkaClientError } from '../errors.ts';

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

const DEFAULT_PORT = 9092;

export function parseBrokerAddresses(brokers: string | readonly string[]): readonly BrokerAddress[] {
  try {
    return parseAddresses(typeof brokers === 'string' ? brokers : brokers.join(','), DEFAULT_PORT);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new KafkaClientError('INVALID_CONFIGURATION', `brokers: ${error.problem}`, {
      retriable: false,
      hint: error.hint,
    });
  }
}
