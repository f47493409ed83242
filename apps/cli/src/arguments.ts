/** Parsers of option values. Commander passes the previous result when an option is repeated. */
import { type CommandUnknownOpts, InvalidArgumentError } from '@commander-js/extra-typings';
import {
  InputError,
  inputAt,
  parseBoolean,
  parseDuration,
  parseInteger,
  parseList,
  parseNumber,
  parseNumberList,
  parseSize,
  trimSpaces,
} from '@seatlog/runtime';
import { UsageError } from './failures.ts';

export type KeyValue = readonly [key: string, value: string];

export const MAX_INT32 = 2 ** 31 - 1;

/** Turns a parser of `@seatlog/runtime` into one whose errors Commander reports with the name of the option. */
export function optionValue<Value>(parse: (text: string) => Value, expected?: string): (text: string) => Value {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw new InvalidArgumentError(`${expected === undefined ? '' : `Expected ${expected}: `}${error.message}.`);
    }
  };
}

export function integer(min: number, max = MAX_INT32): (text: string) => number {
  return optionValue((text) => parseInteger(text, { min, max }), `an integer from ${min} to ${max}`);
}

export function decimal(min: number, max: number): (text: string) => number {
  return optionValue((text) => parseNumber(text, { min, max }), `a number from ${min} to ${max}`);
}

/** Accepts a number of bytes, or a size such as `16KiB`. */
export function bytes(min: number, max = MAX_INT32): (text: string) => number {
  return optionValue((text) => parseSize(text, { min, max }));
}

/** Accepts a number of milliseconds, or a duration such as `5s`. */
export const milliseconds = optionValue((text) =>
  Math.round(parseDuration(text, { unit: 'ms', min: 1, max: MAX_INT32 })),
);

/** Like `milliseconds`, from 0 to a minute. */
export const latency = optionValue((text) => Math.round(parseDuration(text, { unit: 'ms', min: 0, max: 60_000 })));

/** Accepts a number of seconds, or a duration such as `2m`. */
export function seconds(max = MAX_INT32): (text: string) => number {
  return optionValue((text) => Math.ceil(parseDuration(text, { unit: 's', max: max * 1000 }) / 1000));
}

export function repeated(text: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, text];
}

export function commaSeparated(text: string, previous: readonly string[] = []): readonly string[] {
  const items = parseList(text);
  // An empty filter must not select everything.
  return [...previous, ...(items.length === 0 ? [''] : items)];
}

export function integers(text: string, previous: readonly number[] = []): readonly number[] {
  optionValue(parseNumberList)(text);
  return [...previous, ...commaSeparated(text).map(integer(0))];
}

/** For configs. Spaces around the value are removed, unless it is a password. */
export function keyValue(text: string, previous: readonly KeyValue[] = []): readonly KeyValue[] {
  const [name, value] = splitKeyValue(text);
  return [...previous, [name, name.endsWith('password') ? value : trimSpaces(value)]];
}

/** For headers and separators, whose spaces are data. */
export function exactKeyValue(text: string, previous: readonly KeyValue[] = []): readonly KeyValue[] {
  return [...previous, splitKeyValue(text)];
}

function splitKeyValue(text: string): KeyValue {
  const separator = text.indexOf('=');
  if (separator < 1) throw new InvalidArgumentError('Expected name=value.');
  return [trimSpaces(text.slice(0, separator)), text.slice(separator + 1)];
}

/** Returns the arguments after the name of a command that is running. */
export const typedArguments = ({ parent }: CommandUnknownOpts): readonly string[] => parent?.args.slice(1) ?? [];

/** Returns false if the property is absent or empty. */
export function isEnabled<Name extends string>(properties: Partial<Record<Name, string>>, name: Name): boolean {
  return inputAt(name, () => parseBoolean(properties[name] || 'false'));
}

/** Replaces `\n`, `\r`, `\t` and `\\`, which are hard to type in a shell. */
export function unescaped(text: string): string {
  const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
  return text.replaceAll(/\\([nrt\\])/g, (_, letter: string) => escapes[letter] ?? letter);
}

/** Returns the names from the arguments and from the equivalent option. At least one is required. */
export function requiredNames(
  option: 'topic' | 'group',
  ...sources: readonly (string | readonly string[] | undefined)[]
): readonly [string, ...string[]] {
  const [first, ...others] = new Set(sources.flatMap((names) => names ?? []));
  if (first === undefined) throw new UsageError(`missing ${option}`, `add its name, or --${option} <name>`);
  return [first, ...others];
}

/** Returns `name=value` options as an object, and rejects unknown names. */
export function knownProperties<const Name extends string>(
  properties: readonly KeyValue[],
  known: readonly Name[],
): Partial<Record<Name, string>> {
  const unknown = properties.find(([name]) => !known.includes(name as Name));
  if (unknown !== undefined) throw new UsageError(`unknown property ${unknown[0]}`, `use ${known.join(', ')}`);
  return Object.fromEntries(properties) as Partial<Record<Name, string>>;
}
