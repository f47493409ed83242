import { expect, it } from 'vitest';
import type { Bottleneck } from '../../../engine/run-folder/attempt.ts';
import { paceOf } from './pace.ts';

it.each<[string, Record<string, number>, number, Partial<Bottleneck>]>([
  ['provider', { provider: 30, api: 4, growth: 3, seats: 200 }, 60_000, { cause: 'cpu' }],
  ['api', { api: 20, workers: 5, growth: 20 }, 60_000, {}],
  ['workers', { api: 2, workers: 20 }, 60_000, {}],
  ['queue', { api: 1, growth: 20 }, 60_000, {}],
  ['queue', { operator: 50, api: 2 }, 60_000, {}],
  ['queue', {}, 60_000, {}],
  ['fans', { growth: 2 }, 1500, { type: 'provider', cause: 'provider' }],
  ['provider', {}, 0, { type: 'provider', cause: 'provider-limit' }],
  ['workers', {}, 0, { isBehind: true }],
  ['generator', { api: 20 }, 60_000, { type: 'generator' }],
])('names the %s after the rounds %j, a wait of %d ms and the verdict %j', (expected, rounds, turnMs, verdict) => {
  expect(
    paceOf(
      { type: 'none', text: '', ...verdict },
      { admissionRounds: rounds, reportsPace: true },
      { turnP99Ms: turnMs },
    ).setBy,
  ).toBe(expected);
});

it('does not name a queue that admitted only the last few fans', () => {
  const setBy = (admittedFans: number) =>
    paceOf(
      { type: 'none', text: '' },
      { admissionRounds: { seats: 50 } },
      { turnP99Ms: 50_000, admittedFans, orders: 530 },
    ).setBy;
  expect([setBy(14), setBy(400)]).toEqual(['fans', 'queue']);
});

it.each([
  [{ idleCores: 1.2 }, '--apis 2'],
  [{ idleCores: 6, apis: 2 }, '--apis 5'],
  [{ idleCores: 0.2 }, undefined],
  [{ idleCores: 6, apis: 8 }, undefined],
  [{}, undefined],
])('advises more APIs only if cores are idle: %j', (signs, flag) => {
  expect(/--apis \d+/.exec(paceOf({ type: 'cpu', cause: 'cpu', text: '' }, signs, {}).text)?.[0]).toBe(flag);
});

it('names the provider if a busy API still sells nearly all that the provider allows', () => {
  const signs = { admissionRounds: { api: 20, provider: 10 }, maxPaymentRate: 50, reportsPace: true };
  const setBy = (pacePerSecond: number) =>
    paceOf({ type: 'cpu', text: '' }, signs, { turnP99Ms: 30_000, pacePerSecond }).setBy;
  expect([setBy(48), setBy(30)]).toEqual(['provider', 'api']);
});

it.each<[Record<string, number>, boolean, number, RegExp]>([
  [{ growth: 60, api: 5, seats: 90 }, true, 200, /^The queue.*automatic.*--pace find/],
  [{ setting: 60, arrivals: 9, api: 5 }, true, 200, /^The queue kept.*--pace find/],
  [{ 'first-orders': 12, seats: 90 }, true, 200, /^The queue.*--pace find/],
  [{ growth: 2, seats: 90 }, true, 200, /will find seats/],
  [{ setting: 20, api: 40 }, true, 200, /^The booking API/],
  [{ api: 60 }, false, 200, /^The queue.*--pace find/],
  [{ api: 60 }, false, 3000, /^The booking API/],
  [{}, false, 200, /^The queue.*--pace find/],
])(
  'names the API of a busy machine only if requests waited: %j, %s, %d ms',
  (admissionRounds, reportsPace, basketP99Ms, text) => {
    const busy = { type: 'cpu', cause: 'cpu', text: '' } as const;
    expect(paceOf(busy, { admissionRounds, reportsPace }, { turnP99Ms: 60_000, basketP99Ms }).text).toMatch(text);
  },
);
