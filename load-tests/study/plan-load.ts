/** Plans one question. It is a run at the ticketing level with one attempt per repeat, and only a list makes several cells. */
import { partitionKeyTypes } from '@seatlog/booking';
import { readEventFile } from '@seatlog/event-files';
import {
  bareValue,
  InputError,
  inputAt,
  OperationError,
  parseBaseUrl,
  parseChoice,
  parseDuration,
  parseInteger,
  parseNumber,
  quoted,
} from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { type Curve, curveSchedule, curveSeconds } from '../engine/generator/arrival-schedule.ts';
import { createPlan, type Origin } from '../engine/plan/create-plan.ts';
import {
  type LoadPlan,
  MAX_LATE_START_MS,
  parseInstant,
  parseShard,
  parseStages,
  parseThreshold,
  type Service,
  type Threshold,
} from '../engine/plan/load-plan.ts';
import { isSettingName, parseMatrix, unknownName } from '../engine/plan/matrix.ts';
import type { Plan } from '../engine/plan/plan.ts';
import {
  MAX_OFFERED_RATE,
  type SettingDefinition,
  settingDefinitions,
  type Settings,
} from '../engine/plan/settings.ts';
import { loadReaders } from '../engine/statistics/load-figures.ts';
import { thresholdNames } from '../lab.ts';
import { ticketingLevel } from '../levels/sale/ticketing-level.ts';
import { LOAD_FIGURES } from '../report/load/test-result.ts';
import { checkCombination, findsPace, hasFans } from './combinations.ts';
import { drivenLevel, drivenPlanOf } from './plan-service.ts';
import type { LoadOptions } from './load-options.ts';

const DEFAULT_SETTLE_SECONDS = 30;
const DEFAULT_SECONDS = '10';
const FIRST_RATE_OF_SEARCH = '100';
/** Cold processes keep up with a low rate, so they only need to open their connections. */
const WARM_UP = { seconds: 5, lowRate: 50, secondsAtLowRate: 1 };
/** The patience is that of the shop's pages. Fans in a long queue look at it only once a minute, so `settle` is longer. */
const FANS = { think: '12s', patience: '20s', mix: 'pairs=0.9+best=0.8+leaving=0.05', settle: 90 };
/** `80,120` is far too high for one pace, so it is a list. `1,500` stays ambiguous. */
const TWO_PACES = /^(0|\d{2,3}),[1-9]/;
const MAX_START_DELAY_MS = 86_400_000;
const MAX_FANS = 300_000;
/** The stall delays the tickets in both modes, so only the response can tell them apart. */
const STALL = { fault: ['stall-postgres'], threshold: ['p99Ms<1s', 'confirmP99Ms<15s'] };

/** With `speed` 2, the same buyers arrive in half the time. */
export type ArrivalsReader = (file: string, speed: number) => Curve;

export function nameOf({ name, shard }: LoadOptions, defaultName: string): string {
  if (name === 'last') throw new OperationError('--name last would mean the latest run', 'choose another name');
  const part = parsed('shard', shard, parseShard);
  return `${name ?? defaultName}${part ? `-${part.index}of${part.count}` : ''}`;
}

function parsed<Value>(name: keyof LoadOptions, text: string | undefined, parse: (text: string) => Value) {
  return text === undefined ? undefined : inputAt(`--${name}`, () => parse(text));
}

/** The paths in `given` are absolute. */
export function planLoad(
  given: LoadOptions,
  origin: Omit<Origin, 'seed'>,
  readArrivals?: ArrivalsReader,
  service?: Service,
): Plan {
  const options = { ...defaultsOfModes(given), ...given };
  checkCombination(options);
  const lists = listsOf(options);
  const load = { ...loadPlanOf(options, readArrivals), ...drivenPlanOf(options, service) };
  const settings = { ...settingsOf(options, load), ...(hasFans(options) && fanSettings(options)), ...lists };
  const matrix = parseMatrix(Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)));
  const plan = createPlan(matrix, drivenLevel(ticketingLevel(), load), externalServices(), {
    ...origin,
    seed: matrix.seed ?? 0,
  });
  const planned = plan.cells[0]?.settings as Settings;
  if (load.findsPace && plan.cells.length > 1)
    throw new OperationError('--pace find cannot be used with a list', 'run one search for each value');
  if (options.think !== undefined && plan.cells.every(({ settings }) => !['page', 'fans'].includes(settings.profile)))
    throw new OperationError('--think needs buyers who fill a basket', 'add --profile page, or use --fans');
  if (options['min-isr'] !== undefined && plan.cells.every(({ settings }) => settings.brokers === 1))
    throw new OperationError('--min-isr needs three brokers', 'remove --brokers 1');
  if (Math.round(Number(planned.rate) * planned.seconds) === 0)
    throw new OperationError('no buyer would arrive', 'use a higher rate or a longer test');
  // The notes describe the temporary shop.
  return { ...plan, notes: load.target === undefined ? plan.notes : [], load };
}

/** A list of modes is the experiment "With and without the log". The database stalls, unless it is slow instead. */
function defaultsOfModes(options: LoadOptions): Partial<LoadOptions> {
  const { mode, target, 'find-limit': findLimit, stages, arrivals, duration, 'work-per-seat': workPerSeat } = options;
  if (mode === undefined || target !== undefined || findLimit || (listsOf(options)['mode']?.length ?? 0) < 2) return {};
  const hasCurve = (stages ?? arrivals ?? options.fans) !== undefined;
  return {
    ...(!hasCurve && { rate: '20', ...(duration === undefined && { seconds: '12' }) }),
    ...((workPerSeat ?? options.fault) === undefined && STALL),
  };
}

function settingsOf(options: LoadOptions, load: LoadPlan): Record<string, unknown> {
  const { target } = load;
  const { crowd, fault = [] } = options;
  const hasReplicas = (options['replica-distance'] ?? options['min-isr'] ?? options['session-timeout']) !== undefined;
  if (fault.length > 1 && fault.includes('none'))
    throw new OperationError('all faults of --fault occur in one test', 'to compare with none, ask two questions');
  return {
    ...Object.fromEntries(Object.entries(options).filter(([name]) => isSettingName(name))),
    level: 'ticketing',
    seed: options.seed,
    repeats: options.repeats ?? 1,
    brokers: options.brokers ?? (hasReplicas ? '3' : '1'),
    profile: options.profile ?? defaultProfile(options),
    mix: options.mix ?? (crowd && 'pairs=0'),
    ...arrivalSettings(options, load),
    'warm-up': target === undefined ? (options['warm-up'] ?? defaultWarmUp(options)) : 0,
    fault: fault.join('+') || 'none',
    durability: target === undefined && !options['no-fsync'] ? 'synced' : 'page-cache',
    'keep-alive': options['no-keep-alive'] ? 'off' : 'on',
    pace: load.findsPace ? undefined : options.pace,
    dates: datesOf(options, load),
    'provider-faults': options['provider-faults']?.replaceAll(/,\s*/g, '+'),
  };
}

function arrivalSettings(options: LoadOptions, { curve }: LoadPlan): Record<'rate' | 'seconds', string | number> {
  const { rate = FIRST_RATE_OF_SEARCH, duration = DEFAULT_SECONDS } = options;
  if (curve === undefined) return { rate, seconds: options.seconds ?? duration };
  const seconds = Math.ceil(curveSeconds(curve));
  return { rate: Math.ceil(curveSchedule(curve).count / seconds), seconds };
}

function datesOf({ dates }: LoadOptions, { target, event }: LoadPlan): string | number | undefined {
  return target === undefined ? dates : event?.split(',').length;
}

function fanSettings(options: LoadOptions): Record<string, string | number> {
  const fans = parsed('fans', options.fans, (text) => parseInteger(text, { min: 1, max: MAX_FANS }));
  const { mix, think = FANS.think, patience = FANS.patience, duration = DEFAULT_SECONDS, seconds = duration } = options;
  const settings = { profile: 'fans', think, patience, mix: mix === undefined ? FANS.mix : `${FANS.mix}+${mix}` };
  if (fans === undefined) return settings;
  return { ...settings, rate: fans / inputAt('--seconds', () => settingDefinitions.seconds.parse(seconds)) };
}

/** Each buyer of a crowd sends one order, wherever the shop runs. */
function defaultProfile({ target, crowd, driver }: LoadOptions): string {
  return target === undefined || crowd || driver !== undefined ? 'constant' : 'page';
}

function defaultWarmUp({ crowd, rate, 'find-limit': findLimit }: LoadOptions): number {
  if (crowd) return 0;
  return !findLimit && Number(rate) <= WARM_UP.lowRate ? WARM_UP.secondsAtLowRate : WARM_UP.seconds;
}

/** Returns the settings that have a list of values. The lab's own messages would recommend rates that a load test does not take. */
function listsOf(options: LoadOptions): Record<string, string[]> {
  const lists: Record<string, string[]> = {};
  for (const [option, text] of Object.entries(options)) {
    const name = option === 'duration' ? 'seconds' : option;
    if (typeof text !== 'string' || !isSettingName(name)) continue;
    const { parse, accepts }: SettingDefinition = settingDefinitions[name];
    const accept = (value: string): boolean => {
      try {
        const setting = parse(value);
        if (name === 'key') return partitionKeyTypes.some((type) => type === setting);
        return name !== 'rate' || Number(setting) > 0;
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
      const expected: Partial<Record<string, string>> = {
        rate: `a number above 0 and up to ${MAX_OFFERED_RATE}, such as 500 or 0.5`,
        pace: `find or ${accepts}`,
        key: `one of ${partitionKeyTypes.join(', ')}`,
      };
      const hint = values.every(accept)
        ? 'only a test without --target compares a list'
        : 'see seatlog load --help-all';
      throw new OperationError(`--${option} must be ${expected[name] ?? accepts}, not ${quoted(text)}`, hint);
    }
  }
  if ((lists['acks']?.length ?? 0) < 2) return lists;
  if (options.brokers?.trim() === '1')
    throw new OperationError('one broker cannot show a difference between acks', 'remove --brokers 1');
  return options.brokers === undefined ? { ...lists, brokers: ['3'] } : lists;
}

export function parseThresholds(texts: readonly string[], findsLimit = false): Threshold[] {
  const known = findsLimit
    ? Object.keys(loadReaders)
    : [...new Set([...Object.keys(loadReaders), ...LOAD_FIGURES, ...thresholdNames(ticketingLevel())])];
  return texts.map((text) => {
    // The name decides the unit, so it is checked first.
    const [, name] = /^\W*(\w+)\s*[<>≤≥]/.exec(text) ?? [];
    if (name !== undefined && !known.includes(name)) throw unknownName('threshold', name, known);
    return inputAt('--threshold', () => parseThreshold(text));
  });
}

function loadPlanOf(options: LoadOptions, readArrivals?: ArrivalsReader): LoadPlan {
  const { event, 'start-at': startAt, 'find-limit': findLimit, threshold = [] } = options;
  const target = parsed('target', options.target, parseBaseUrl);
  const settleMs = parsed('settle', options.settle, (text) => parseDuration(text, { unit: 's', max: 3_600_000 }));
  parsed('check', options.check, (text) => parseChoice(text, ['outside', 'full']));
  if (target !== undefined && new URL(target).username !== '')
    throw new OperationError(
      '--target contains a user name',
      "remove it; the header Authorization carries the buyer's session",
    );
  const start = parsed('start-at', startAt, parseInstant);
  if (start !== undefined && (start < Date.now() - MAX_LATE_START_MS || start > Date.now() + MAX_START_DELAY_MS)) {
    const hint = `it is ${new Date().toISOString().slice(0, 19)}Z, and a time without a zone is in UTC`;
    throw new OperationError(`--start-at ${startAt} is not within the next 24 hours`, hint);
  }
  // Its problems have lines and hints, which a report would not show.
  if (event !== undefined && target === undefined) readEventFile(event);
  return {
    target,
    event: event === undefined || target === undefined ? event : eventIdsIn(event).join(),
    curve: curveOf(options, readArrivals),
    shard: parsed('shard', options.shard, parseShard),
    startAt: start,
    findsLimit: findLimit,
    findsPace: findsPace(options) || undefined,
    thresholds: parseThresholds(threshold, findLimit),
    settleMs: settleMs ?? 1000 * (hasFans(options) ? FANS.settle : DEFAULT_SETTLE_SECONDS),
  };
}

function eventIdsIn(list: string): string[] {
  return [...new Set(bareValue(list).split(/[\s,]+/))].filter((eventId) => eventId !== '');
}

function curveOf({ stages, arrivals, speed }: LoadOptions, readArrivals?: ArrivalsReader): Curve | undefined {
  const factor = parsed('speed', speed, (text) => parseNumber(text, { min: 0.01, max: 999 })) ?? 1;
  const curve = parsed('stages', stages, parseStages) ?? (arrivals && readArrivals?.(arrivals, factor));
  if (curve === undefined) return undefined;
  if (curve !== '' && curveSchedule(curve).count > 0) return curve;
  throw new OperationError('no buyer would arrive', 'use a rate or count above 0');
}
