/**
 * One pending DNS lookup per host. Node.js runs only two lookups at a time, and closing a socket does not cancel one.
 * Retries to a host whose name resolves slowly, such as a stopped container, would delay connections to all others.
 */
import dns, { type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';

type Callback = Parameters<LookupFunction>[2];

/** Nothing is cached: a lookup that begins after a result asks the resolver again. */
export function shareLookups(lookup: LookupFunction): LookupFunction {
  const pending = new Map<string, Callback[]>();
  return (host, options, callback) => {
    const key = JSON.stringify([host, options]);
    const waiting = pending.get(key);
    if (waiting !== undefined) {
      waiting.push(callback);
      return;
    }
    const callbacks = [callback];
    pending.set(key, callbacks);
    try {
      lookup(host, options, (...result) => {
        pending.delete(key);
        for (const each of callbacks) each(...result);
      });
    } catch (error) {
      pending.delete(key);
      throw error;
    }
  };
}

/** For the option `lookup` of a socket. */
export const sharedLookup: LookupFunction = shareLookups((host, options, callback) =>
  dns.lookup(host, options, callback),
);

/**
 * Makes all sockets of this process share their lookups, because `pg`, ioredis and `fetch` have no option for it. Only
 * for the entry point of a program.
 */
export function shareLookupsInProcess(): void {
  const original = dns.lookup;
  const shared = shareLookups(original);
  const lookup = (host: string, options: LookupOptions | number | Callback, callback: Callback): void => {
    if (typeof options === 'function') shared(host, {}, options);
    else shared(host, typeof options === 'number' ? { family: options } : options, callback);
  };
  // A proxy keeps the hidden properties that `util.promisify` reads.
  dns.lookup = new Proxy(original, { apply: (_, __, args: Parameters<typeof lookup>) => lookup(...args) });
}
