import { expect, it } from 'vitest';
import { smokeOutput } from './deprecated.ts';
import type { SmokeSummary } from './smoke/run-smoke.ts';

it('the smoke test prints each value under both of its keys', () => {
  const smoke = { failures: ['late'], violations: [], killed: { electionMs: 1, fullIsrAfterMs: 2 } };
  expect(smokeOutput(smoke as unknown as SmokeSummary)).toMatchObject({
    failures: ['late'],
    complaints: ['late'],
    killed: { electionMs: 1, leaderlessMs: 1, fullIsrAfterMs: 2, wholeAfterMs: 2 },
  });
});
