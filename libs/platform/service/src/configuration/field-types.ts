/** Types of environment variables: the parsers of `@seatlog/runtime` as zod schemas. */
import {
  bareValue,
  formatAddress,
  type Bounds,
  InputError,
  invalidValue,
  parseAddresses,
  parseBaseUrl,
  parseBoolean,
  parseChoice,
  parseDuration,
  parseInteger,
  parseList,
  parseUrl,
  trimSpaces,
} from '@seatlog/runtime';
import { z } from 'zod';

/** Node.js runs a timer with a longer delay after 1 ms. */
const MAX_TIMER_MS = 2 ** 31 - 1;
const MAX_NAME_LENGTH = 249;
/** An invalid signature is checked against each one. */
const MAX_SECRETS = 8;
const HTTP = ['http', 'https'];

const required = z.string('is required');

function parsed<Value>(parse: (text: string) => Value) {
  return required.transform((text, context): Value => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      context.addIssue({ code: 'custom', message: error.message });
      return z.NEVER;
    }
  });
}

function parseMilliseconds(text: string, bounds: Bounds): number {
  const ms = parseDuration(text, { unit: 'ms', min: 1, ...bounds });
  if (Number.isInteger(ms)) return ms;
  throw invalidValue(text, 'is not a whole number of milliseconds', 'add a unit, as in 1.5s');
}

function parseHost(text: string): string {
  const host = bareValue(text).replace(/^\[(.*)\]$/, '$1');
  if (!/[\s/[]|^[^:]*:[^:]*$/.test(host)) return host;
  throw invalidValue(text, 'is not a host name or IP address', 'omit the scheme and the port');
}

function parseHeaderName(text: string): string {
  const name = bareValue(text).replace(/:$/, '').toLowerCase();
  if (/^[\w.-]+$/.test(name)) return name;
  throw invalidValue(text, 'is not the name of one HTTP header', 'write it like x-forwarded-for');
}

function parseHttpUrls(text: string): string[] {
  return parseList(text).map((item) => parseUrl(item, HTTP));
}

/** Never quotes the text. A secret that contains a comma, or begins or ends with a space, needs the JSON form. */
function parseSecrets(text: string, minLength: number): string[] {
  const hint = 'separate the secrets with commas, or write them as ["first", "second"]';
  let secrets: unknown[] = text.split(',').map(trimSpaces).filter(Boolean);
  try {
    if (trimSpaces(text).startsWith('[')) secrets = JSON.parse(text) as unknown[];
  } catch {
    throw new InputError('INVALID_VALUE', 'is not a JSON array', hint);
  }
  if (secrets.length > MAX_SECRETS)
    throw new InputError('INVALID_VALUE', `has more than ${MAX_SECRETS} secrets`, 'remove the oldest');
  if (secrets.every((secret): secret is string => typeof secret === 'string' && secret.length >= minLength))
    return secrets;
  throw new InputError('INVALID_VALUE', `has a secret of fewer than ${minLength} characters`, hint);
}

export const field = {
  boolean: parsed(parseBoolean),
  integer: (bounds: Bounds) => parsed((text) => parseInteger(text, bounds)),
  choice: <const Choice extends string>(choices: readonly Choice[]) => parsed((text) => parseChoice(text, choices)),
  /** Milliseconds, or a duration with a unit such as `4m`. At least 1 ms, unless `min` is set. */
  duration: (bounds: Bounds = {}) => parsed((text) => parseMilliseconds(text, bounds)),
  /** A duration that is passed to a timer. */
  delay: (bounds: Bounds = {}) => parsed((text) => parseMilliseconds(text, { max: MAX_TIMER_MS, ...bounds })),
  /** The result has the form `host:port,host:port`. */
  addresses: parsed((text) => parseAddresses(text).map(formatAddress).join(',')),
  host: parsed(parseHost),
  url: (...schemes: readonly string[]) => parsed((text) => parseUrl(text, schemes)),
  httpUrl: parsed((text) => parseUrl(text, HTTP)),
  httpUrls: parsed(parseHttpUrls),
  /** An HTTP URL to which paths are appended. The result has no slash at the end. */
  baseUrl: parsed(parseBaseUrl),
  headerName: parsed(parseHeaderName),
  path: parsed(bareValue),
  /** Name of a consumer group or of a member. */
  name: parsed(bareValue).pipe(z.string().max(MAX_NAME_LENGTH, `has more than ${MAX_NAME_LENGTH} characters`)),
  /** A bearer token, which cannot begin or end with a space. */
  key: (minLength = 1) => parsed(trimSpaces).pipe(z.string().min(minLength, `needs at least ${minLength} characters`)),
  /** Used exactly as it is set, because any change would invalidate what has been signed with it. */
  secret: (minLength: number) => required.min(minLength, `needs at least ${minLength} characters`),
  secrets: (minLength: number) => parsed((text) => parseSecrets(text, minLength)),
};
