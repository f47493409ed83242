import type { ScanRequest } from '@seatlog/contracts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Scanner } from './scanner.ts';

vi.mock('../../page/wake.ts', () => ({ pauseUntilWake: () => new Promise(() => {}) }));
vi.mock('../../page/http.ts', () => ({ sendRequest: (_url: string, { body }: { body: ScanRequest }) => serve(body) }));

let admitted: Map<string, string>;
let losesResponses: boolean;
let scanner: Scanner;

/** Like the API, it admits a code once, and again for the same scan id. */
async function serve({ code, scanId }: ScanRequest) {
  if (!admitted.has(code)) admitted.set(code, scanId);
  if (losesResponses) return { ok: false, status: 0, problem: null };
  return { ok: true, value: { result: admitted.get(code) === scanId ? 'ADMITTED' : 'ALREADY_ADMITTED', ticket: null } };
}

const scan = (...codes: string[]) => Promise.all(codes.map((code) => scanner.scan(code, 'North')));
const shown = () =>
  scanner.scans.value.map((each) => `${each.request.code} ${each.type === 'decided' ? each.result : each.type}`);

async function loseResponseOf(code: string) {
  losesResponses = true;
  await scan(code);
  losesResponses = false;
  return scanner.scans.value[0]!;
}

beforeEach(() => {
  vi.useFakeTimers();
  admitted = new Map();
  losesResponses = false;
  scanner = new Scanner('/door/events/gala');
});
afterEach(() => vi.useRealTimers());

it('E11: refuses the second use of a ticket whose scan has overlapped another', async () => {
  await scan('a', 'b');
  expect(shown()).toEqual(['a ADMITTED', 'b ADMITTED']);
  await scan('a');
  expect(shown()).toEqual(['a ALREADY_ADMITTED']);
});

it('E11: shows a refusal beside the admission that has overlapped it', async () => {
  await scan('a');
  await scan('a', 'b');
  expect(shown()).toEqual(['a ALREADY_ADMITTED', 'b ADMITTED']);
});

it('E11: admits one of two copies that are in flight together', async () => {
  await scan('a', 'a');
  expect(shown()).toEqual(['a ADMITTED', 'a ALREADY_ADMITTED']);
});

it('E11: admits the guest whose response was lost, once', async () => {
  await loseResponseOf('a');
  await scan('a', 'a');
  expect(shown()).toEqual(['a ADMITTED', 'a ALREADY_ADMITTED']);
  const failed = await loseResponseOf('b');
  vi.advanceTimersByTime(60_000);
  await Promise.all([scanner.retry(failed), scanner.retry(failed)]);
  expect(shown()).toEqual(['b ADMITTED']);
});

it.each([
  ['the next guest', () => scan('b')],
  ['a minute', async () => vi.advanceTimersByTime(60_000)],
  ['a search', async () => scanner.clear()],
])('E11: a code whose response was lost is a second use after %s', async (_, goOn) => {
  await loseResponseOf('a');
  await goOn();
  await scan('a');
  expect(shown()).toEqual(['a ALREADY_ADMITTED']);
});
