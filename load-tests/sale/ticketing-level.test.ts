import { expect, it } from 'vitest';
import { defaultSettings, type Settings } from '../run/plan/settings.ts';
import { saleFaults } from './faults/sale-faults.ts';
import { ticketingLevel } from './ticketing-level.ts';

const level = ticketingLevel();
const settingsWith = (change: object) => ({ ...defaultSettings, ...level.defaults, ...change }) as Settings;

it.each([
  [{ rate: 5000, seconds: 100 }, 'at most 300000 buyers'],
  [{ fault: 'kill-wroker' }, 'Did you mean kill-worker?'],
  [{ fault: 'kill-worker:0' }, 'from 1 to 999'],
  [{ fault: 'kill-api@10s' }, 'would start after the measurement'],
  [{ fault: 'kill:broker-4' }, 'Available processes: broker-1, broker-2, broker-3, reservation-worker,'],
  [{ fault: 'pause:relay' }, 'Cannot pause relay. Available processes:'],
  [{ fault: 'pause:redis:11m' }, 'at most 10 minutes'],
  [{ 'provider-faults': 'lots=0.1' }, 'Available shares: declined, challenged, lost'],
  [{ 'provider-latency': 800, 'provider-p99': 500 }, 'below the median'],
  [{ fault: 'hold-followers:10MB' }, 'is a time such as 1s'],
  [{ 'replica-distance': 30, brokers: 1 }, 'needs --brokers 3'],
])('the ticketing level rejects %j', (change, message) => {
  expect(() => level.normalize(settingsWith(change), {})).toThrow(message);
});

it('makes no broker of BROKERS fail, and is not limited by the other stores of the shell', () => {
  const external = { brokers: 'other:9092', databaseUrl: 'postgres://other', redisUrl: 'redis://other' };
  expect(() => level.normalize(settingsWith({ fault: 'add-partitions' }), external)).toThrow('unset BROKERS');
  expect(() => level.normalize(settingsWith({ fault: 'flush-redis', guards: 'none' }), external)).not.toThrow();
});

it('any setting or fault of the payment provider selects the simulated one', () => {
  const changes = [{}, { 'provider-limit': 25 }, { 'provider-faults': 'lost=0.1' }, { fault: 'provider-outage' }];
  const providers = changes.map((change) => level.normalize(settingsWith(change), {}).provider);
  expect(providers).toEqual(['in-process', 'simulated', 'simulated', 'simulated']);
});

it('repeated faults are spread over the measurement', () => {
  const faults = saleFaults(settingsWith({ fault: 'kill-worker:3+flush-redis@5s' }));
  expect(faults.map(({ type, atMs }) => `${type} ${atMs}`)).toEqual([
    'kill 2000',
    'kill 4000',
    'flush 5000',
    'kill 6000',
  ]);
});

it('a process is paused for a time, and a killed one restarts at once unless it gets a time', () => {
  const fault = 'pause:redis@1s+pause:payment-simulator:2s@2s+kill:postgres@3s+kill:outbox-relay:4s@4s';
  const settings = level.normalize(settingsWith({ fault }), {});
  expect(saleFaults(settings)).toMatchObject([5000, 2000, 0, 4000].map((forMs) => ({ forMs })));
  expect(settings.provider).toBe('simulated');
});

it('L23 a sale holds the followers for a time, and kills the leader afterwards', () => {
  expect(saleFaults(settingsWith({ fault: 'hold-followers:500ms@8s+kill-leader' }))).toMatchObject([
    { atMs: 8000, fault: { type: 'hold-followers', holdMs: 500 } },
    { atMs: 8000, fault: { type: 'kill-leader' } },
  ]);
});

it.each(['fans', 'page', 'queue'])('with the profile %s, faults can come after the arrivals', (profile) => {
  const settings = level.normalize(settingsWith({ profile, fault: 'kill-leader@14s+kill-worker:3@2m' }), {});
  expect(saleFaults(settings).map(({ atMs }) => atMs)).toEqual([14_000, 120_000, 122_500, 125_000]);
});

it('the plan of a test includes a fault that outlasts the arrivals, and a backlog', () => {
  const estimate = (change: object) => level.estimateSeconds(settingsWith({ rate: 10, seconds: 10, ...change }));
  expect(estimate({ fault: 'pause:outbox-relay:60s@1s' })).toBeGreaterThan(61);
  expect(estimate({ 'work-per-seat': 1000, workers: 2, key: 'event', mix: 'pairs=0' })).toBeGreaterThan(100);
});
