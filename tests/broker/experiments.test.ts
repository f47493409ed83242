// @module-tag long
/**
 * Runs the four replication experiments on real processes. Shorter timeouts change no order, offset or epoch.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  type Experiment,
  LabHarness,
  lostAcks1,
  minIsr,
  paceOf,
  stoppedFollower,
  textReporter,
  tooSlow,
} from '@seatlog/load-tests/testing';
import type { Finding, Replay } from '@seatlog/load-tests';
import { longUnless } from '../long-run.ts';

const PACE = paceOf(0.4);
const SAMPLE = [stoppedFollower.name, lostAcks1.name];
const EXPERIMENT_TIMEOUT_MS = 300_000;

/**
 * Runs the experiment once. Each finding becomes a test of its rule, and `addAssertions` adds the assertions for this
 * experiment.
 */
function experiment<Observed>(
  definition: Experiment<Observed>,
  rules: readonly string[],
  addAssertions: (observed: () => Observed) => void,
): void {
  describe(`experiment ${definition.name}`, longUnless(SAMPLE.includes(definition.name)), () => {
    let result: Replay<Observed>;
    let output = '';
    beforeAll(async () => {
      const startedAt = performance.now();
      const write = (text: string): void => void (output += text);
      const reporter = textReporter(write, () => performance.now() - startedAt);
      using folder = mkdtempDisposableSync(join(tmpdir(), 'seatlog-replay-'));
      await using harness = await LabHarness.start({
        dataDirectory: folder.path,
        topic: definition.topic,
        properties: definition.properties(PACE),
        reporter,
      });
      const observed = await definition.run(harness, PACE).catch((error: unknown) => {
        throw new Error(`${String(error)}\n${output}`, { cause: error });
      });
      result = { observed, findings: definition.verdict(observed, PACE) };
    }, EXPERIMENT_TIMEOUT_MS);

    it.each(rules)('%s holds', (rule) => {
      const ruleFindings = result.findings.filter((finding) => finding.rule === rule);
      expect(ruleFindings.length).toBeGreaterThan(0);
      expect(
        ruleFindings.filter(({ held }) => !held),
        output,
      ).toEqual([]);
    });

    it('has no findings for other rules', () => {
      const otherFindings = result.findings.filter(({ rule }: Finding) => !rules.includes(rule));
      expect(otherFindings).toEqual([]);
    });

    addAssertions(() => result.observed);
  });
}

experiment(
  stoppedFollower,
  ['R1', 'R7', 'R8', 'R9', 'R11', 'R12', 'R13', 'R15', 'R16', 'R18', 'R20', 'R30'],
  (observed) => {
    it('R11, R18: acks=all waits only until the stopped follower has left the ISR', () => {
      const { afterIdleTime, highWatermarkMeanwhile, acksAll, highWatermarkAfter, afterShrink } = observed();
      expect(afterIdleTime.isr).toEqual([1, 2, 3]);
      expect(highWatermarkMeanwhile).toBe(12);
      expect(acksAll).toMatchObject({ offset: 17 });
      expect(highWatermarkAfter).toBe(18);
      expect(afterShrink).toMatchObject({ isr: [1, 2], partitionEpoch: 1, leaderEpoch: 0 });
    });
  },
);

experiment(minIsr, ['R14', 'R16', 'R17', 'R20'], (observed) => {
  it('R17: a record that is rejected for lack of in-sync replicas is not written', () => {
    const { below, log } = observed();
    expect(below).toMatchObject({ acksAll: { refused: 'NOT_ENOUGH_REPLICAS' }, acks1: { offset: 2 } });
    expect(log).toEqual(['acks-all', 'acks-1', 'acks-1', 'acks-all', 'acks-1']);
  });
});

experiment(lostAcks1, ['R3', 'R5', 'R12', 'R14', 'R16', 'R20', 'R21', 'R24'], (observed) => {
  it('R24: the old leader truncates its log to the start of the new epoch', () => {
    const { epochsAtTheEnd, consumed, oldLeaderSaid } = observed();
    expect(epochsAtTheEnd[1]).toBe('0 2 0 0 1 10');
    expect(oldLeaderSaid.join('\n')).toContain('Truncating partition div-0 to offset 10');
    expect(consumed).not.toContain('lost-1');
  });
});

experiment(tooSlow, ['R5', 'R12', 'R16', 'R20'], (observed) => {
  it('R20: there is no leader until the last in-sync replica is back', () => {
    const { leaderless, back, consumed } = observed();
    expect(leaderless).toMatchObject({ leader: null, isr: [], elr: [1] });
    expect(back.leader).toBe(1);
    expect(consumed).toContain('lost-5');
  });
});
