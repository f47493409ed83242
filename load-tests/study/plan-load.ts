/** Plans one question. It is a run at the ticketing level with one attempt per repeat, and only a list makes several cells. */
import { readEventFile } from '@seatlog/event-files';
import {
  bareValue,
  inputAt,
  OperationError,
  parseBaseUrl,
  parseChoice,
  parseInteger,
  parseNumber,
  quoted,
} from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { type Curve, curveSchedule, curveSeconds } from '../run/generator/arrival-schedule.ts';
import { createPlan, type Origin } from '../run/plan/create-plan.ts';
import {
  type LoadPlan,
  MAX_LATE_START_MS,
  parseInstant,
  parseShard,
  parseStages,
  parseThreshold,
  type Service,
  type Threshold,
} from '../run/plan/load-plan.ts';
import { isSettingName, parseMatrix, unknownName } from '../run/plan/matrix.ts';
import type { Plan } from '../run/plan/plan.ts';
import type { Settings, SettingValue } from '../run/plan/settings.ts';
import { loadReaders } from '../run/statistics/load-figures.ts';
import { thresholdNames } from '../lab.ts';
import { ticketingLevel } from '../sale/ticketing-level.ts';
import { LOAD_FIGURES } from '../report/load/test-result.ts';
import { checkCombination, findsPace, hasFans } from './combinations.ts';
import { drivenLevel, drivenMix, drivenPlanOf } from './plan-service.ts';
import type { LoadOptions, OptionName } from './load-options.ts';
import { checkSpelling, listableSetting, parseSettle, settingValues } from './option-values.ts';

const DEFAULT_SETTLE_SECONDS = 30;
const DEFAULT_SECONDS = '10';
const FIRST_RATE_OF_SEARCH = '100';
/** Cold processes keep up with a low rate, so they only need to open their connections. */
const WARM_UP = { seconds: 5, lowRate: 50, secondsAtLowRate: 1 };
/** Twice the longest wait that the shop asks for, so that a buyer can be refused a second time. */
const CROWD_PATIENCE = '60s';
/** The patience is that of the shop's pages. Fans in a long queue look at it only once a minute, so `settle` is longer. */
const FANS = { think: '12s', patience: '20s', mix: 'pairs=0.9+best=0.8+leaving=0.05', settle: 90 };
const MAX_START_DELAY_MS = 86_400_000;
const MAX_FANS = 300_000;

/** With `speed` 2, the same buyers arrive in half the time. */
export type ArrivalsReader = (file: string, speed: number) => Curve;

/** The values of each setting that was given. */
type Lists = Record<string, SettingValue[]>;

export function nameOf({ name, shard }: LoadOptions, defaultName: string): string {
  if (name === 'last') throw new OperationError('--name last would mean the latest run', 'choose another name');
  const part = parsed('shard', shard, parseShard);
  return `${name ?? defaultName}${part ? `-${part.index}of${part.count}` : ''}`;
}

function parsed<Value>(name: keyof LoadOptions, text: string | undefined, parse: (text: string) => Value) {
  return text === undefined ? undefined : inputAt(`--${name}`, () => parse(text));
}

/** The paths in `options` are absolute. */
export function planLoad(
  options: LoadOptions,
  origin: Omit<Origin, 'seed'>,
  readArrivals?: ArrivalsReader,
  service?: Service,
): Plan {
  checkCombination(options);
  const lists = listsOf(options);
  const load = { ...loadPlanOf(options, readArrivals), ...drivenPlanOf(options, service) };
  const settings = { ...settingsOf(options, load), ...(hasFans(options) && fanSettings(options, lists)), ...lists };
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
    mix: options.driver === undefined ? (options.mix ?? (crowd && 'pairs=0')) : drivenMix(options.mix),
    provider: options.payments && 'simulated',
    patience: options.patience ?? (crowd && CROWD_PATIENCE),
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

function fanSettings(options: LoadOptions, lists: Lists): Record<string, string | number> {
  const fans = parsed('fans', options.fans, (text) => parseInteger(text, { min: 1, max: MAX_FANS }));
  const { mix, think = FANS.think, patience = FANS.patience } = options;
  const settings = { profile: 'fans', think, patience, mix: mix === undefined ? FANS.mix : `${FANS.mix}+${mix}` };
  if (fans === undefined) return settings;
  const [seconds = DEFAULT_SECONDS, ...others] = lists['seconds'] ?? [];
  if (others.length > 0)
    throw new OperationError(
      'a list of --seconds or --duration cannot be used with --fans',
      'ask a question for each duration',
    );
  return { ...settings, rate: fans / Number(seconds) };
}

/** The buyers of a crowd skip the page, wherever the shop runs. */
function defaultProfile({ target, crowd, driver }: LoadOptions): string {
  return target === undefined || crowd || driver !== undefined ? 'constant' : 'page';
}

function defaultWarmUp({ crowd, rate, 'find-limit': findLimit }: LoadOptions): number {
  if (crowd) return 0;
  return !findLimit && Number(rate) <= WARM_UP.lowRate ? WARM_UP.secondsAtLowRate : WARM_UP.seconds;
}

function listsOf(options: LoadOptions): Lists {
  const lists: Lists = {};
  for (const [option, given] of Object.entries(options) as [OptionName, LoadOptions[OptionName]][]) {
    for (const text of [given].flat()) if (typeof text === 'string') checkSpelling(option, text);
    if (typeof given !== 'string') continue;
    const setting = listableSetting(option, given);
    if (setting === undefined) continue;
    lists[setting] = settingValues(option, setting, given);
    if (lists[setting].length > 1 && options.target !== undefined)
      throw new OperationError(
        `--${option} must be one value, not ${quoted(given)}`,
        'only a test without --target compares a list',
      );
  }
  if ((lists['acks']?.length ?? 0) < 2) return lists;
  if (lists['brokers']?.join() === '1')
    throw new OperationError('one broker cannot show a difference between acks', 'remove --brokers 1');
  return { ...lists, brokers: lists['brokers'] ?? [3] };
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
  const settleMs = parsed('settle', options.settle, parseSettle);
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
