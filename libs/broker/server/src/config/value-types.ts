/**
 * Types of config values: how text is parsed and validated. Numbers above 2^53 - 1 are parsed as
 * `Number.MAX_SAFE_INTEGER`, because Kafka uses Long.MAX_VALUE for "unlimited". DescribeConfigs returns the original
 * text.
 */
import {
  InputError,
  parseBoolean,
  parseChoice,
  parseList,
  parseLong,
  parseNumber,
  quoted,
  trimSpaces,
} from '@seatlog/runtime';

export type ConfigTypeName = 'boolean' | 'string' | 'int' | 'short' | 'long' | 'double' | 'list' | 'password';

type Parsed<Value> = { readonly value: Value } | { readonly problem: string };

export interface ConfigDefinition<Value> {
  readonly type: ConfigTypeName;
  readonly defaultText: string | null;
  readonly defaultValue: Value;
  /**
   * Accepts Kafka's spellings, because the text of a topic config is stored and returned to clients. `isLenient` adds
   * those of Seatlog's other settings, such as `yes` and `10_000`.
   */
  readonly parse: (text: string, isLenient?: boolean) => Parsed<Value>;
  /** Configs that provide the value if this one is unset, highest precedence first (`log.retention.minutes`). */
  readonly synonyms: readonly string[];
  readonly documentation: string;
}

interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

const INT_MAX = 2_147_483_647;
const LONG_MAX_TEXT = '9223372036854775807';
/** Stands for "never" and "unlimited": larger than any offset, size or time. */
export const UNLIMITED = Number.MAX_SAFE_INTEGER;

function attempt<Value>(parse: () => Value): Parsed<Value> {
  try {
    return { value: parse() };
  } catch (error) {
    if (error instanceof InputError) return { problem: error.message };
    throw error;
  }
}

function parseInteger(spelled: string, isLenient: boolean, min: number, max: number): Parsed<number> {
  const text = trimSpaces(spelled);
  // Stored topic configs can exceed 64 bits, such as Long.MAX_VALUE after a conversion to a JavaScript number.
  const parsed = attempt(() => Number(/^[+-]?\d+$/.test(text) ? text : parseLong(text, { plain: !isLenient })));
  if ('problem' in parsed) return parsed;
  const value = Math.min(parsed.value, UNLIMITED);
  if (value < min) return { problem: `${text} is less than ${min}` };
  if (value > max) return { problem: `${text} is greater than ${max}` };
  return { value };
}

function integer(
  type: 'int' | 'short' | 'long',
  defaultText: string,
  bounds: Bounds,
  documentation: string,
  synonyms: readonly string[],
): ConfigDefinition<number> {
  const max = bounds.max ?? (type === 'long' ? UNLIMITED : type === 'int' ? INT_MAX : 32_767);
  const min = bounds.min ?? -max - (type === 'long' ? 0 : 1);
  return {
    type,
    defaultText,
    defaultValue: Math.min(Number(defaultText), UNLIMITED),
    parse: (text, isLenient = false) => parseInteger(text, isLenient, min, max),
    synonyms,
    documentation,
  };
}

export const int = (value: number, bounds: Bounds, documentation: string): ConfigDefinition<number> =>
  integer('int', String(value), bounds, documentation, []);

export const short = (value: number, bounds: Bounds, documentation: string): ConfigDefinition<number> =>
  integer('short', String(value), bounds, documentation, []);

export const long = (value: number, bounds: Bounds, documentation: string): ConfigDefinition<number> =>
  integer('long', value >= UNLIMITED ? LONG_MAX_TEXT : String(value), bounds, documentation, []);

export function optionalLong(
  bounds: Bounds,
  documentation: string,
  synonyms: readonly string[] = [],
): ConfigDefinition<number | null> {
  return { ...long(0, bounds, documentation), defaultText: null, defaultValue: null, synonyms };
}

export function optionalInt(bounds: Bounds, documentation: string): ConfigDefinition<number | null> {
  return { ...int(0, bounds, documentation), defaultText: null, defaultValue: null };
}

export function double(value: number, bounds: Bounds, documentation: string): ConfigDefinition<number> {
  return {
    type: 'double',
    defaultText: String(value),
    defaultValue: value,
    parse: (text, isLenient = false) =>
      isLenient || Number.isFinite(Number(trimSpaces(text)))
        ? attempt(() => parseNumber(text, bounds))
        : { problem: `${quoted(text)} is not a number; use a point before a fraction` },
    synonyms: [],
    documentation,
  };
}

export function boolean(value: boolean, documentation: string): ConfigDefinition<boolean> {
  return {
    type: 'boolean',
    defaultText: String(value),
    defaultValue: value,
    parse: (text, isLenient = false) => attempt(() => parseBoolean(text, { plain: !isLenient })),
    synonyms: [],
    documentation,
  };
}

export function string(value: string, documentation: string): ConfigDefinition<string> {
  return {
    type: 'string',
    defaultText: value,
    defaultValue: value,
    parse: (text) => ({ value: text }),
    synonyms: [],
    documentation,
  };
}

export function optionalString(documentation: string): ConfigDefinition<string | null> {
  return {
    type: 'string',
    defaultText: null,
    defaultValue: null,
    parse: (text) => ({ value: text }),
    synonyms: [],
    documentation,
  };
}

/** DescribeConfigs does not return the value. */
export function password(documentation: string): ConfigDefinition<string | null> {
  return { ...optionalString(documentation), type: 'password' };
}

function choose<Choice extends string>(text: string, choices: readonly Choice[], isLenient: boolean): Parsed<Choice> {
  const parsed = attempt(() => parseChoice(text, choices));
  if ('value' in parsed && (isLenient || parsed.value === text)) return parsed;
  return { problem: `${quoted(text)} is not one of ${choices.join(', ')}` };
}

export function oneOf<const Choice extends string>(
  choices: readonly Choice[],
  value: Choice,
  documentation: string,
): ConfigDefinition<Choice> {
  return {
    type: 'string',
    defaultText: value,
    defaultValue: value,
    parse: (text, isLenient = false) => choose(trimSpaces(text), choices, isLenient),
    synonyms: [],
    documentation,
  };
}

export function list<const Choice extends string>(
  value: readonly Choice[],
  documentation: string,
  choices?: readonly Choice[],
): ConfigDefinition<readonly Choice[]> {
  return {
    type: 'list',
    defaultText: value.join(','),
    defaultValue: value,
    parse: (text, isLenient = false) => {
      const parts = isLenient
        ? parseList(text)
        : text
            .split(',')
            .map(trimSpaces)
            .filter((part) => part !== '');
      // The cast is safe: without `choices`, `Choice` is string.
      if (choices === undefined) return { value: parts as Choice[] };
      const parsed = parts.map((part) => choose(part, choices, isLenient));
      return (
        parsed.find((part) => 'problem' in part) ?? {
          value: parsed.flatMap((part) => ('value' in part ? part.value : [])),
        }
      );
    },
    synonyms: [],
    documentation,
  };
}
