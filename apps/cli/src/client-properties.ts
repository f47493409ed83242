/** Maps the client properties of Kafka and librdkafka to options of the client. The client validates the values. */
import {
  type ClientOptions,
  type ConsumerOptions,
  type ProducerOptions,
  securityFromEnvironment,
  securityFromProperties,
} from '@seatlog/kafka-client';
import {
  bareValue,
  InputError,
  inputAt,
  parseBoolean,
  parseDuration,
  parseInteger,
  parseLong,
  parseSize,
  quoted,
} from '@seatlog/runtime';

export type Properties = ReadonlyMap<string, string>;

type Parser = (value: string) => unknown;
type Mapping<Options> = Readonly<Record<string, readonly [option: keyof Options, parse: Parser]>>;

const text: Parser = (value) => value;

const word: Parser = (value) => bareValue(value).toLowerCase();
const boolean: Parser = (value) => parseBoolean(value);

/** Kafka's Long.MAX_VALUE stands for "unlimited", and is larger than the parsers of durations and sizes accept. */
const numberWith =
  (parse: (value: string) => number): Parser =>
  (value) =>
    /^\d{16,}$/.test(value) ? Number(parseLong(value)) : parse(value);

const number = numberWith((value) => parseInteger(value, { min: 0 }));
const duration = numberWith((value) => parseDuration(value, { unit: 'ms' }));
const size = numberWith(parseSize);

const ACKS = new Map<unknown, ProducerOptions['acks']>([
  ['0', 0],
  ['1', 1],
  ['all', 'all'],
  ['-1', 'all'],
]);

const acks: Parser = (value) => {
  const count = ACKS.get(word(value));
  if (count !== undefined) return count;
  throw new InputError('INVALID_VALUE', `${quoted(value)} is not valid`, 'use 0, 1, all or -1');
};

const CLIENT: Mapping<ClientOptions> = {
  'bootstrap.servers': ['brokers', text],
  'client.id': ['clientId', text],
  'request.timeout.ms': ['requestTimeoutMs', duration],
  'socket.connection.setup.timeout.ms': ['connectTimeoutMs', duration],
  'retry.backoff.ms': ['retryBackoffMs', duration],
  'retry.backoff.max.ms': ['retryBackoffMaxMs', duration],
  'metadata.max.age.ms': ['metadataMaxAgeMs', duration],
  'allow.auto.create.topics': ['allowAutoTopicCreation', boolean],
};

const PRODUCER: Mapping<ProducerOptions> = {
  acks: ['acks', acks],
  'request.required.acks': ['acks', acks],
  'enable.idempotence': ['enableIdempotence', boolean],
  'linger.ms': ['lingerMs', duration],
  'batch.size': ['batchSize', size],
  'buffer.memory': ['bufferMemory', size],
  'max.request.size': ['maxRequestSize', size],
  'max.in.flight.requests.per.connection': ['maxInFlightRequestsPerConnection', number],
  retries: ['retries', number],
  'delivery.timeout.ms': ['deliveryTimeoutMs', duration],
  'max.block.ms': ['maxBlockMs', duration],
  'compression.type': ['compression', word],
  'compression.codec': ['compression', word],
};

const CONSUMER: Mapping<ConsumerOptions> = {
  'group.id': ['groupId', text],
  'group.protocol': ['groupProtocol', word],
  'group.remote.assignor': ['remoteAssignor', text],
  'group.instance.id': ['groupInstanceId', text],
  'auto.offset.reset': ['autoOffsetReset', word],
  'isolation.level': ['isolationLevel', word],
  'session.timeout.ms': ['sessionTimeoutMs', duration],
  'heartbeat.interval.ms': ['heartbeatIntervalMs', duration],
  'max.poll.interval.ms': ['maxPollIntervalMs', duration],
  'max.poll.records': ['maxPollRecords', number],
  'fetch.min.bytes': ['fetchMinBytes', size],
  'fetch.max.bytes': ['fetchMaxBytes', size],
  'fetch.max.wait.ms': ['fetchMaxWaitMs', duration],
  'max.partition.fetch.bytes': ['maxPartitionFetchBytes', size],
  'check.crcs': ['checkCrcs', boolean],
  'client.rack': ['rackId', text],
};

export const PROPERTY_NAMES = [...Object.keys({ ...CLIENT, ...PRODUCER, ...CONSUMER }), 'enable.auto.commit'].sort();

const isSecurityProperty = (name: string): boolean => /^(security|ssl|sasl)\./.test(name);

export const isKnownProperty = (name: string): boolean => PROPERTY_NAMES.includes(name) || isSecurityProperty(name);

/** Security properties replace all those in the environment, so that the credentials of two users are never mixed. */
export function clientOptions(properties: Properties, environment: NodeJS.ProcessEnv): ClientOptions {
  const security = properties.keys().some(isSecurityProperty)
    ? securityFromProperties(Object.fromEntries(properties))
    : securityFromEnvironment(environment);
  return { ...optionsOf(CLIENT, properties), ...security };
}

export const producerOptions = (properties: Properties): ProducerOptions => optionsOf(PRODUCER, properties);

/** Like Kafka's tools, the commands read all that is in the log, also the records of open and aborted transactions. */
export function consumerOptions(properties: Properties): ConsumerOptions {
  return { isolationLevel: 'read_uncommitted', ...optionsOf(CONSUMER, properties) };
}

/** With `-X enable.auto.commit=false`, `consume --group` commits no offsets. */
export function isAutoCommitEnabled(properties: Properties): boolean {
  return inputAt('enable.auto.commit', () => parseBoolean(properties.get('enable.auto.commit') ?? 'true'));
}

function optionsOf<Options>(mapping: Mapping<Options>, properties: Properties): Options {
  const options: Partial<Record<keyof Options, unknown>> = {};
  for (const [name, value] of properties) {
    const [option, parse] = (Object.hasOwn(mapping, name) ? mapping[name] : undefined) ?? [];
    if (option !== undefined) options[option] = inputAt(name, () => parse?.(value));
  }
  return options as Options;
}
