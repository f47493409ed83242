import { InputError, parseAddresses } from '@seatlog/runtime/text';
import { invalidOption } from '../options.ts';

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
    throw invalidOption('brokers', error.problem, error.hint);
  }
}
