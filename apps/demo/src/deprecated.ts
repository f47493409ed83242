/** JSON keys of earlier releases. They are printed beside the current ones, and never removed. */
import { withFormerRules } from '@seatlog/load-tests';
import type { SmokeSummary } from './smoke/run-smoke.ts';

export function smokeOutput(summary: SmokeSummary) {
  const { killed, failures, violations } = summary;
  return {
    ...summary,
    killed: killed && { ...killed, leaderlessMs: killed.electionMs, wholeAfterMs: killed.fullIsrAfterMs },
    complaints: failures,
    violations: withFormerRules(violations),
  };
}
