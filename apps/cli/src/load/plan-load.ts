/** A load test is a run of the lab at the ticketing level with one attempt per repeat. Only a list makes several cells. */
import { partitionKeyTypes } from '@seatlog/booking';
import { readEventFile } from '@seatlog/event-files';
import {
  callerPath,
  commandLine,
  type Curve,
  curveSchedule,
  curveSeconds,
  FAN_THRESHOLDS,
  isMeantToSellOut,
  LOAD_FIGURES,
  type LoadPlan,
  loadReaders,
  MAX_LATE_START_MS,
  MAX_OFFERED_RATE,
  parseInstant,
  parseMatrix,
  parseShard,
  parseStages,
  parseThreshold,
  type Plan,
  planRun,
  SEARCH_THRESHOLDS,
  type SettingDefinition,
  settingDefinitions,
  type Settings,
  SOLD_OUT_THRESHOLD,
  STALL_THRESHOLD,
  type Threshold,
  thresholdNames,
  ticketingLevel,
  unknownName,
} from '@seatlog/load-tests';
import { bareValue, InputError, inputAt, quoted, readTextFile } from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { UsageError } from '../failures.ts';
import { parseArrivalsCsv } from './arrivals-csv.ts';
import type { LoadOptions } from './load-command.ts';

const DEFAULT_SETTLE_SECONDS = 30;
const DEFAULT_SECONDS = '10';
const FIRST_RATE_OF_SEARCH = '100';
/** Cold processes keep up with a low rate, so they only need to open their connections. */
const WARM_UP = { seconds: 5, lowRate: 50, secondsAtLowRate: 1 };
/** The patience is that of the shop's pages. Fans in a long queue look at it only once a minute, so `settle` is longer. */
const FANS = { think: '12s', patience: '20s', mix: 'pairs=0.9+best=0.8+leaving=0.05', settle: 90 };
/** A list gets this long for each value, in addition to the load of its first test. */
const COMPARE_SECONDS = 75;
/** The further time for each value while one is about to win. A limit that the user has set is never extended. */
const OVERTIME_MS = 65_000;
/** A search for the pace overloads the shop on purpose, so it fails only if it has no answer. */
const PACE_THRESHOLD: Threshold = { name: 'foundPace', operator: '>', limit: 0, isDefault: true };
/** `80,120` is far too high for one pace, so it is a list. `1,500` stays ambiguous. */
const TWO_PACES = /^(0|\d{2,3}),[1-9]/;
const MAX_ARRIVALS_BYTES = 64 * 2 ** 20;
const MAX_START_DELAY_MS = 86_400_000;
const OWN_SHOP = [
  'partitions',
  'acks',
  'minIsr',
  'brokers',
  'apis',
  'workers',
  'key',
  'mode',
  'workPerSeat',
  'replicaDistance',
  'providerLatency',
  'providerP99',
  'providerLimit',
  'providerFaults',
  'web',
  'warmUp',
  'fault',
  'data',
] as const;

const flag = (name: string): string => `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

const hasFans = ({ fans, profile = '' }: LoadOptions): boolean =>
  fans !== undefined || bareValue(profile).toLowerCase() === 'fans';

const findsPace = ({ pace = '' }: LoadOptions): boolean => bareValue(pace).toLowerCase() === 'find';

export function planLoad(given: LoadOptions, args: readonly string[], note: (line: string) => void = () => {}): Plan {
  const options = { ...defaultsOfModes(given), ...given };
  checkCombination(options);
  const lists = listsOf(options);
  const load = loadPlanOf(options, note);
  const { target, shard } = load;
  const settings = { ...settingsOf(options, load), ...(hasFans(options) && fanSettings(options)), ...lists };
  const matrix = parseMatrix(Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)));
  const { name: givenName = 'load' } = options;
  const name = shard === undefined ? givenName : `${givenName}-${shard.index}of${shard.count}`;
  if (name === 'last') throw new UsageError('--name last would mean the latest run', 'choose another name');
  const plan = planRun(matrix, { name, command: commandLine('load', args) });
  const planned = plan.cells[0]?.settings as Settings;
  if (load.findsPace && plan.cells.length > 1)
    throw new UsageError('--pace find cannot be used with a list', 'run one search for each value');
  if (planned.rate === 'auto' && (target !== undefined || load.findsLimit))
    throw new UsageError(
      '--rate needs a number here',
      'use --find-limit without --rate to search for the highest rate',
    );
  if (options.think !== undefined && plan.cells.every(({ settings }) => !['page', 'fans'].includes(settings.profile)))
    throw new UsageError('--think needs buyers who fill a basket', 'add --profile page, or use --fans');
  if (options.minIsr !== undefined && plan.cells.every(({ settings }) => settings.brokers === 1))
    throw new UsageError('--min-isr needs three brokers', 'remove --brokers 1');
  if (Math.round(Number(planned.rate) * planned.seconds) === 0)
    throw new UsageError('no buyer would arrive', 'use a higher rate or a longer test');
  // An experiment measures its baseline twice per round. A load test has exactly its repeats.
  const order = plan.order
    .filter(({ twin }) => !twin)
    .map((attempt, index) => ({ ...attempt, place: (index % plan.cells.length) + 1 }));
  // They describe the temporary shop.
  const notes = target === undefined ? plan.notes : [];
  const thresholds = withDefaults(load.thresholds, load.findsPace ? [PACE_THRESHOLD] : guardsOf(planned));
  const compareForMs = timeLimitOf({ ...plan, load }, options);
  const overtimeMs = compareForMs && options.for === undefined ? OVERTIME_MS * plan.cells.length : undefined;
  return { ...plan, order, notes, load: { ...load, thresholds, compareForMs, overtimeMs } };
}

/** Returns undefined if the run has exactly its repeats. Only a list that is measured in bursts has a time limit. */
function timeLimitOf(plan: Plan, options: LoadOptions): number | undefined {
  const { cells, dimensions } = plan;
  const takesBursts =
    cells.length > 1 &&
    dimensions.some(({ name }) => name !== 'mode') &&
    cells.every(({ settings }) => settings.fault === 'none') &&
    ticketingLevel().takesTurns?.(plan) === true;
  if (!takesBursts && options.for !== undefined)
    throw new UsageError('--for needs a list that is measured in bursts', 'use --repeats instead');
  if (!takesBursts || (options.repeats ?? options.startAt) !== undefined) return undefined;
  return 1000 * (options.for ?? cells.reduce((sum, { settings }) => sum + COMPARE_SECONDS + settings.seconds, 0));
}

/** A list of modes is the experiment "With and without the log". The database stalls, unless it is slow instead. */
function defaultsOfModes(options: LoadOptions): Partial<LoadOptions> {
  const { mode, target, findLimit, stages, arrivals, duration, workPerSeat } = options;
  if (mode === undefined || target !== undefined || findLimit || (listsOf(options)['mode']?.length ?? 0) < 2) return {};
  const hasCurve = (stages ?? arrivals ?? options.fans) !== undefined;
  return {
    ...(!hasCurve && { rate: '20', ...(duration === undefined && { seconds: '12' }) }),
    ...(workPerSeat === undefined && { fault: ['stall-postgres'] }),
  };
}

function settingsOf(options: LoadOptions, load: LoadPlan): Record<string, string | number | undefined> {
  const { curve, target } = load;
  const { crowd, patience, mix = crowd ? 'pairs=0' : undefined } = options;
  const {
    fault = [],
    warmUp = defaultWarmUp(options),
    brokers = (options.replicaDistance ?? options.minIsr) === undefined ? '1' : '3',
  } = options;
  const { partitions, acks, workers, seats, connections, seed, think } = options;
  const duration = curve === undefined ? 0 : Math.ceil(curveSeconds(curve));
  return {
    ...{ partitions, acks, workers, seats, mix, connections, seed, think, brokers, patience },
    level: 'ticketing',
    repeats: options.repeats ?? 1,
    profile: options.profile ?? defaultProfile(options),
    rate:
      curve === undefined ? (options.rate ?? FIRST_RATE_OF_SEARCH) : Math.ceil(curveSchedule(curve).count / duration),
    seconds: curve === undefined ? (options.seconds ?? options.duration ?? DEFAULT_SECONDS) : duration,
    'warm-up': target === undefined ? warmUp : 0,
    fault: fault.join('+') || 'none',
    durability: durabilityOf(options, load),
    'keep-alive': options.keepAlive ? 'on' : 'off',
    crowd: crowd ? 'on' : 'off',
    pace: load.findsPace ? undefined : options.pace,
    dates: datesOf(options, load),
    'min-isr': options.minIsr,
    apis: options.apis,
    key: options.key,
    mode: options.mode,
    'work-per-seat': options.workPerSeat,
    'replica-distance': options.replicaDistance,
    'provider-latency': options.providerLatency,
    'provider-p99': options.providerP99,
    'provider-limit': options.providerLimit,
    'provider-faults': options.providerFaults?.replaceAll(',', '+'),
    web: options.web ? 'on' : 'off',
  };
}

/** Brokers that the test does not start keep their own configuration. */
function durabilityOf({ fsync }: LoadOptions, { target }: LoadPlan): Settings['durability'] {
  return fsync && target === undefined && externalServices().brokers === undefined ? 'synced' : 'page-cache';
}

function datesOf({ dates }: LoadOptions, { target, event }: LoadPlan): string | number | undefined {
  return target === undefined ? dates : event?.split(',').length;
}

function fanSettings(options: LoadOptions): Record<string, string | number> {
  const {
    fans,
    mix,
    think = FANS.think,
    patience = FANS.patience,
    duration = DEFAULT_SECONDS,
    seconds = duration,
  } = options;
  const settings = { profile: 'fans', think, patience, mix: mix === undefined ? FANS.mix : `${FANS.mix}+${mix}` };
  if (fans === undefined) return settings;
  return { ...settings, rate: fans / inputAt('--seconds', () => settingDefinitions.seconds.parse(seconds)) };
}

/** Each buyer of a crowd sends one order, wherever the shop runs. */
function defaultProfile({ target, crowd }: LoadOptions): string {
  return target === undefined || crowd ? 'constant' : 'page';
}

function defaultWarmUp({ crowd, rate, findLimit }: LoadOptions): number {
  if (crowd) return 0;
  return !findLimit && Number(rate) <= WARM_UP.lowRate ? WARM_UP.secondsAtLowRate : WARM_UP.seconds;
}

/** The user's own threshold on a figure replaces the default one. */
export function withDefaults(thresholds: readonly Threshold[], defaults: readonly Threshold[]): Threshold[] {
  return [...thresholds, ...defaults.filter(({ name }) => !thresholds.some((one) => one.name === name))];
}

/** A fault is expected to stop the confirmations, and whoever sets `--seats` may want to see them sell out. */
function guardsOf(settings: Settings): Threshold[] {
  return [
    ...(settings.profile === 'fans' ? FAN_THRESHOLDS : []),
    ...(settings.fault === 'none' ? [STALL_THRESHOLD] : []),
    ...(settings.seats > 0 || isMeantToSellOut(settings) ? [] : [SOLD_OUT_THRESHOLD]),
  ];
}

/** Returns the settings that have a list of values. The lab's own messages would recommend rates that a load test does not take. */
function listsOf(options: LoadOptions): Record<string, string[]> {
  const lists: Record<string, string[]> = {};
  for (const [option, text] of Object.entries(options)) {
    const name = option === 'duration' ? 'seconds' : flag(option).slice(2);
    if (typeof text !== 'string' || !Object.hasOwn(settingDefinitions, name)) continue;
    const { parse, accepts }: SettingDefinition = settingDefinitions[name as keyof typeof settingDefinitions];
    const accept = (value: string): boolean => {
      try {
        const parsed = parse(value);
        if (name === 'key') return partitionKeyTypes.some((type) => type === parsed);
        return name !== 'rate' || (parsed !== 'max' && parsed !== 0);
      } catch (error) {
        if (!(error instanceof InputError) || error.code === 'AMBIGUOUS_VALUE') throw error;
        return false;
      }
    };
    if (option === 'pace' && findsPace(options)) continue;
    if (!(option === 'pace' && TWO_PACES.test(text)) && accept(text)) continue;
    const values = text
      .replaceAll(/[[\]\s]/g, '')
      .replace(/,$/, '')
      .split(',');
    // A rate of 0,5 is a decimal, and is refused with its 0.
    if (values.every(accept) && options.target === undefined) lists[name] = values;
    else {
      const expected =
        {
          rate: `a number above 0 and up to ${MAX_OFFERED_RATE}, such as 500 or 0.5`,
          pace: `find or ${accepts}`,
          key: `one of ${partitionKeyTypes.join(', ')}`,
        }[name] ?? accepts;
      const hint = values.every(accept)
        ? 'only a test without --target compares a list'
        : 'see seatlog load --help-all';
      throw new UsageError(`${flag(option)} must be ${expected}, not ${quoted(text)}`, hint);
    }
  }
  if ((lists['acks']?.length ?? 0) < 2) return lists;
  if (options.brokers?.trim() === '1')
    throw new UsageError('one broker cannot show a difference between acks', 'remove --brokers 1');
  return options.brokers === undefined ? { ...lists, brokers: ['3'] } : lists;
}

export function parseThresholds(texts: readonly string[], findsLimit = false): Threshold[] {
  const known = findsLimit
    ? Object.keys(loadReaders)
    : [...new Set([...Object.keys(loadReaders), ...LOAD_FIGURES, ...thresholdNames(ticketingLevel())])];
  return texts.map((text) => {
    const threshold = inputAt('--threshold', () => parseThreshold(text));
    if (!known.includes(threshold.name)) throw unknownName('threshold', threshold.name, known);
    return threshold;
  });
}

function checkCombination(options: LoadOptions): void {
  const given = (...names: readonly (keyof LoadOptions)[]): string[] =>
    names.filter((name) => options[name] !== undefined && options[name] !== false).map(flag);
  const exclude = ([first]: readonly string[], [second]: readonly string[], hint: string): void => {
    if (first !== undefined && second !== undefined)
      throw new UsageError(`${first} cannot be used with ${second}`, hint);
  };
  const need = ([first]: readonly string[], name: keyof LoadOptions, hint: string): void => {
    if (first !== undefined && given(name).length === 0) throw new UsageError(`${first} needs ${flag(name)}`, hint);
  };
  exclude(
    [...given(...OWN_SHOP), ...(options.fsync ? [] : ['--no-fsync'])],
    given('target'),
    'it applies only to the temporary shop that the test starts without a target',
  );
  exclude(given('dates'), given('target'), 'name its test events instead, as in --event may-1,may-2');
  exclude(given('stages'), given('arrivals'), 'choose one');
  exclude(given('seconds'), given('duration'), 'they mean the same, so choose one');
  exclude(given('for'), given('repeats'), 'both say when a list ends, so choose one');
  exclude(given('repeats', 'for'), given('shard', 'startAt'), 'only the first repeat could start at that time');
  exclude(
    given('stages', 'arrivals'),
    given('rate', 'seconds', 'duration', 'findLimit'),
    'both determine the arrivals, so choose one',
  );
  exclude(given('findLimit'), given('shard', 'fault'), 'find the limit first, and then use --rate instead');
  if (options.target === undefined) exclude(given('seats'), given('event'), 'the event file has the seats');
  const fans = hasFans(options) ? [...given('fans'), '--profile fans'] : [];
  exclude(
    given('fans'),
    given('rate', 'stages', 'arrivals', 'profile'),
    'for other arrivals, use --profile fans instead of --fans',
  );
  exclude(fans, given('findLimit', 'shard', 'warmUp'), 'a rehearsal is one whole sale from one machine');
  if (options.target !== undefined) exclude(fans, given('seats'), "fans buy all seats of the target's event");
  exclude(
    [...given('crowd'), ...fans],
    [...given('connections'), ...(options.keepAlive ? [] : ['--no-keep-alive'])],
    'the buyers of a crowd share no connections',
  );
  if (findsPace(options) && fans.length === 0)
    throw new UsageError('--pace find needs --fans', 'use it as in --fans 12000 --seats 20000 --pace find');
  exclude(findsPace(options) ? ['--pace find'] : [], given('fault'), 'find the pace first, and then use its number');
  exclude(given('pace'), given('shard'), 'set the pace in the console of the shop instead');
  if (fans.length === 0) need(given('patience'), 'crowd', 'only the buyers of a crowd have one');
  need(given('speed'), 'arrivals', 'it changes the speed of a recording');
  need(
    given('shard', 'check', 'settle'),
    'target',
    'a temporary shop has one generator, and always gets the full audit',
  );
  need(given('shard'), 'startAt', 'give all shards the same time, such as the value of $(($(date +%s) + 60))');
  if (given('rate', 'fans', 'stages', 'arrivals', 'findLimit').length === 0)
    throw new UsageError(
      "required option '--rate <n>' not specified",
      'use --rate, --fans, --stages, --arrivals or --find-limit',
    );
}

function loadPlanOf(options: LoadOptions, note: (line: string) => void): LoadPlan {
  const { target, event, shard, startAt, findLimit, threshold = [] } = options;
  const { settle = hasFans(options) ? FANS.settle : DEFAULT_SETTLE_SECONDS } = options;
  if (target !== undefined && new URL(target).username !== '')
    throw new UsageError(
      '--target contains a user name',
      "remove it; the header Authorization carries the buyer's session",
    );
  const start = startAt === undefined ? undefined : inputAt('--start-at', () => parseInstant(startAt));
  if (start !== undefined && (start < Date.now() - MAX_LATE_START_MS || start > Date.now() + MAX_START_DELAY_MS)) {
    const hint = `it is ${new Date().toISOString().slice(0, 19)}Z, and a time without a zone is in UTC`;
    throw new UsageError(`--start-at ${startAt} is not within the next 24 hours`, hint);
  }
  // Its problems have lines and hints, which a report would not show.
  if (event !== undefined && target === undefined) readEventFile(callerPath(event));
  const thresholds = parseThresholds(threshold, findLimit);
  // A step in which all requests fail quickly, or buyers queue, must not count as held.
  const defaults = findLimit ? SEARCH_THRESHOLDS : [];
  const isMissing = ({ name }: Threshold): boolean =>
    name === 'p99Ms' ? thresholds.length === 0 : !thresholds.some((one) => name.startsWith(one.name));
  return {
    target,
    event: event === undefined ? undefined : target === undefined ? callerPath(event) : eventIdsIn(event).join(),
    curve: curveOf(options, note),
    shard: shard === undefined ? undefined : inputAt('--shard', () => parseShard(shard)),
    startAt: start,
    findsLimit: findLimit || undefined,
    findsPace: findsPace(options) || undefined,
    thresholds: [...thresholds, ...defaults.filter(isMissing)],
    settleMs: settle * 1000,
  };
}

function eventIdsIn(list: string): string[] {
  return [...new Set(bareValue(list).split(/[\s,]+/))].filter((eventId) => eventId !== '');
}

function curveOf({ stages, arrivals, speed = 1 }: LoadOptions, note: (line: string) => void): Curve | undefined {
  const curve =
    stages !== undefined
      ? inputAt('--stages', () => parseStages(stages))
      : arrivals &&
        parseArrivalsCsv(readTextFile(callerPath(arrivals), { maxBytes: MAX_ARRIVALS_BYTES }), arrivals, speed, note);
  if (curve === undefined) return undefined;
  if (curve !== '' && curveSchedule(curve).count > 0) return curve;
  throw new UsageError('no buyer would arrive', 'use a rate or count above 0');
}
