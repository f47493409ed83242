/** How the options of a question and of the command line override the shared ones. Pure. */
import { type Entry, LOAD_OPTIONS, type LoadOptions, type OptionName } from './load-options.ts';

const STEADY = ['rate', 'seconds', 'duration', 'find-limit', 'fans'] as const;
const CURVE = ['stages', 'arrivals', 'speed'] as const;

/** An option also replaces these, which say the same in another way. */
const REPLACES: Partial<Record<OptionName, readonly OptionName[]>> = {
  stages: [...STEADY, ...CURVE],
  arrivals: [...STEADY, 'stages'],
  rate: [...CURVE, 'fans'],
  fans: [...CURVE, 'rate', 'find-limit', 'profile'],
  'find-limit': [...CURVE, 'fans'],
  seconds: ['duration'],
  duration: ['seconds'],
  seats: ['event'],
  event: ['seats'],
};

/** A threshold replaces only those on the same figure. */
const subjectOf = ({ name, value }: Entry): string =>
  name === 'threshold' ? `threshold ${/\w+/.exec(String(value))?.[0]}` : name;

/** Returns the entries that `overrides` leave in effect. */
export function notOverridden(entries: readonly Entry[], overrides: readonly Entry[]): Entry[] {
  const replaced = new Set(
    overrides.flatMap((one) => [subjectOf(one), ...((one.value !== false && REPLACES[one.name]) || [])]),
  );
  return entries.filter((entry) => !replaced.has(subjectOf(entry)));
}

/** Each layer overrides those before it. */
export const merged = (...layers: readonly (readonly Entry[])[]): Entry[] =>
  layers.reduce<Entry[]>((earlier, layer) => [...notOverridden(earlier, layer), ...layer], []);

/** Returns the value of each option, or all values of a repeatable one. */
export function valuesOf(entries: readonly Entry[]): Record<string, unknown> {
  const byName = [...Map.groupBy(entries, ({ name }) => name)];
  return Object.fromEntries(
    byName.map(([name, own]) => [
      name,
      LOAD_OPTIONS[name].isRepeatable ? own.map(({ value }) => value) : own.at(-1)?.value,
    ]),
  );
}

export const optionsOf = (entries: readonly Entry[]): LoadOptions =>
  valuesOf(entries.filter(({ value }) => value !== false));
