import { expect, it } from 'vitest';
import { findSendfile } from './linux-calls.ts';

it.each([
  ['glibc', ['sendfile', 'sendfile64'], 'sendfile64'],
  ['musl', ['sendfile'], 'sendfile'],
])('Z1: finds the sendfile with offsets of 64 bits in %s', (_, symbols, expected) => {
  const func = (declaration: string): (() => number) => {
    const index = symbols.findIndex((symbol) => declaration.includes(` ${symbol}(`));
    if (index < 0) throw new Error('Cannot find function in shared library');
    return () => index;
  };
  expect(symbols[findSendfile({ func })()]).toBe(expected);
});
