/** What the text of one option means. Pure. */
import { partitionKeyTypes } from '@seatlog/booking';
import {
  bareValue,
  InputError,
  inputAt,
  OperationError,
  parseDuration,
  parseInteger,
  quoted,
  trimSpaces,
} from '@seatlog/runtime';
import { numberText, parseStages, parseThreshold, stagesText, thresholdText } from '../run/plan/load-plan.ts';
import { isSettingName } from '../run/plan/matrix.ts';
import {
  isValueOf,
  MAX_OFFERED_RATE,
  settingDefinitions,
  type SettingName,
  type SettingValue,
} from '../run/plan/settings.ts';
import { refuseSpacedDigits, splitList } from '../run/plan/typed-lists.ts';
import { settingText } from '../report/labels.ts';
import { findsPace } from './combinations.ts';
import { BUYER_OPTIONS, type Entry, LOAD_OPTIONS, type OptionName, SHARES, SHOP_OPTIONS } from './load-options.ts';

const MAX_SETTLE_MS = 3_600_000;
/** A number alone could mean seconds or milliseconds. The name or the range of the other times leaves only one unit. */
const NEEDS_UNIT: readonly OptionName[] = [
  'duration',
  'think',
  'patience',
  'settle',
  'work-per-seat',
  'provider-latency',
  'provider-p99',
];
/** A sale has fewer values than the lab for these. */
const EXPECTED: Partial<Record<OptionName, string>> = {
  rate: `a number above 0 and up to ${MAX_OFFERED_RATE}, such as 500 or 0.5`,
  pace: `find or ${settingDefinitions.pace.accepts}`,
  key: `one of ${partitionKeyTypes.join(', ')}`,
};

/** Returns undefined for an option that cannot have a list of values to compare. */
export function listableSetting(option: OptionName, text: string): SettingName | undefined {
  if (option === 'duration') return 'seconds';
  const isSingle = option === 'fault' || SHARES.includes(option) || (option === 'pace' && findsPace({ pace: text }));
  return isSettingName(option) && LOAD_OPTIONS[option].value !== undefined && !isSingle ? option : undefined;
}

/** Returns the single value of the option, or those of its list. */
export function settingValues(option: OptionName, setting: SettingName, text: string): SettingValue[] {
  const { parse, accepts } = settingDefinitions[setting];
  const isValid = (value: string): boolean =>
    isValueOf(setting, value) &&
    (setting !== 'rate' || Number(parse(value)) > 0) &&
    (setting !== 'key' || partitionKeyTypes.some((type) => type === parse(value)));
  const values = inputAt(`--${option}`, () =>
    splitList(text, isValid).map((value) => {
      refuseMissingUnit(option, value);
      if (isValid(value)) return parse(value);
      throw new OperationError(
        `--${option} must be ${EXPECTED[option] ?? accepts}, not ${quoted(text)}`,
        'see seatlog load --help-all',
      );
    }),
  );
  return [...new Set(values)];
}

function refuseMissingUnit(option: OptionName, text: string): void {
  const number = bareValue(text);
  if (!NEEDS_UNIT.includes(option) || !/^\+?[\d.][\d._e+-]*$/i.test(number) || Number(number) === 0) return;
  throw new InputError('AMBIGUOUS_VALUE', `${quoted(number)} needs a unit`, 'add ms, s or m, as in 40ms or 3s');
}

export function parseSettle(text: string): number {
  refuseMissingUnit('settle', text);
  return parseDuration(text, { unit: 's', max: MAX_SETTLE_MS });
}

/** Throws for what no option of the buyers or the shop may contain. */
export function checkSpelling(name: OptionName, text: string): void {
  if (name === 'arrivals' || name === 'event' || !(name in BUYER_OPTIONS || name in SHOP_OPTIONS)) return;
  inputAt(`--${name}`, () => refuseSpacedDigits(text));
  if (!SHARES.includes(name)) return;
  const shares = text.split(/[,+]/).map((share) => trimSpaces(share.split('=')[0] ?? ''));
  const repeated = shares.find((share, index) => shares.indexOf(share) < index);
  if (repeated !== undefined)
    throw new OperationError(`--${name} has ${quoted(repeated)} twice`, 'to compare two shares, ask two questions');
}

/** Returns the entry as it was understood: each time with its unit, and the values of a list joined by `, `. */
export function understood(entry: Entry): Entry {
  const { name, value } = entry;
  if (typeof value !== 'string') return entry;
  checkSpelling(name, value);
  const setting = listableSetting(name, value);
  if (setting === undefined) return { ...entry, value: inputAt(`--${name}`, () => singleText(name, value)) };
  const texts = settingValues(name, setting, value).map((one) =>
    name === 'duration' ? `${one}s` : name === 'rate' ? numberText(Number(one)) : settingText(setting, one),
  );
  return { ...entry, value: texts.join(', ') };
}

function singleText(name: OptionName, text: string): string {
  if (name === 'stages') return stagesText(parseStages(text));
  if (name === 'threshold') return thresholdText(parseThreshold(text));
  if (name === 'settle') return `${parseSettle(text) / 1000}s`;
  return ['fans', 'repeats', 'seed'].includes(name) ? String(parseInteger(text)) : text;
}
