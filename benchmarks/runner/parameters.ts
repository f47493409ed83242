/** The kinds of arguments that benchmarks take. */
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { type Bounds, parseChoice, parseInteger, parseNumber } from '@seatlog/runtime';

export interface Parameter<Value = unknown> {
  /** A `list` takes all remaining positional arguments. */
  readonly type: 'value' | 'flag' | 'list';
  /** What the help shows: the default, or a placeholder in capitals. */
  readonly hint: string;
  /** Gets no text if the argument was left out. */
  readonly read: (texts: readonly string[]) => Value;
}

export function value<Value>(fallback: string, parse: (text: string) => Value): Parameter<Value> {
  return { type: 'value', hint: fallback, read: ([text = fallback]) => parse(text) };
}

export function optional<Value>(hint: string, parse: (text: string) => Value): Parameter<Value | undefined> {
  return { type: 'value', hint, read: ([text]) => (text === undefined ? undefined : parse(text)) };
}

export function integer(fallback: number, bounds: Bounds = { min: 1 }): Parameter<number> {
  return value(String(fallback), (text) => parseInteger(text, bounds));
}

export function decimal(fallback: number, bounds: Bounds = { min: 0 }): Parameter<number> {
  return value(String(fallback), (text) => parseNumber(text, bounds));
}

export function choices<const Choice extends string>(...all: readonly Choice[]): Parameter<Choice[]> {
  return { type: 'list', hint: all.join(' '), read: (texts) => texts.map((text) => parseChoice(text, all)) };
}

/** npm runs a script in the root of the checkout, but a path is relative to the folder of its caller. */
export const callerPath = (text: string): string => path.resolve(process.env['INIT_CWD'] ?? '.', text);

export const flag: Parameter<boolean> = { type: 'flag', hint: '', read: (texts) => texts.length > 0 };
export const folder: Parameter<string | undefined> = optional('FOLDER', callerPath);
export const folders: Parameter<string[]> = { type: 'list', hint: 'FOLDER…', read: (texts) => [...texts] };

/** Returns this checkout and the other ones, with their names in a report. */
export function withThisOne(others: readonly string[]): { readonly name: string; readonly checkout: string }[] {
  const named = others.map((other) => ({ name: path.basename(other), checkout: callerPath(other) }));
  return [{ name: 'this one', checkout: repositoryRoot }, ...named];
}
