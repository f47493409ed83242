/** All benchmarks, in the order in which they run. This table gives their arguments, the help and their page. */
import { parseChoice, parseDuration, parseInteger, parseList } from '@seatlog/runtime';
import { choices, decimal, flag, folder, folders, integer, optional, type Parameter, value } from './parameters.ts';

export interface Benchmark {
  readonly measures: string;
  readonly positionals?: Readonly<Record<string, Parameter>>;
  readonly options?: Readonly<Record<string, Parameter>>;
  /** Why a run of all benchmarks leaves it out. */
  readonly onlyByName?: string;
}

const positive = (text: string): number => parseInteger(text, { min: 1 });
const positives = (text: string): number[] => parseList(text).map(positive);
const FAULTS = ['refused', 'frozen', 'silent'] as const;
const faults = (text: string): (typeof FAULTS)[number][] => parseList(text).map((each) => parseChoice(each, FAULTS));

export const BENCHMARKS = {
  sdk: {
    measures: "the client beside KafkaJS and Platformatic's client",
    positionals: {
      rounds: integer(3),
      seconds: decimal(2),
      shapes: value('all', String),
      target: value('stub', String),
    },
  },
  followers: {
    measures: 'the CPU time of a record and of idle brokers, with 6 and 1,000 partitions',
    positionals: { seconds: decimal(30), partitions: integer(1000) },
  },
  kafka: {
    measures: 'the broker beside Apache Kafka, also with compression and transactions',
    options: {
      rows: value(
        'acks-all,synced,single,single-synced,acks-1,lz4,transactions,fixed-rate,consume,failover',
        parseList,
      ),
      rounds: integer(5),
      'max-warm-up': integer(200, { min: 0 }),
      against: optional('FOLDER', String),
      'zero-copy': flag,
    },
    onlyByName: 'needs Java',
  },
  overload: {
    measures:
      'the orders that the booking API accepts when it is offered too many; with --crowd, those of the whole shop, and with --retries under buyers who retry',
    positionals: { checkout: folder },
    options: {
      crowd: flag,
      retries: flag,
      rates: value('300,600,1000,2000', positives),
      cpu: decimal(0.2, { min: 0.001, max: 1 }),
      seconds: decimal(15, { min: 1 }),
      connections: integer(512, { min: 1, max: 20_000 }),
    },
  },
  'order-cost': {
    measures: 'the CPU time of an order in each process, and its memory in Redis',
    positionals: { checkouts: folders },
    options: {
      rate: integer(400, { min: 1, max: 10_000 }),
      seconds: integer(3, { min: 1, max: 60 }),
      rounds: integer(3, { min: 1, max: 100 }),
      profile: folder,
    },
  },
  'old-sales': {
    measures: 'what 1,000 events and a million old orders cost a sale, a search, a start and an idle shop',
    options: {
      orders: integer(1_000_000, { min: 1, max: 10_000_000 }),
      events: integer(1000, { min: 1, max: 1000 }),
      sold: integer(100, { min: 0, max: 2000 }),
      rounds: integer(3, { min: 1, max: 20 }),
      keep: folder,
    },
  },
  soak: {
    measures: 'how the memory of each process grows in a long sale',
    positionals: { duration: value('2m', (text) => parseDuration(text, { unit: 's', min: 40_000, max: 86_400_000 })) },
    options: { rate: integer(200, { min: 1, max: 2000 }) },
  },
  outages: {
    measures: 'the time from the end of an outage until the shop is whole, for each part and kind of fault',
    positionals: { parts: choices('postgres', 'redis', 'broker', 'provider', 'mail', 'all') },
    options: { faults: value(FAULTS.join(), faults), seconds: value('45', positives) },
  },
  figures: {
    measures: 'all published figures',
    positionals: { names: choices('sale', 'spike', 'kafka', 'reading', 'failover', 'followers') },
    options: {
      runs: integer(3),
      pace: optional('N', positive),
      mix: value('leaving=0', String),
      'max-warm-up': integer(200, { min: 0 }),
      headline: flag,
      small: flag,
    },
    onlyByName: 'rewrites the manual',
  },
} as const satisfies Record<string, Benchmark>;

/** Returns the arguments with their defaults, as in `[rounds=3] [--rate 400]`. */
export function usageOf({ positionals = {}, options = {} }: Benchmark): string {
  return [
    ...Object.entries(positionals).map(([name, { hint }]) => `[${name}=${hint}]`),
    ...Object.entries(options).map(([name, { hint }]) => `[${`--${name} ${hint}`.trim()}]`),
  ].join(' ');
}

export function summaryOf({ measures, onlyByName }: Benchmark): string {
  return onlyByName === undefined ? measures : `${measures} (only by name: ${onlyByName})`;
}
