/** All benchmarks, in the order in which they run. This table gives their arguments, the help and their page. */
import { MAX_SEATS_PER_EVENT } from '@seatlog/event-files';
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
const hallSize = (text: string): number => parseInteger(text, { min: 1000, max: MAX_SEATS_PER_EVENT });

export const BENCHMARKS = {
  yardstick: { measures: 'the speed of the machine, as the CPU time of a bare HTTP route' },
  codec: {
    measures: 'encoding, decoding and checksums, beside two other clients',
    positionals: { rounds: integer(11) },
  },
  log: { measures: 'a partition log beside the system calls that it uses', positionals: { rounds: integer(9) } },
  compaction: {
    measures: 'the speed of compaction, and its effect on a producer',
    positionals: { mebibytes: decimal(64) },
  },
  broker: {
    measures: 'the CPU time of produce and fetch, beside minimal servers',
    positionals: { rounds: integer(5), mebibytes: decimal(128) },
  },
  classic: {
    measures: 'single requests beside one batch, on the classic listener',
    positionals: { rounds: integer(9) },
  },
  sdk: {
    measures: "the client beside KafkaJS and Platformatic's client",
    positionals: {
      rounds: integer(3),
      seconds: decimal(2),
      shapes: value('all', String),
      target: value('stub', String),
    },
  },
  transactions: {
    measures: 'the price of a transaction by its size, beside KafkaJS',
    positionals: { rounds: integer(15), address: optional('HOST:PORT', String) },
  },
  rebalance: {
    measures: 'how long partitions pause when a member joins a group, with each protocol',
    positionals: { rounds: integer(5), heartbeatIntervalMs: integer(500) },
  },
  followers: {
    measures: 'the CPU time of a record and of idle brokers, with 6 and 1,000 partitions',
    positionals: { seconds: decimal(30), partitions: integer(1000) },
  },
  kafka: {
    measures: 'the broker beside Apache Kafka, also with compression and transactions',
    options: {
      rows: value('acks-all,acks-1,lz4,transactions,fixed-rate,consume', parseList),
      rounds: integer(5),
      'max-warm-up': integer(200, { min: 0 }),
      against: optional('FOLDER', String),
      'zero-copy': flag,
    },
    onlyByName: 'needs Java',
  },
  accounting: { measures: "what the lab's accounting costs the client", positionals: { rounds: integer(7) } },
  footprint: { measures: 'the start time and the memory of a broker', positionals: { rounds: integer(3) } },
  database: {
    measures: "the worker's INSERT beside COPY and single rows",
    positionals: { rounds: integer(7), rows: integer(10_000) },
  },
  route: {
    measures: 'the CPU time of an order in the booking API, beside a raw Fastify route',
    positionals: { rounds: integer(7), requests: integer(3000) },
  },
  overload: {
    measures:
      'the orders that the booking API accepts when it is offered too many; with --crowd, beside the minimal sale',
    positionals: { checkout: folder },
    options: {
      crowd: flag,
      rates: value('300,600,1000,2000', positives),
      cpu: decimal(0.2, { min: 0.001, max: 1 }),
      seconds: decimal(15, { min: 1 }),
      connections: integer(512, { min: 1, max: 20_000 }),
    },
  },
  apis: {
    measures: 'what further API processes add',
    positionals: { checkouts: folders },
    options: {
      apis: value('1,3', positives),
      cpu: decimal(0.2, { min: 0.01, max: 1 }),
      rounds: integer(3),
      seconds: integer(25, { min: 1, max: 60 }),
      fans: optional('N', positive),
    },
    onlyByName: 'needs root',
  },
  'scale-out': {
    measures: 'a sale on Kafka and a Redis Cluster, while one API crashes',
    options: { fans: integer(3000), seats: integer(3000, { min: 1, max: 100_000 }) },
    onlyByName: 'needs Java and nginx',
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
  idle: {
    measures: 'the CPU time of the demo without visitors',
    positionals: { checkouts: folders },
    options: {
      seconds: integer(20, { min: 1, max: 600 }),
      rounds: integer(3, { min: 1, max: 100 }),
      'warm-up': integer(60, { min: 0, max: 3600 }),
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
  backlog: {
    measures: 'how fast the workers drain a backlog, also with a slow database',
    positionals: { checkouts: folders },
    options: {
      seconds: integer(20, { min: 0, max: 40 }),
      records: integer(10_000, { min: 1, max: 100_000 }),
      rounds: integer(5, { min: 0, max: 20 }),
    },
  },
  soak: {
    measures: 'how the memory of each process grows in a long sale',
    positionals: { duration: value('2m', (text) => parseDuration(text, { unit: 's', min: 40_000, max: 86_400_000 })) },
    options: { rate: integer(200, { min: 1, max: 2000 }) },
  },
  provider: {
    measures: 'a sale through a payment provider that is slow or limits its rate',
    positionals: { parts: choices('latency', 'limit', 'queue') },
    options: { rate: decimal(250, { min: 1 }), seconds: decimal(8, { min: 3 }), buyers: integer(20_000, { min: 400 }) },
  },
  settlement: {
    measures: 'how fast payments and mails drain through a slow provider, mail server or database',
    positionals: { parts: choices('provider', 'mail', 'database') },
    options: { delay: decimal(2000, { min: 1 }), rounds: integer(6), concurrency: integer(50) },
  },
  outages: {
    measures: 'the time from the end of an outage until the shop is whole, for each part and kind of fault',
    positionals: { parts: choices('postgres', 'redis', 'broker', 'provider', 'mail', 'all') },
    options: { faults: value(FAULTS.join(), faults), seconds: value('45', positives) },
  },
  generator: {
    measures: 'the CPU time of an order in the load generator, beside autocannon',
    positionals: { rounds: integer(7), perSecond: integer(10_000) },
  },
  web: {
    measures: "the shop's pages in Chromium, and the seat projector with 1,000 viewers",
    positionals: { repeats: integer(5), seconds: decimal(5) },
  },
  halls: {
    measures: 'how the cost of an event grows with its hall',
    options: {
      seats: value('10000,100000', (text) => parseList(text).map(hallSize)),
      seconds: integer(30, { min: 1, max: 3600 }),
    },
  },
  planner: {
    measures: 'the forecasts of the capacity planner beside real sales',
    positionals: { repeats: integer(1) },
  },
  start: {
    measures: 'the time until the installed package is ready',
    positionals: { checkout: folder },
    options: { rounds: integer(3, { min: 1, max: 100 }) },
  },
  figures: {
    measures: 'all published figures',
    positionals: { names: choices('sale', 'crowd', 'spike', 'kafka', 'followers', 'compose') },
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
