import type { StuckItem } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { isBehind, lagOf, stateOf } from './service-state.ts';

const WORKER = 'reservation-worker-2';
const group = { group: 'db-writer', service: 'reservation-worker', topic: 'reservation-events', records: [500, 31] };

it.each<[string, StuckItem['type'], string, number | null, unknown[]]>([
  [WORKER, 'group-stalled', 'db-writer', null, ['running', 'lag 531', true]],
  [WORKER, 'group-stalled', 'db-writer', 20_000, ['stalled', 'lag 531', true]],
  [WORKER, 'no-progress', 'reservation-worker: consuming', null, ['stalled', 'lag 531', false]],
  [WORKER, 'outbox-old', 'outbox', null, ['running', 'lag 531', false]],
  ['outbox-relay', 'outbox-old', 'outbox', null, ['running', 'behind', true]],
])('L14: %s has stalled only if it does no work: %s %s, no members for %s ms', (name, type, id, emptyMs, expected) => {
  const health = {
    attention: [{ type, id, sinceMs: 20_000, cause: '', remedy: '' }],
    lag: [{ ...group, oldestMs: 20_000, stuckPartitions: [0], emptyMs }],
  };
  expect([stateOf, lagOf, isBehind].map((read) => read({ name, state: 'running' }, health))).toEqual(expected);
});
