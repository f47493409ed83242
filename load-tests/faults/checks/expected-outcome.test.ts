import { expect, it } from 'vitest';
import { brokerFaults } from '../../broker/produce/broker-faults.ts';
import { brokerLevel } from '../../broker/produce/broker-level.ts';
import { defaultSettings, type Settings } from '../../run/plan/settings.ts';
import { expectedOutcome } from './expected-outcome.ts';

it.each<[Partial<Settings>, string, string]>([
  [{}, 'kill-leader', 'none none none'],
  [{}, 'slow-followers+kill-leader', 'none none none'],
  [{}, 'pause-followers+lose-leader', 'none none none'],
  [{}, 'lost-responses', 'none none none'],
  [{ acks: '0' }, 'none', 'none none none'],
  [{ acks: '0' }, 'kill-controller', 'possible possible possible'],
  [{ acks: '1' }, 'stop-leader', 'possible possible possible'],
  [{ acks: '1' }, 'slow-followers:20ms+kill-leader', 'certain possible possible'],
  [{ acks: '1' }, 'slow-followers:1ms+kill-leader', 'possible possible possible'],
  [{ acks: '1' }, 'kill-leader+slow-followers:20ms', 'possible possible possible'],
  [{ acks: '1' }, 'hold-follower+kill-leader', 'certain possible possible'],
  [{ 'min-isr': 1 }, 'pause-followers+lose-leader', 'certain possible possible'],
  [{ 'min-isr': 1 }, 'pause-followers+kill-leader', 'none none none'],
  [{ replicas: 1 }, 'kill-leader', 'none none none'],
  [{ replicas: 1 }, 'truncate-leader', 'certain possible possible'],
  [{ idempotence: 'off' }, 'lost-responses', 'none certain possible'],
  [{ idempotence: 'off', 'in-flight': 1 }, 'lost-responses', 'none certain none'],
  [{ acks: '1' }, 'corrupt-requests', 'none possible possible'],
  [{ retries: 'off' }, 'lost-responses', 'none none possible'],
])('R16: with %j and %s, lost, duplicated and reordered records are %s', (changes, fault, expected) => {
  const settings = brokerLevel.normalize({ ...defaultSettings, rate: 1000, fault, ...changes }, {});
  const { lost, duplicated, reordered } = expectedOutcome(settings, brokerFaults(settings), 5);
  expect(`${lost} ${duplicated} ${reordered}`).toBe(expected);
});

it('R16: a single kill with slow followers may lose nothing', () => {
  const settings: Settings = { ...defaultSettings, acks: '1', rate: 1000, fault: 'slow-followers+kill-leader' };
  expect(expectedOutcome(settings, brokerFaults(settings), 1).lost).toBe('possible');
});
