/**
 * Validates the option objects of the public API. TypeScript does not detect unknown names in JavaScript and in spread
 * objects, and an option that is ignored can cost data.
 */
import { KafkaClientError } from './errors.ts';
import type { TimeLimit } from './time-limit.ts';
import type { Ports } from './ports.ts';

/** Options of other clients that have no similar name here. */
const HINTS: Readonly<Record<string, string>> = {
  tls: 'use ssl',
  oauthBearerProvider: 'use token',
  fromBeginning: "use autoOffsetReset: 'earliest'",
  eachMessage: 'use handler',
  eachBatch: 'use batches() instead of run()',
};
/** Names that share fewer consecutive letters are not similar. */
const MIN_COMMON_LETTERS = 3;
/** The longest delay of a timer, and the largest value of an int32 field. */
const MAX_INT32 = 2 ** 31 - 1;

export function invalidOption(owner: string, message: string, hint: string): KafkaClientError {
  return new KafkaClientError('INVALID_CONFIGURATION', `${owner}: ${message}`, { retriable: false, hint });
}

/** Throws INVALID_CONFIGURATION for an option that is not in `known`, and suggests the most similar one. */
export function rejectUnknownOptions(owner: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (known.includes(name)) continue;
    const similar = HINTS[name] ?? mostSimilar(name, known);
    throw invalidOption(owner, `unknown option ${name}`, similar ?? `use one of these options: ${known.join(', ')}`);
  }
}

export function rejectUnknownValue(owner: string, name: string, value: unknown, known: readonly unknown[]): void {
  if (!known.includes(value)) throw invalidOption(owner, `${name} is ${String(value)}`, `use ${known.join(', ')}`);
}

/** Default of each option, or null if it has none. */
export type Defaults<Options> = { readonly [Name in keyof Options]-?: Options[Name] | null };

export type WithDefaults<Options, OptionDefaults extends Defaults<Options>> = {
  readonly [Name in keyof Options]-?: Exclude<Options[Name], undefined> | OptionDefaults[Name];
};

/** Returns the options with their defaults. Throws INVALID_CONFIGURATION for unknown options and invalid numbers. */
export function withDefaults<Options extends object, const OptionDefaults extends Defaults<Options>>(
  owner: string,
  options: Options,
  defaults: OptionDefaults,
): WithDefaults<Options, OptionDefaults> {
  rejectUnknownOptions(owner, options, Object.keys(defaults));
  const complete = Object.entries(defaults).map(([name, value]) => {
    const given = wholeNumberOf(name, options[name as keyof Options] ?? value);
    if (typeof value === 'number' && !(Number.isInteger(given) && (given as number) >= 0)) {
      throw invalidOption(owner, `${name} is ${String(given)}`, 'use an integer of at least 0');
    }
    return [name, given];
  });
  return Object.fromEntries(complete);
}

/** Rounds a duration or a size up, such as `sessionTimeoutMs / 3` or `Infinity`. Returns other values unchanged. */
function wholeNumberOf(option: string, value: unknown): unknown {
  if (typeof value !== 'number' || !(value > 0) || !/(Ms|Bytes|Size|Memory)$/.test(option)) return value;
  return value === Infinity ? MAX_INT32 : Math.ceil(value);
}

/** Returns the time limit of an administrative call. `names` are its options other than `signal` and `timeoutMs`. */
export function timeLimitOf(
  { ports, requestTimeoutMs }: { readonly ports: Ports; readonly requestTimeoutMs: number },
  options: { readonly signal?: AbortSignal; readonly timeoutMs?: number },
  names: readonly string[] = [],
): TimeLimit {
  rejectUnknownOptions('admin', options, ['signal', 'timeoutMs', ...names]);
  return { deadline: ports.clock.monotonic() + (options.timeoutMs ?? requestTimeoutMs), signal: options.signal };
}

function mostSimilar(name: string, known: readonly string[]): string | null {
  const ranked = known
    .map((candidate) => ({ candidate, letters: commonLetters(name.toLowerCase(), candidate.toLowerCase()) }))
    .sort((a, b) => b.letters - a.letters);
  const [best] = ranked;
  return best === undefined || best.letters < MIN_COMMON_LETTERS ? null : `did you mean ${best.candidate}?`;
}

/** Returns the length of the longest common substring. */
function commonLetters(a: string, b: string): number {
  for (let length = a.length; length > 0; length--) {
    for (let start = 0; start + length <= a.length; start++) {
      if (b.includes(a.slice(start, start + length))) return length;
    }
  }
  return 0;
}
