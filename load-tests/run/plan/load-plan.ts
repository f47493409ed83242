/** What only `seatlog load` can ask for. The parsers of its options throw an `InputError`. */
import {
  bareValue,
  InputError,
  inputAt,
  parseDate,
  parseDuration,
  parseInteger,
  parseNumber,
  quoted,
  trimSpaces,
} from '@seatlog/runtime';
import type { Curve, Stage } from '../generator/arrival-schedule.ts';

export interface Threshold {
  readonly name: string;
  readonly operator: '<' | '<=' | '>' | '>=';
  readonly limit: number;
  /** The user did not ask for it, so it is only reported if it is missed. */
  readonly isDefault?: true;
}

/** A test that is ready later than this after its `startAt` does not start. */
export const MAX_LATE_START_MS = 60_000;

/** One of several generators that share the arrivals. `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** The command of a service that runs first, and exits. */
export const SET_UP = 'set-up';

/** A user's own service, which each test starts. */
export interface Service {
  /** In which the commands run. */
  readonly folder: string;
  /** By the name of their process. `api` gets the requests, and `worker` runs once for each worker. */
  readonly commands: Readonly<Record<string, string>>;
}

export interface LoadPlan {
  /** The study in YAML that repeats this run, with its seed. Stored runs of some releases have none. */
  readonly file?: string | undefined;
  /** URL of a running shop. Without it, the test starts its own. */
  readonly target?: string | undefined;
  /** Path of the module through which the buyers order, if the test is not about the shop. */
  readonly driver?: string | undefined;
  /** Only with a driver, and without a target. */
  readonly service?: Service | undefined;
  /** Only with a driver: the topic of its orders, and the consumer group of its workers. */
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  /** Only with `topic`: where the service publishes what has become of each order. */
  readonly resultsTopic?: string | undefined;
  /** With a target, the ids of its events, joined by commas. Otherwise the path of an event file. */
  readonly event?: string | undefined;
  /** Replaces the constant rate. The setting `rate` is then its mean. */
  readonly curve?: Curve | undefined;
  readonly shard?: Shard | undefined;
  /** Milliseconds since the epoch. */
  readonly startAt?: number | undefined;
  /** The settings `rate` and `seconds` are then those of the first step. */
  readonly findsLimit?: boolean | undefined;
  /** Whether the rehearsal searches for the pace of the queue, and ends when it has found it. */
  readonly findsPace?: boolean | undefined;
  /** Only the user's own. Each attempt has its default limits. */
  readonly thresholds: readonly Threshold[];
  /** How long the check from outside waits while no order ends. */
  readonly settleMs: number;
}

export const MAX_RATE = 1_000_000;
export const MAX_LOAD_SECONDS = 86_400;
const MAX_SHARDS = 100;

const invalid = (text: string, problem: string, hint: string): InputError =>
  new InputError('INVALID_VALUE', `${quoted(text)} ${problem}`, hint);

/** Parses `10s:0-500,1m:500`. A stage with one rate holds it. */
export function parseStages(text: string): Curve {
  const stages = bareValue(text)
    .replace(/^\[(.*)\]$/s, '$1')
    .replace(/,\s*$/, '');
  return stages.split(/[,;]/).map((stage, index): Stage => {
    const [, duration = '', from = '', to = from] = /^([^:]+):([^-–:]+)(?:[-–]([^-–:]+))?$/.exec(stage) ?? [];
    if (from === '')
      throw invalid(stage, 'is not a stage', 'write 30s:500 or 10s:0-500, without separators of thousands');
    const rate = (value: string): number => parseNumber(value.replace(/\/s\s*$/, ''), { min: 0, max: MAX_RATE });
    return inputAt(`stage ${index + 1}`, () => {
      const ms = parseDuration(duration, { min: 1, max: MAX_LOAD_SECONDS * 1000 });
      return [ms / 1000, rate(from), rate(to)];
    });
  });
}

/** Has no rounding error of a division, and no exponent. A zero keeps `1.125` from looking like a thousand. */
export const numberText = (value: number): string =>
  value
    .toLocaleString('en', { useGrouping: false, maximumSignificantDigits: 15 })
    .replace(/^[1-9]\d{0,2}\.\d{3}$/, '$&0');

export const stagesText = (curve: Curve): string =>
  curve
    .map(([seconds, ...rates]) => `${numberText(seconds)}s:${[...new Set(rates)].map(numberText).join('-')}`)
    .join(', ');

/** Parses `p99Ms<250`, `p99Ms <= 1.5s` or `failedShare<1%`. */
export function parseThreshold(text: string): Threshold {
  const plain = bareValue(text).replace('≤', '<=').replace('≥', '>=');
  const [, name = '', operator, value = ''] = /^(\w+)\s*([<>]=?)(.+)$/.exec(plain) ?? [];
  if (operator === undefined) throw invalid(text, 'is not a threshold', "write it like 'p99Ms<250', in quotes");
  if (/[<>≤≥]/.test(value)) throw invalid(text, 'has several limits', 'repeat the option for each one');
  const amount = trimSpaces(value);
  const limit = name.endsWith('Ms')
    ? parseDuration(amount, { unit: 'ms' })
    : name.endsWith('Share')
      ? parseShare(amount)
      : parseNumber(amount);
  return { name, operator: operator as Threshold['operator'], limit };
}

/** A bare `0.01` is a fraction, as in k6 and in the JSON. From `0.1` on, a bare number is also a common percentage. */
function parseShare(text: string): number {
  if (text.endsWith('%')) return parseNumber(text.slice(0, -1), { min: 0, max: 100 }) / 100;
  const share = parseNumber(text, { min: 0, max: 100 });
  if (share < 0.1) return share;
  throw invalid(text, 'needs a percent sign', `write ${text}%${share <= 1 ? ` or ${numberText(100 * share)}%` : ''}`);
}

export function thresholdText({ name, operator, limit }: Threshold): string {
  if (name.endsWith('Share')) return `${name}${operator}${numberText(limit * 100)}%`;
  if (!name.endsWith('Ms')) return `${name}${operator}${numberText(limit)}`;
  return `${name}${operator}${limit < 1000 ? `${numberText(limit)}ms` : `${numberText(limit / 1000)}s`}`;
}

export function parseShard(text: string): Shard {
  const [index, count, ...others] = text.split('/');
  if (index === undefined || count === undefined || others.length > 0)
    throw invalid(text, 'is not a shard', 'write 1/2 for the first of two');
  const shards = parseInteger(count, { min: 1, max: MAX_SHARDS });
  return { index: parseInteger(index, { min: 1, max: shards }), count: shards };
}

/** Parses an ISO 8601 time, or seconds or milliseconds since 1970. */
export function parseInstant(text: string): number {
  const value = bareValue(text);
  if (!/^\d{10}(\d{3})?(\.\d+)?$/.test(value)) return parseDate(value);
  return Number(value) < 1e10 ? Number(value) * 1000 : Number(value);
}
