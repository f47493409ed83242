/**
 * The settings of a cell. The command line, matrix files, result files and the forms of the console all use these
 * names.
 */
import { MAX_APIS } from '@seatlog/contracts';
import { parseReplicaDistance, parseWorkPerSeat } from '@seatlog/ticketing-stack';
import {
  bareValue,
  InputError,
  parseBoolean,
  parseChoice,
  parseDuration,
  parseInteger,
  parseNumber,
  parseSize,
  quoted,
} from '@seatlog/runtime';

export const levels = ['broker', 'ticketing', 'drill', 'replay', 'storage', 'derived'] as const;
export type LevelName = (typeof levels)[number];
export type SettingValue = string | number;

export interface SettingDefinition<Value = SettingValue> {
  /** Parses the text of one value. Throws an `InputError`. */
  readonly parse: (text: string) => Value;
  /** Valid values, for help texts and error messages. */
  readonly accepts: string;
  readonly choices?: readonly SettingValue[];
  readonly unit?: 'ms' | 's';
  /** A level may have another default. */
  readonly default: Value;
  readonly levels: readonly LevelName[];
  readonly description: string;
}

type Values<Value> = Omit<SettingDefinition<Value>, 'levels' | 'description'>;

const MAX_TEXT_LENGTH = 500;
export const MAX_OFFERED_RATE = 5_000_000;

/** The first choice is the default. */
function oneOf<const Value extends string>(...choices: [Value, ...Value[]]): Values<Value> {
  const parse = (text: string): Value => parseChoice(text, choices);
  return { parse, accepts: `one of ${choices.join(', ')}`, choices, default: choices[0] };
}

/** Also accepts `true`, `no` and the like. */
function onOrOff(initial: 'on' | 'off'): Values<'on' | 'off'> {
  return { ...oneOf(initial, initial === 'on' ? 'off' : 'on'), parse: (text) => (parseBoolean(text) ? 'on' : 'off') };
}

/** -1 is Kafka's other name of `all`. */
function acks(): Values<'all' | '1' | '0'> {
  const values = oneOf('all', '1', '0');
  return { ...values, parse: (text) => (bareValue(text) === '-1' ? 'all' : values.parse(text)) };
}

function integer(initial: number, min: number, max: number): Values<number> {
  const parse = (text: string): number => parseInteger(text, { min, max });
  return { parse, accepts: `an integer from ${min} to ${max}`, default: initial };
}

function bytes(initial: number, min: number, max: number): Values<number> {
  return { ...integer(initial, min, max), parse: (text) => parseSize(text, { min, max }) };
}

/** A whole number of `unit`, or a duration that equals one. */
function time(unit: 'ms' | 's', initial: number, min: number, max: number): Values<number> {
  const values = integer(initial, min, max);
  const unitMs = unit === 's' ? 1000 : 1;
  const parse = (text: string): number => values.parse(String(parseDuration(text, { unit }) / unitMs));
  return {
    parse,
    unit,
    accepts: `a time in whole ${unit === 's' ? 'seconds' : 'ms'} from ${min}${unit} to ${max}${unit}`,
    default: initial,
  };
}

function text(initial: string, accepts: string): Values<string> {
  const parse = (value: string): string => {
    if (value.length <= MAX_TEXT_LENGTH && !/\p{Cc}/u.test(value)) return value;
    const problem = `${quoted(value)} is too long, or has control characters`;
    throw new InputError('INVALID_VALUE', problem, `use one line of at most ${MAX_TEXT_LENGTH} characters`);
  };
  return { parse, accepts, default: initial };
}

/** The names of faults and processes may have capitals. A unit such as that of `10MB` keeps its own. */
function faults(): Values<string> {
  const values = text('none', 'name[:argument][@time], joined by +');
  return { ...values, parse: (value) => values.parse(value).replace(/\b[a-z][\w-]*/gi, (name) => name.toLowerCase()) };
}

function setting<Value>(
  at: readonly LevelName[],
  description: string,
  values: Values<Value>,
): SettingDefinition<Value> {
  return { ...values, levels: at, description };
}

const BROKER = ['broker'] as const;
const TICKETING = ['ticketing'] as const;
const BOTH = ['broker', 'ticketing'] as const;
const UNDER_LOAD = ['broker', 'ticketing', 'drill'] as const;

export const settingDefinitions = {
  partitions: setting(UNDER_LOAD, 'partitions of the topic', integer(6, 1, 2000)),
  replicas: setting(BROKER, 'replication factor', integer(3, 1, 3)),
  'min-isr': setting(BOTH, 'min.insync.replicas', integer(2, 1, 3)),
  durability: setting(UNDER_LOAD, 'where a record is when it is acknowledged', oneOf('page-cache', 'synced')),

  acks: setting(BOTH, 'replicas that acknowledge a record', acks()),
  batch: setting(BROKER, 'batch.size in bytes', bytes(16_384, 1, 1_000_000)),
  linger: setting(BROKER, 'linger.ms', time('ms', 0, 0, 1000)),
  compression: setting(BROKER, 'compression.type', oneOf('none', 'gzip', 'snappy', 'lz4', 'zstd')),
  idempotence: setting(BROKER, 'enable.idempotence; needs acks=all', onOrOff('on')),
  transactions: setting(['broker', 'derived'], 'whether records are written in transactions', onOrOff('off')),
  client: setting(BROKER, 'the SDK, or prepared batches of --per-send records', oneOf('sdk', 'raw')),
  retries: setting(BROKER, 'whether producers retry; needed for idempotence', onOrOff('on')),
  'in-flight': setting(BROKER, 'requests in flight per connection', integer(5, 1, 5)),
  'per-send': setting(BROKER, 'records per send', integer(1, 1, 10_000)),
  concurrency: setting(BROKER, 'unacknowledged sends per producer; 0 is unlimited', integer(0, 0, 100_000)),
  producers: setting(BROKER, 'producers, each with its own connections', integer(1, 1, 128)),
  consumers: setting(BROKER, 'consumers per group', integer(1, 1, 32)),
  groups: setting(BROKER, 'consumer groups', integer(1, 0, 200)),
  'read-from': setting(BROKER, 'replica of partition 0 that consumers prefer', oneOf('leader', 'follower')),

  rate: setting<number | 'auto' | 'max'>(UNDER_LOAD, 'records or buyers per second', {
    parse: (text) =>
      /^\W*[a-z]/i.test(text)
        ? parseChoice(text, ['auto', 'max'])
        : parseNumber(text, { min: 0, max: MAX_OFFERED_RATE }),
    accepts: `auto, max or a number up to ${MAX_OFFERED_RATE}`,
    default: 'auto',
  }),
  'record-bytes': setting(BROKER, 'size of a value', bytes(1024, 24, 500_000)),
  load: setting(BROKER, 'write records, or read at random offsets', oneOf('produce', 'seek')),
  payload: setting(BROKER, 'content of the values', oneOf('events', 'random')),
  key: setting(BOTH, 'record keys', oneOf('even', 'zipf', 'one', 'none', 'seat', 'section', 'event', 'user')),

  brokers: setting(UNDER_LOAD, 'broker processes', {
    parse: (text) => Number(parseChoice(text, ['3', '1'])),
    accepts: '3 or 1',
    choices: [3, 1],
    default: 3,
  }),
  'replica-distance': setting(BOTH, 'simulated delay in ms of each direction between two brokers', {
    parse: parseReplicaDistance,
    unit: 'ms',
    accepts: 'one-rack, two-zones, two-regions or a time in whole ms of up to 250ms',
    default: 0,
  }),
  fault: setting(UNDER_LOAD, 'what fails during the measurement', faults()),
  'session-timeout': setting(
    UNDER_LOAD,
    'broker.session.timeout.ms in runs with faults',
    time('ms', 3000, 500, 60_000),
  ),
  injections: setting(['drill'], 'number of faults; 0 injects them for the duration', integer(0, 0, 100_000)),
  replay: setting(['replay'], 'script to replay', text('lost-acks1', 'the name of a replay')),
  'time-factor': setting(['replay'], 'factor for the waiting times of a replay', {
    parse: (text) => parseNumber(text, { min: 0.1, max: 10 }),
    accepts: 'a number from 0.1 to 10',
    default: 1,
  }),
  wait: setting(['replay'], 'milliseconds before the write of parked-fetch', time('ms', 250, 0, 5000)),
  task: setting(['storage'], 'fetch old records, or restart a coordinator', oneOf('fetch', 'restart')),
  'read-path': setting(
    ['storage'],
    'how fetched bytes reach the socket',
    oneOf('copy', 'copy-unchecked', 'sendfile', 'tail-cache'),
  ),
  'fetch-bytes': setting(['storage'], 'size of a fetch', bytes(1_048_576, 1024, 16_777_216)),
  readers: setting(['storage'], 'connections that fetch', integer(1, 1, 64)),
  commits: setting(['storage'], 'offset commits before the restart', integer(10_000, 1000, 100_000_000)),
  output: setting(['derived'], 'derived topic whose writer fails', oneOf('event-statistics', 'seat-states')),
  seconds: setting([...UNDER_LOAD, 'storage'], 'duration of a measurement', time('s', 10, 1, 86_400)),
  'warm-up': setting(BOTH, 'minimum seconds of load before a measurement', time('s', 3, 0, 3600)),

  apis: setting(TICKETING, 'booking API processes', integer(1, 1, MAX_APIS)),
  workers: setting(TICKETING, 'reservation worker processes', integer(1, 1, 64)),
  'work-per-seat': setting(TICKETING, 'simulated time that a worker waits for each seat', {
    parse: parseWorkPerSeat,
    unit: 'ms',
    accepts: 'a time in whole ms of up to 5s',
    default: 0,
  }),
  mode: setting(TICKETING, 'write rows through the log, or during the request', oneOf('async', 'sync')),
  profile: setting(
    TICKETING,
    'what buyers do',
    oneOf(
      'constant',
      'peak',
      'opening-rush',
      'hot-seat',
      'zipf',
      'polling-storm',
      'abandoned-holds',
      'cancel-and-rebuy',
      'soak',
      'queue',
      'queue-polls',
      'page',
      'fans',
    ),
  ),
  think: setting(
    TICKETING,
    'mean time from the basket to the payment in the profile page, and from the seat map for fans',
    time('ms', 2000, 0, 180_000),
  ),
  pace: setting(
    TICKETING,
    'orders per second for which the shop admits buyers; with 0, the shop decides',
    integer(0, 0, 100_000),
  ),
  seats: setting(TICKETING, 'seats on sale; with 0, the profile decides', integer(0, 0, 200_000)),
  dates: setting(TICKETING, 'events that go on sale together, and share the fans and the seats', integer(1, 1, 500)),
  mix: setting(
    TICKETING,
    'shares of special buyers, as in pairs=1+popular=0.3+declined=0.1',
    text('pairs=0.5', 'shares joined by +'),
  ),
  connections: setting(TICKETING, 'maximum number of concurrent requests', integer(512, 1, 4096)),
  'keep-alive': setting(TICKETING, 'whether buyers reuse connections', onOrOff('on')),
  crowd: setting(
    TICKETING,
    'whether each buyer has a connection of their own, and the whole shop runs',
    onOrOff('off'),
  ),
  patience: setting(TICKETING, 'how long a buyer of a crowd keeps trying', time('s', 10, 1, 300)),
  web: setting(TICKETING, 'whether the seat projector and the console run', onOrOff('off')),
  guards: setting(TICKETING, 'what prevents a second sale of a seat', oneOf('all', 'index', 'none')),
  provider: setting(
    TICKETING,
    'payment provider: instant and inside the apps, or the simulated service, which its settings and faults select',
    oneOf('in-process', 'simulated'),
  ),
  'provider-latency': setting(TICKETING, 'median latency of the payment provider', time('ms', 0, 0, 60_000)),
  'provider-p99': setting(TICKETING, 'its p99; with 0, the latency is constant', time('ms', 0, 0, 60_000)),
  'provider-limit': setting(TICKETING, 'requests per second that it allows; 0 is unlimited', integer(0, 0, 1_000_000)),
  'provider-faults': setting(
    TICKETING,
    'its shares of declined, challenged, lost, errors, late-webhooks, doubled-webhooks and missing-webhooks, as in lost=0.05+challenged=0.1',
    text('none', 'shares joined by +'),
  ),
} as const;

export type SettingName = keyof typeof settingDefinitions;

/** Throws only for an ambiguous text, whose own message says more than the valid values do. */
export function isValueOf(name: SettingName, text: string): boolean {
  try {
    settingDefinitions[name].parse(text);
    return true;
  } catch (error) {
    if (!(error instanceof InputError) || error.code === 'AMBIGUOUS_VALUE') throw error;
    return false;
  }
}

/** `--topic retention.ms=1000` is the setting `topic.retention.ms`. */
export type ConfigName = `${'topic' | 'broker'}.${string}`;

/** Contains every setting. Those of other levels have their defaults and no effect. */
export type Settings = { readonly [Name in SettingName]: (typeof settingDefinitions)[Name]['default'] } & {
  readonly [name: ConfigName]: string;
  /** Only with a driver: the names of the processes that the study starts, joined by spaces. */
  readonly service?: string;
};

export const defaultSettings = Object.fromEntries(
  Object.entries(settingDefinitions).map(([name, definition]) => [name, definition.default]),
) as unknown as Settings;

/** Returns the topic or broker configs among the settings, with Kafka's names. */
export function configsOf(settings: Settings, resource: 'topic' | 'broker'): Record<string, string> {
  const configs = Object.entries(settings).filter(([name]) => name.startsWith(`${resource}.`));
  return Object.fromEntries(configs.map(([name, value]) => [name.slice(resource.length + 1), String(value)]));
}
