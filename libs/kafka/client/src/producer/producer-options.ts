import { Compression, requireCodec } from '@seatlog/kafka-protocol';
import { errorMessage } from '@seatlog/runtime';
import { invalidOption, rejectUnknownValue, withDefaults, type Defaults, type WithDefaults } from '../options.ts';
import type { ProducerOptions } from './types.ts';

const DEFAULTS = {
  acks: 'all',
  enableIdempotence: null,
  lingerMs: 0,
  batchSize: 16_384,
  bufferMemory: 33_554_432,
  maxRequestSize: 1_048_576,
  maxInFlightRequestsPerConnection: 5,
  retries: 2_147_483_647,
  deliveryTimeoutMs: 120_000,
  requestTimeoutMs: 0,
  maxBlockMs: 60_000,
  compression: 'none',
  partitioner: null,
  transactionalId: null,
  transactionTimeoutMs: 60_000,
} satisfies Defaults<ProducerOptions>;

export interface ProducerSettings
  extends Omit<WithDefaults<ProducerOptions, typeof DEFAULTS>, 'acks' | 'enableIdempotence' | 'compression'> {
  readonly acks: -1 | 0 | 1;
  readonly enableIdempotence: boolean;
  readonly compression: number;
}

/** A broker detects duplicates among the last five batches of a producer. */
const MAX_IN_FLIGHT_IDEMPOTENT = 5;
const MINIMUMS = {
  bufferMemory: 1,
  maxRequestSize: 128,
  maxInFlightRequestsPerConnection: 1,
  deliveryTimeoutMs: 1,
  requestTimeoutMs: 1,
  transactionTimeoutMs: 1,
} as const;

export function producerSettings(options: ProducerOptions, requestTimeoutMs: number): ProducerSettings {
  const complete = withDefaults('producer', options, { ...DEFAULTS, requestTimeoutMs });
  rejectUnknownValue('producer', 'acks', complete.acks, ['all', -1, 0, 1]);
  rejectUnknownValue('producer', 'compression', complete.compression, Object.keys(Compression));
  try {
    requireCodec(Compression[complete.compression]);
  } catch (error) {
    throw invalidOption('producer', errorMessage(error), 'install that, or use gzip');
  }
  const acks = complete.acks === 'all' ? -1 : complete.acks;
  const settings = {
    ...complete,
    acks,
    enableIdempotence: complete.enableIdempotence ?? acks === -1,
    compression: Compression[complete.compression],
  };
  for (const [name, minimum] of Object.entries(MINIMUMS)) {
    const value = settings[name as keyof typeof MINIMUMS];
    if (value < minimum) throw invalid(`${name} is ${value}`, `use an integer of at least ${minimum}`);
  }
  if (settings.enableIdempotence) validateIdempotence(settings);
  else if (settings.transactionalId !== null)
    throw invalid('transactionalId requires idempotence', 'omit acks and enableIdempotence');
  if (settings.transactionalId === '')
    throw invalid('transactionalId is empty', 'use a name that identifies this producer');
  const { deliveryTimeoutMs, lingerMs } = settings;
  const minimum = lingerMs + settings.requestTimeoutMs;
  if (deliveryTimeoutMs < minimum) {
    throw invalid(
      `deliveryTimeoutMs ${deliveryTimeoutMs} is less than lingerMs + requestTimeoutMs (${minimum})`,
      'raise deliveryTimeoutMs or lower requestTimeoutMs',
    );
  }
  return Object.freeze(settings);
}

function validateIdempotence({ acks, retries, maxInFlightRequestsPerConnection }: ProducerSettings): void {
  if (acks !== -1) {
    throw invalid('enableIdempotence requires acks all', "use acks 'all', or omit enableIdempotence");
  }
  if (retries === 0) {
    throw invalid('enableIdempotence requires retries', 'raise retries, or set enableIdempotence to false');
  }
  if (maxInFlightRequestsPerConnection > MAX_IN_FLIGHT_IDEMPOTENT) {
    throw invalid(
      `enableIdempotence allows at most ${MAX_IN_FLIGHT_IDEMPOTENT} requests in flight`,
      'lower maxInFlightRequestsPerConnection',
    );
  }
}

const invalid = (message: string, hint: string) => invalidOption('producer', message, hint);
