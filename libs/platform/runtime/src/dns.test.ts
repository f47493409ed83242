import dns from 'node:dns';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { sharedLookup, shareLookupsInProcess } from './dns.ts';

it.each(['with the option', 'of the whole process'])('sockets %s share one pending lookup per host', async (scope) => {
  const original = dns.lookup;
  onTestFinished(() => void (dns.lookup = original));
  const lookups: { host: string; fail: (error: Error) => void }[] = [];
  dns.lookup = ((host: string, _: unknown, fail: (error: Error) => void) => void lookups.push({ host, fail })) as never;
  if (scope === 'of the whole process') shareLookupsInProcess();
  const open = (host: string) =>
    connect({ host, port: 9092, ...(scope === 'with the option' ? { lookup: sharedLookup } : {}) });

  open('stopped.test').destroy();
  const errors = ['stopped.test', 'stopped.test', 'other.test'].map((host) => once(open(host), 'error'));
  expect(lookups.map(({ host }) => host)).toEqual(['stopped.test', 'other.test']);
  for (const { host, fail } of lookups.splice(0)) fail(new Error(host));
  expect((await Promise.all(errors)).join()).toBe('Error: stopped.test,Error: stopped.test,Error: other.test');

  open('stopped.test').destroy();
  expect(lookups).toHaveLength(1);
  lookups[0]?.fail(new Error('again'));
});
