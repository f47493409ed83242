/** Parsers of addresses and URLs. They ignore spaces and quotes around the value, and throw an `InputError`. */
import { InputError, invalidValue } from './input-error.ts';
import { parseList } from './lists.ts';
import { bareValue } from './spaces.ts';

export interface HostAndPort {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

const MAX_ADDRESS_LENGTH = 400;
const ADDRESS = /^(?:[\w.+-]+:\/\/)?(?:\[([\w:.%-]+)\]|([\p{L}\p{N}_.%-]+))(?::(\d{1,5}))?\/?$/u;

/** Parses `host:port` or `[::1]:port`. As in Kafka, a prefix such as `PLAINTEXT://` is ignored. */
export function parseAddress(text: string, defaultPort?: number): HostAndPort {
  const value = bareValue(text);
  const match = value.length > MAX_ADDRESS_LENGTH ? null : ADDRESS.exec(value);
  const host = match?.[1] ?? match?.[2];
  if (host === undefined) {
    // The text is not quoted if it may contain a password.
    const shown = value.includes('@') ? `…${value.slice(value.lastIndexOf('@'))}` : value;
    const hint = 'write host:port, an IPv6 address as [::1]:9092, and commas between addresses';
    throw invalidValue(shown, 'is not a valid host:port', hint);
  }
  if (/^https?:\/\//.test(value)) throw invalidValue(value, 'is an HTTP URL', 'write only host:port');
  const port = match?.[3] === undefined ? defaultPort : Number(match[3]);
  if (port === undefined) throw invalidValue(value, 'has no port', 'write host:port');
  if (port < 1 || port > 65_535) throw invalidValue(value, 'is not a valid host:port', 'use a port from 1 to 65535');
  return { host, port };
}

/** Parses one or more addresses that are separated by commas. */
export function parseAddresses(text: string, defaultPort?: number): HostAndPort[] {
  const addresses = parseList(text).map((item) => parseAddress(item, defaultPort));
  if (addresses.length > 0) return addresses;
  throw new InputError('INVALID_VALUE', 'at least one address is required', 'write host:port');
}

export function formatAddress({ host, port }: HostAndPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * Validates a URL with one of the schemes, such as `['redis', 'rediss']`, and returns its text. The host may be empty,
 * as in `postgres://user@/db?host=/var/run/postgresql`. Messages omit the URL, because it may contain a password.
 */
export function parseUrl(text: string, schemes: readonly string[]): string {
  const value = bareValue(text);
  const [, scheme = '', rest = ''] = /^([a-z][a-z\d+.-]*):\/\/(.*)$/is.exec(value) ?? [];
  if (!schemes.includes(scheme.toLowerCase())) {
    const expected = schemes.map((name) => `${name}://`).join(' or ');
    throw new InputError('INVALID_VALUE', `the URL does not begin with ${expected}`, 'add or correct the scheme');
  }
  const url = `${scheme.toLowerCase()}://${rest}`;
  const isValid = URL.canParse(url) || (!url.startsWith('http') && URL.canParse(url.replace('@/', '@localhost/')));
  const credentials = rest.slice(0, Math.max(0, rest.lastIndexOf('@')));
  if (credentials.includes('#') || (!isValid && /[/?]/.test(credentials))) {
    const problem = 'the user or password in the URL contains #, / or ?';
    throw new InputError('INVALID_VALUE', problem, 'write # as %23, / as %2F and ? as %3F');
  }
  if (isValid && !/[\r\n]/.test(url)) return url;
  throw new InputError('INVALID_VALUE', 'the host or port of the URL is not valid', `write ${scheme}://host:port`);
}

/** Parses an HTTP URL to which paths are appended, and returns it without a slash at the end. */
export function parseBaseUrl(text: string): string {
  const url = parseUrl(text, ['http', 'https']);
  if (/[?#]/.test(url)) throw new InputError('INVALID_VALUE', 'the URL has a query or fragment', 'remove ? and #');
  let end = url.length;
  while (url.charAt(end - 1) === '/') end--;
  return url.slice(0, end);
}
