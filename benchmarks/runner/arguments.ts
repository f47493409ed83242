import { parseArgs } from 'node:util';
import { errorMessage } from '@seatlog/runtime';
import { type Benchmark, BENCHMARKS, usageOf } from './catalogue.ts';
import type { Parameter } from './parameters.ts';

type Table = typeof BENCHMARKS;
type Values<Group> = { readonly [Key in keyof Group]: Group[Key] extends Parameter<infer Value> ? Value : never };
type ValuesOf<Entry, Key extends keyof Benchmark> = Entry extends Record<Key, infer Group> ? Values<Group> : unknown;
type Arguments<Name extends keyof Table> = ValuesOf<Table[Name], 'positionals'> & ValuesOf<Table[Name], 'options'>;

/** Reads the arguments that the catalogue lists for this benchmark. Ends the process if one is invalid. */
export function readArguments<Name extends keyof Table>(name: Name): Arguments<Name> {
  try {
    return parse(BENCHMARKS[name]) as Arguments<Name>;
  } catch (error) {
    return refuse(`${errorMessage(error)}\nUsage: npm run bench -- ${name} ${usageOf(BENCHMARKS[name])}`);
  }
}

export function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function parse({ positionals = {}, options = {} }: Benchmark): unknown {
  const types = Object.entries(options).map(
    ([name, { type }]) => [name, { type: type === 'flag' ? 'boolean' : 'string' }] as const,
  );
  const { values, positionals: words } = parseArgs({ options: Object.fromEntries(types), allowPositionals: true });
  const entries = [
    ...Object.entries(options).map(([name, { read }]) => [name, read(name in values ? [String(values[name])] : [])]),
    ...Object.entries(positionals).map(([name, { type, read }]) => [
      name,
      read(words.splice(0, type === 'list' ? Infinity : 1)),
    ]),
  ];
  if (words.length > 0) throw new Error(`Unexpected argument ${words[0]}`);
  return Object.fromEntries(entries);
}
