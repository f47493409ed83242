/**
 * The options of `seatlog load`, which are also the keys of a study. All values are text until `planLoad` parses them, so
 * the command line, a file and the console accept the same. Every command loads this file, so it imports nothing.
 */

export interface OptionDefinition {
  /** Its placeholder in the help. A switch has none. */
  readonly value?: string;
  readonly help: string;
  readonly isRepeatable?: true;
}

/** They say where a study runs and what it writes, so a single question cannot have them. */
export const RUN_OPTIONS = {
  target: { value: 'url', help: 'address of a running shop (default: $SEATLOG_TARGET, or start a temporary one)' },
  driver: { value: 'file', help: 'a module through which the buyers order from a service of your own' },
  topic: { value: 'name', help: "with --driver: the topic of the service's orders" },
  group: { value: 'name', help: 'with --topic: the consumer group of its workers' },
  'results-topic': { value: 'name', help: 'with --topic: the topic to which its outbox publishes the decisions' },
  payments: { help: 'with a service in a study: give it the simulated payment provider, and audit the money' },
  check: {
    value: 'scope',
    help: 'of a target: outside or full (default: full for the demo, or if the variables name the stores)',
  },
  name: { value: 'name', help: "name of the run, for seatlog load compare (default: the study's, or load)" },
  only: { value: 'questions', help: 'run only these questions of the study, as in acks or acks,worker' },
  shard: { value: 'i/n', help: 'send only this part of the arrivals; see seatlog load merge' },
  'start-at': { value: 'time', help: 'start at this time in ISO 8601, or in seconds since 1970' },
  'dry-run': { help: 'only check the options, and print the study as it was understood' },
  junit: { value: 'file', help: 'write the checks and the thresholds as JUnit XML' },
  json: { help: 'write an event per second and the result to stdout, and everything else to stderr' },
  results: { value: 'folder', help: 'folder for the run and its report (default: .data/lab)' },
  data: { value: 'folder', help: 'keep the data and the logs of a temporary shop in this folder' },
  'no-build': { help: 'in a checkout: use the existing build of the apps' },
} as const satisfies Record<string, OptionDefinition>;

export const BUYER_OPTIONS = {
  rate: { value: 'n', help: 'buyers per second, such as 500 or 0.5; they do not wait for earlier responses' },
  seconds: { value: 'n', help: 'duration of the measurement (default: 10)' },
  duration: { value: 'time', help: 'the same, as in 90s or 5m' },
  stages: { value: 'list', help: 'instead of both: durations with a rate or a ramp, as in 10s:0-500,1m:500,10s:500-0' },
  arrivals: {
    value: 'file',
    help: 'instead of both: a CSV file with the time of each arrival, or with times and counts',
  },
  speed: { value: 'factor', help: 'play --arrivals faster or slower (default: 1)' },
  'find-limit': { help: 'raise the rate until a threshold breaks, from --rate (100) in steps of --seconds' },
  fans: {
    value: 'n',
    help: 'rehearse a whole sale: this many fans arrive within --seconds (10), and do what a browser does',
  },
  pace: {
    value: 'n|find',
    help: 'orders per second for which the shop admits buyers, on all dates together (default: 0, which leaves it to the shop); with --fans, find raises it in steps, and reports the highest that held',
  },
  event: {
    value: 'id|file',
    help: 'a test event of the target, or for fans several, as in may-1,may-2; without --target, an event file',
  },
  seats: {
    value: 'n',
    help: 'seats on sale, on all dates together (default: as in the profile, or enough for all buyers and at least 20000)',
  },
  profile: {
    value: 'name',
    help: 'fans, page, constant, peak, opening-rush, hot-seat, zipf, polling-storm, abandoned-holds, cancel-and-rebuy, soak, queue or queue-polls (default: page for a target, and constant for a temporary shop or with --crowd)',
  },
  think: {
    value: 'time',
    help: 'mean time from the basket to the payment in the profile page (default: 2s), or from the seat map for fans (12s)',
  },
  mix: {
    value: 'shares',
    help: 'buyers who request two seats or one of 20 popular seats, whose card is declined, who let the shop choose, who leave, and fans who come before the sale opens or through the front page (default: pairs=0.5,popular=0,declined=0,best=0.5,leaving=0.1; for fans, pairs=0.9,best=0.8,leaving=0.05,early=0.1, and front=0.2 with several dates); a driver takes only pairs, and fours for orders of four seats (default: 0)',
  },
  crowd: {
    help: 'a spike without a warm-up: each buyer orders one seat on a connection of their own, waits for Retry-After, and tries another seat after a taken one',
  },
  patience: {
    value: 'time',
    help: 'how long a buyer of --crowd (default: 60s) or --driver (10s) keeps trying, or a fan waits for a response (20s)',
  },
  connections: { value: 'n', help: 'connections that the buyers share without --crowd (default: 512)' },
  'no-keep-alive': { help: 'open each of these connections again for every request' },
  seed: { value: 'n', help: 'random seed; the same seed repeats the same requests' },
  repeats: { value: 'n', help: 'run each test this many times; each one must pass (default: 1)' },
  settle: {
    value: 'time',
    help: 'how long the test of a target or a driver waits at its end while no order is accepted or decided (default: 30s; 90s for fans)',
  },
  threshold: {
    value: 'rule',
    help: "a limit such as 'p99Ms<250' or 'failedBuyerShare<1%' (repeatable)",
    isRepeatable: true,
  },
} as const satisfies Record<string, OptionDefinition>;

/** They describe the temporary shop, so they cannot be used with a target. */
export const SHOP_OPTIONS = {
  partitions: { value: 'n', help: 'partitions of reservation-events (default: 6)' },
  workers: { value: 'n', help: 'number of reservation worker processes (default: 1)' },
  key: { value: 'key', help: 'key of the records: seat (default), section, event or user' },
  acks: { value: 'acks', help: 'acks of the producer in the booking API: all (default), 1 or 0' },
  'min-isr': {
    value: 'n',
    help: 'min.insync.replicas of reservation-events: 1, 2 (default) or 3; implies --brokers 3',
  },
  brokers: {
    value: 'n',
    help: 'number of brokers: 1, or 3 that replicate all topics (default: 1, and 3 for a list of --acks)',
  },
  apis: {
    value: 'n',
    help: 'number of API processes; those of the shop share one address, which needs Linux (default: 1)',
  },
  dates: {
    value: 'n',
    help: 'with fans: events that go on sale together, of which the first is the most popular (default: 1)',
  },
  mode: {
    value: 'mode',
    help: 'async stores an order through the log (default), and sync during the request; the study buffer compares them',
  },
  guards: {
    value: 'guards',
    help: 'what prevents a second sale of a seat: all (default), only the unique index, or none',
  },
  'work-per-seat': {
    value: 'time',
    help: 'simulated time that it takes to store each seat, such as 50ms (default: none)',
  },
  'replica-distance': {
    value: 'time',
    help: 'simulated delay between the brokers: one-rack, two-zones, two-regions or a time; implies --brokers 3',
  },
  'provider-latency': {
    value: 'time',
    help: 'median latency of the payment provider, such as 800ms (default: an instant one inside the apps)',
  },
  'provider-p99': { value: 'time', help: 'p99 of that latency (default: it is constant)' },
  'provider-limit': { value: 'n', help: 'requests per second that the provider allows' },
  'provider-faults': {
    value: 'shares',
    help: 'its shares of declined, challenged, lost, errors, late-webhooks, doubled-webhooks and missing-webhooks, as in lost=0.05,challenged=0.1',
  },
  web: { help: 'also run the seat projector and the console' },
  'warm-up': {
    value: 'n',
    help: 'minimum seconds at half the rate before the measurement (default: 5; 1 up to --rate 50; 0 with --crowd)',
  },
  'no-fsync': { help: 'turn off all syncs of the temporary shop' },
  fault: {
    value: 'name',
    help: 'a failure during the sale, such as kill-leader@5s or kill:booking-api@4s (repeatable)',
    isRepeatable: true,
  },
  'session-timeout': {
    value: 'time',
    help: 'how long a silent broker stays a leader, its broker.session.timeout.ms (default: 5s, as in Compose); implies --brokers 3',
  },
} as const satisfies Record<string, OptionDefinition>;

const options = { ...RUN_OPTIONS, ...BUYER_OPTIONS, ...SHOP_OPTIONS };

export type OptionName = keyof typeof options;
export const LOAD_OPTIONS: Readonly<Record<OptionName, OptionDefinition>> = options;
/** They are written as `pairs=0.5,popular=0.1`, or as a map. */
export const SHARES: readonly OptionName[] = ['mix', 'provider-faults'];
export const isOptionName = (name: string): name is OptionName => Object.hasOwn(options, name);

export type LoadOptions = {
  readonly [Name in OptionName]?: (typeof options)[Name] extends { isRepeatable: true }
    ? readonly string[]
    : (typeof options)[Name] extends { value: string }
      ? string
      : true;
};

/** One use of an option. */
export interface Entry {
  readonly name: OptionName;
  /** `false` turns off a switch that the shared options have set. */
  readonly value: string | boolean;
  /** Such as `study.yaml, line 4`. The command line has none. */
  readonly place?: string;
}
