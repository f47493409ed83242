/** Validates what the user asks for, from the command line, a file or the console. */
import {
  CommandError,
  InputError,
  parseChoice,
  parseInteger,
  parseNumber,
  parseNumberList,
  quoted,
  trimSpaces,
} from '@seatlog/runtime';
import { distance as editDistance } from 'fastest-levenshtein';
import { z } from 'zod';
import { parseDuration } from './fault-steps.ts';
import type { Dimension } from './plan.ts';
import {
  type ConfigName,
  type LevelName,
  levels,
  type SettingDefinition,
  settingDefinitions,
  type SettingName,
  type Settings,
  type SettingValue,
} from './settings.ts';
import { refuseSpacedDigits } from './typed-lists.ts';

export const MAX_ROUNDS = 1000;

const entries = z.record(z.string(), z.unknown());

const MAX_COMPARED_LENGTH = 100;

/** An option that may be given as a number or as text. */
function typed<Value>(parse: (text: string) => Value) {
  return z.union([z.string(), z.number()], 'expected a single value').transform((input, context) => {
    try {
      refuseSpacedDigits(String(input));
      return parse(String(input));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      context.addIssue(error.message);
      return z.NEVER;
    }
  });
}

const choice = <const Value extends string>(choices: readonly Value[]) => typed((text) => parseChoice(text, choices));

const optionsSchema = z.object({
  level: choice(levels).default('broker'),
  question: z.string().max(500).optional(),
  asks: choice(['speed', 'correctness']).optional(),
  repeats: typed((text) => parseInteger(text, { min: 1, max: MAX_ROUNDS })).default(5),
  for: typed(String).optional(),
  seed: typed((text) => parseInteger(text, { min: 0, max: 2 ** 32 - 1 })).optional(),
  baseline: entries.default({}),
  cells: z.array(entries).min(1).default([{}]),
  thresholds: z.record(z.string(), typed(parseNumber)).default({}),
  figures: z.array(z.string()).default([]),
});

export interface Matrix extends Omit<z.output<typeof optionsSchema>, 'baseline' | 'cells' | 'for'> {
  /** All given settings, including those with one value. */
  readonly lists: readonly Dimension[];
  /** Settings that change together. Each entry is combined with the lists. */
  readonly cells: readonly Partial<Settings>[];
  readonly baseline: Partial<Settings>;
  /** If set, the run has as many rounds as fit into this time. */
  readonly durationMs: number | null;
}

/** `overrides` replace the settings of `file`. They may remove the value of its baseline from a list. */
export function parseMatrix(file: object, overrides: object = {}): Matrix {
  const input = { ...file, ...overrides };
  const parsed = optionsSchema.safeParse(input);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) => `${path.join('.') || 'matrix'}: ${message}`);
    throw new CommandError(problems.join('\n'));
  }
  const { baseline, cells, for: duration, ...options } = parsed.data;
  const settings = Object.entries(input).filter(([name]) => !Object.hasOwn(optionsSchema.shape, name));
  const overridden = new Set(flatEntries(overrides).map(([name]) => name));
  const keptOf = (cell: object): object =>
    Object.fromEntries(flatEntries(cell).filter(([name]) => !overridden.has(name)));
  // The command line also overrides what the cells of a file set.
  const kept = overridden.has('cells')
    ? cells
    : [...new Map(cells.map(keptOf).map((cell) => [JSON.stringify(cell), cell])).values()];
  const matrix = {
    ...options,
    lists: parseLists(Object.fromEntries(settings), options.level),
    cells: kept.map((cell) => parseCell(cell, options.level)),
    baseline: parseCell(baseline, options.level),
    durationMs: duration === undefined ? null : parseDuration(duration),
  };
  return { ...matrix, baseline: listedBaseline(matrix, overridden) };
}

/** Throws for a value that its list lacks, unless the list was overridden. Then the value is dropped. */
function listedBaseline({ baseline, lists, cells }: Matrix, overridden: ReadonlySet<string>): Partial<Settings> {
  const listed = Object.entries(baseline).filter(([name, value]) => {
    const list = lists.find((one) => one.name === name);
    if (list === undefined || list.values.some((one) => one === value)) return true;
    if (cells.some((cell) => cell[list.name] === value)) return true;
    if (overridden.has(name) && !overridden.has('baseline')) return false;
    throw new CommandError(`The baseline has ${name} ${value}, which is not in its list: ${list.values.join(', ')}.`);
  });
  return Object.fromEntries(listed) as Partial<Settings>;
}

function parseCell(input: object, level: LevelName): Partial<Settings> {
  const lists = parseLists(input, level);
  const list = lists.find(({ values }) => values.length > 1);
  if (list !== undefined) throw new CommandError(`${list.name} must have a single value in baseline and cells.`);
  return Object.fromEntries(lists.map(({ name, values }) => [name, values[0]])) as Partial<Settings>;
}

function flatEntries(input: object): [string, unknown][] {
  return Object.entries(input).flatMap(([name, value]): [string, unknown][] => {
    if (name !== 'topic' && name !== 'broker') return [[name, value]];
    const configs = entries.safeParse(value);
    if (!configs.success) throw new CommandError(`${name} must map the names of configs to their values.`);
    return Object.entries(configs.data).map(([config, values]) => [`${name}.${config}`, values]);
  });
}

function parseLists(input: object, level: LevelName): readonly Dimension[] {
  return [...new Map(flatEntries(input))].map(([name, value]) => parseList(name, [value].flat(), level));
}

const isConfigName = (name: string): name is ConfigName => /^(topic|broker)\.[a-z0-9._]+$/.test(name);
export const isSettingName = (name: string): name is SettingName => Object.hasOwn(settingDefinitions, name);

/** Broker configs are written to a properties file, so a value must not contain a line break. */
const configDefinition = { parse: parseConfigValue, accepts: 'printable text', levels };

/** YAML and JSON can spell a boolean or a number in ways that a broker or the lab's checks do not know. */
function parseConfigValue(text: string): string {
  if (/^(true|false)$/i.test(text)) return text.toLowerCase();
  if (/^(\d+(\.\d+)?e\+?\d\d?|\d+\.0|0x[\da-f]+)$/i.test(text)) return String(Number(text));
  if (/^[ -~]+$/.test(text)) return text;
  throw new InputError('INVALID_VALUE', `${quoted(text)} is not printable`, 'use one line of ASCII');
}

function parseList(name: string, inputs: readonly unknown[], level: LevelName): Dimension {
  if (!isConfigName(name) && !isSettingName(name)) {
    const known = [...Object.keys(settingDefinitions), ...Object.keys(optionsSchema.shape), 'topic', 'broker'];
    throw unknownName('setting', name, known);
  }
  const definition: Pick<SettingDefinition, 'parse' | 'accepts' | 'levels'> = isConfigName(name)
    ? configDefinition
    : settingDefinitions[name];
  if (!definition.levels.includes(level)) {
    const other = definition.levels[0] === 'ticketing' ? 'seatlog load' : `--level ${definition.levels[0]}`;
    throw new CommandError(`${name} has no effect at the ${level} level. Use it with ${other}.`);
  }
  if (inputs.length === 0) throw new CommandError(`${name} needs at least one value.`);
  const texts = inputs.map((input) => {
    if (typeof input === 'object' && input !== null)
      throw new CommandError(`${name} must be a value or a list of values.`);
    return trimSpaces(typeof input === 'string' ? input : (JSON.stringify(input ?? undefined) ?? ''));
  });
  let current = '';
  try {
    // The command line and YAML have split `10,000` at its comma.
    parseNumberList(texts.join());
    const values = texts.map((text): SettingValue => {
      current = text;
      if (text === '') throw new CommandError(`${name} must be ${definition.accepts}, not empty.`);
      refuseSpacedDigits(text);
      return definition.parse(text);
    });
    return { name, values: [...new Set(values)] };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    if (error.code === 'AMBIGUOUS_VALUE') throw new CommandError(`${name}: ${error.message}.`);
    const list = current.includes(',') ? ' Write a list as [1, 2], and numbers without commas.' : '';
    throw new CommandError(`${name} must be ${definition.accepts}, not ${quoted(current)}.${list}`);
  }
}

/** Returns an error that suggests the most similar known name. */
export function unknownName(what: string, name: string, known: readonly string[], whats = `${what}s`): CommandError {
  const start = name.slice(0, MAX_COMPARED_LENGTH);
  const [nearest = ''] = known.toSorted((a, b) => editDistance(start, a) - editDistance(start, b));
  const isSimilar = editDistance(start, nearest) <= Math.max(start.length, nearest.length) / 2;
  const hint = isSimilar ? `Did you mean ${nearest}?` : `Available ${whats}: ${known.join(', ')}.`;
  return new CommandError(`Unknown ${what} ${start}. ${hint}`);
}
