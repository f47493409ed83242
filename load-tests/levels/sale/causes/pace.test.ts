import { expect, it } from 'vitest';
import type { Bottleneck } from '../../../engine/run-folder/attempt.ts';
import type { MeasuredFans } from './fan-time.ts';
import { paceOf } from './pace.ts';

const FANS = 600;
const CALM: Bottleneck = { type: 'none', text: '' };

type Phase = readonly [seconds: number, limit: string | null, waiting: number, shopping: number];

/** In each phase, the fans who neither wait nor shop have bought. */
function sale(phases: readonly Phase[], more: Partial<MeasuredFans> = {}): MeasuredFans {
  const seconds = phases.flatMap(([length, limit, waiting, shopping]) =>
    Array.from({ length }, () => ({
      fans: { waiting, shopping, bought: FANS - waiting - shopping, gone: 0 },
      admission: limit === null ? undefined : { limit, pace: 1, admittedPerSecond: 1 },
    })),
  );
  const end = { fans: { waiting: 0, shopping: 0, bought: FANS, gone: 0 } };
  return { seconds: [...seconds, end], stepsMs: {}, figures: { queuedBuyers: FANS }, ...more };
}

function answer(...facts: Parameters<typeof paceOf>): string {
  const { setBy, text } = paceOf(...facts);
  return `${setBy}: ${text}`;
}

const heldBy = (limit: string | null): Phase => [60, limit, 400, 100];
const shortQueue: Phase[] = [
  [8, 'first-orders', 280, 100],
  [4, 'workers', 230, 330],
  [16, 'seats', 75, 280],
];
const lastSeat: Phase = [25, 'seats', 40, 1];
const briefWorkers: Phase = [13, 'workers', 400, 150];
const shoppers: Phase = [15, 'seats', 70, 250];
const abandoned = { figures: { queuedBuyers: FANS, leftBuyers: 30 } };

it.each<[string, Phase[], RegExp]>([
  ['a few seconds of the workers', shortQueue, /^fans: .*went to shopping(?!.*--pace)/],
  ['several short waits', [[8, 'first-orders', 400, 100], briefWorkers, shoppers], /^fans: .*no single part/],
  ['a late last seat', [...shortQueue, lastSeat, lastSeat], /^fans: .*went to shopping(?!.*--pace)/],
  ['a hall full of shoppers', [[2, 'growth', 500, 100], heldBy('seats')], /^fans: .*seats that other fans had/],
  ['slow workers', [heldBy('workers'), lastSeat], /^workers: .*waited 40 s for them, and shopped for 10 s/],
  ['a slow API', [heldBy('api'), [9, 'growth', 400, 100]], /^api: /],
  ['a slow provider', [heldBy('provider')], /^provider: /],
  ['the automatic pace', [heldBy('growth'), [25, 'workers', 400, 100]], /^queue: .*automatic.*--pace find/],
  ['a rush of arrivals', [heldBy('arrivals'), [1, 'setting', 9, 9]], /^queue: The queue kept.*--pace find/],
  ['the first orders', [heldBy('first-orders')], /^queue: .*first orders(?!.*--pace)/],
  ['the operator', [heldBy('operator')], /^queue: .*operator(?!.*--pace)/],
  ['gaps in the metrics', [[1, 'api', 400, 100], heldBy(null)], /^api: /],
  ['no metrics', [heldBy(null)], /^queue: .*did not say/],
  ['a long lobby', [[900, null, 60, 0], ...shortQueue], /^fans: /],
])('L8 answers from where the time of the fans went: %s', (_, phases, expected) => {
  expect(answer(CALM, {}, sale(phases))).toMatch(expected);
});

it.each<[string, number, RegExp]>([
  ['growth', 180, /^queue: Most of the time went to abandoned baskets: the queue waited 3 min 0 s(?!.*--pace)/],
  ['growth', 30, /^queue: .*automatic.*--pace find/],
  ['workers', 180, /^workers: The workers.* abandoned baskets/],
])('weighs a minute of the limit %s against %d s of abandoned baskets', (limit, seconds, expected) => {
  expect(answer(CALM, {}, sale([heldBy(limit), [seconds, 'seats', 40, 2]], abandoned))).toMatch(expected);
});

it.each<[string, MeasuredFans['stepsMs'], Partial<Bottleneck>]>([
  ['workers', { ticket: 15_000 }, {}],
  ['fans', { ticket: 3000 }, { isBehind: true }],
  ['api', { basket: 8000, order: 7000 }, { type: 'cpu', cause: 'cpu' }],
  ['fans', { basket: 200 }, { type: 'cpu', cause: 'cpu' }],
  ['provider', { order: 15_000 }, { type: 'provider', cause: 'provider' }],
  ['fans', { order: 900 }, { type: 'provider', cause: 'provider-limit' }],
  ['generator', {}, { type: 'generator' }],
])('names the %s without a queue, if of 20 s in the shop each fan waited %j', (expected, ofEach, verdict) => {
  const stepsMs = Object.fromEntries(Object.entries(ofEach).map(([step, ms]) => [step, FANS * ms]));
  const fans = sale([[20, null, 0, FANS]], { stepsMs, figures: {} });
  expect(paceOf({ ...CALM, ...verdict }, {}, fans).setBy).toBe(expected);
});

it('does not name a fast API to fans who take no time to shop', () => {
  const fans = sale([[1, null, 0, 60]], { stepsMs: { order: 60_000 }, figures: {} });
  expect(answer(CALM, {}, fans)).toMatch(/^fans: .*no single part/);
});

it.each([
  [{ idleCores: 1.2 }, '--apis 2'],
  [{ idleCores: 6, apis: 2 }, '--apis 5'],
  [{ idleCores: 0.2 }, undefined],
  [{ idleCores: 6, apis: 8 }, undefined],
  [{}, undefined],
])('advises more APIs only if cores are idle: %j', (signs, flag) => {
  expect(/--apis \d+/.exec(answer(CALM, signs, sale([heldBy('api')])))?.[0]).toBe(flag);
});

it('names the provider if a busy API still sells nearly all that the provider allows', () => {
  const setBy = (pacePerSecond: number, phases: readonly Phase[]) =>
    paceOf(CALM, { maxPaymentRate: 50 }, sale(phases, { figures: { pacePerSecond } })).setBy;
  const busy: Phase[] = [heldBy('api'), [30, 'provider', 400, 100]];
  expect([setBy(48, busy), setBy(30, busy), setBy(48, shortQueue)]).toEqual(['provider', 'api', 'fans']);
});

it('does not let a few undecided payments set the pace', () => {
  const failed: Bottleneck = { type: 'provider', cause: 'failure', text: '' };
  const pace = (orderP50Ms: number) =>
    paceOf(failed, {}, sale([[10, null, 0, 600]], { stepsMs: { order: 8000 * FANS }, figures: { orderP50Ms } }));
  expect([pace(20).setBy, pace(8000).setBy]).toEqual(['fans', 'provider']);
  expect(pace(20).text).toMatch(/Apart from the failed payments, the average fan .* waited 20 ms/);
});

it('names the brokers if fans seem to wait for the workers during their outage', () => {
  expect(answer({ type: 'failure', cause: 'failover', text: '' }, {}, sale([heldBy('workers')]))).toMatch(/^brokers: /);
});
