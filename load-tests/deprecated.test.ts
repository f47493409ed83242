import { expect, it } from 'vitest';
import { type AuditReport, violation } from '@seatlog/audit';
import { auditOutput, drillOutput } from './deprecated.ts';
import type { DrillReport } from './levels/drill/drill.ts';
import { drillSettings } from './levels/drill/drill-level.ts';
import { defaultSettings } from './engine/plan/settings.ts';

it.each([
  ['answers', ['lost-responses', 'lost-node-responses']],
  ['lost-answers+lost-node-answers', ['lost-responses', 'lost-node-responses']],
])('a drill accepts the fault %s', (fault, faults) => {
  expect(drillSettings({ ...defaultSettings, brokers: 3, rate: 600, fault }, 1).faults).toEqual(faults);
});

it('the audit lists a violation of a renamed rule under both names', () => {
  const violations = [violation('status-mismatch', 'differs', ['o-1']), violation('lag', 'behind', [])];
  expect(auditOutput({ violations } as unknown as AuditReport).violations).toEqual([
    violations[0],
    { rule: 'told-otherwise', aliasOf: 'status-mismatch', message: 'differs', ids: ['o-1'] },
    violations[1],
  ]);
});

it('the drill prints each value under both of its keys', () => {
  const drill = { failures: ['late'], faults: { 'lost-responses': 2 }, anomalies: [{ type: 'unseen' }] };
  expect(drillOutput(drill as unknown as DrillReport, 'run')).toEqual({
    failures: ['late'],
    complaints: ['late'],
    faults: { 'lost-responses': 2, 'lost-answers': 2 },
    anomalies: [{ type: 'unseen', kind: 'unseen' }],
    folder: 'run',
  });
});
