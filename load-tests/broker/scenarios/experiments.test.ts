// Verdicts on artificial observations: those of the original experiments pass, and each deviation fails.
import { describe, expect, it } from 'vitest';
import { type Finding, paceOf } from './experiment.ts';
import { type LostAcks1, lostAcks1 } from './scripts/lost-acks1.ts';
import { type MinIsr, minIsr } from './scripts/min-isr.ts';
import { type StoppedFollower, stoppedFollower } from './scripts/stopped-follower.ts';
import { type TooSlow, tooSlow } from './scripts/too-slow.ts';
import { numbered } from './lab-harness.ts';
import type { PartitionView } from './partition-view.ts';

const pace = paceOf(1);
const whole: PartitionView = {
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  elr: [],
  lastKnownElr: [],
};
const at = (offset: number) => ({ offset, tookMs: 10 });
const refused = (message: string) => ({ refused: 'NOT_ENOUGH_REPLICAS', message });
const broken = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(({ held }) => !held).map(({ statement }) => statement);

describe('the verdict on a stopped follower', () => {
  const shown: StoppedFollower = {
    fetchers: { 1: [], 2: ['ReplicaFetcherThread-0-1'], 3: ['ReplicaFetcherThread-0-1'] },
    first: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
    afterIdleTime: whole,
    warmUp: [10, 11],
    highWatermarkBefore: 12,
    acks1: [12, 13, 14, 15, 16].map(at),
    highWatermarkMeanwhile: 12,
    acksAll: at(17),
    acksAllAfterMs: 5126,
    highWatermarkAfter: 18,
    afterShrink: { ...whole, isr: [1, 2], partitionEpoch: 1 },
    leaderSaid: [
      'Shrinking ISR from 2,1,3 to 1,2. Leader: (highWatermark: 12, endOffset: 18). Out of sync replicas: (brokerId: 3, endOffset: 12, lastCaughtUpTimeMs: 1794027649149).',
      'ISR updated to 1,2  and version updated to 1',
    ],
    back: { ...whole, partitionEpoch: 2 },
    leaderSaidThen: ['ISR updated to 2,1,3  and version updated to 2'],
    checkpoints: { 1: 18, 2: 18, 3: 18 },
  };

  it('passes for the original observations', () => {
    expect(broken(stoppedFollower.verdict(shown, pace))).toEqual([]);
  });

  it.each<[string, Partial<StoppedFollower>, number]>([
    ['R11: an idle follower is removed', { afterIdleTime: { ...whole, isr: [1, 2] } }, 1],
    ['R7: unreplicated records are visible', { highWatermarkMeanwhile: 17 }, 1],
    ['R18: acks=all does not wait', { acksAllAfterMs: 20 }, 1],
    ['R8: the high watermark does not advance', { highWatermarkAfter: 12 }, 1],
    ['R9: a checkpoint is behind', { checkpoints: { 1: 18, 2: 18, 3: 12 } }, 1],
    ['R30: the leader logs nothing', { leaderSaid: [] }, 2],
  ])('%s', (_what, change, failures) => {
    expect(broken(stoppedFollower.verdict({ ...shown, ...change }, pace))).toHaveLength(failures);
  });
});

describe('the verdict on min.insync.replicas', () => {
  const words = 'Messages are rejected since there are fewer in-sync replicas than required.';
  const shown: MinIsr = {
    whole: { acksAll: at(0), acks1: at(1) },
    exitCode: 0,
    shrunk: { ...whole, isr: [1, 2], elr: [3] },
    below: { acksAll: refused(words), acks1: at(2) },
    lowered: { acksAll: at(3), acks1: at(4) },
    log: ['acks-all', 'acks-1', 'acks-1', 'acks-all', 'acks-1'],
  };

  it('passes for the original observations', () => {
    expect(broken(minIsr.verdict(shown, pace))).toEqual([]);
  });

  it('R17: fails if the rejected record was written', () => {
    const lowered = { acksAll: at(4), acks1: at(5) };
    const log = ['acks-all', 'acks-1', 'acks-all', 'acks-1', 'acks-all', 'acks-1'];
    expect(broken(minIsr.verdict({ ...shown, lowered, log }, pace))).toHaveLength(2);
  });
});

describe('the verdict on lost records', () => {
  const epochs = { 1: '0 1 0 0', 2: '0 1 0 0', 3: '0 1 0 0' };
  const [ok, lost, fresh] = [numbered('ok', 10), numbered('lost', 5), numbered('new', 3)];
  const alone = {
    ok: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
    epochsBefore: epochs,
    lost: [10, 11, 12, 13, 14],
    killedAfterMs: 1171,
    deadLog: [...ok, ...lost],
  };
  const second = '0 2 0 0 1 10';
  const shown: LostAcks1 = {
    ...alone,
    elected: { ...whole, leader: 2, leaderEpoch: 1, isr: [2, 3] },
    fresh: [10, 11, 12],
    epochsAfterElection: { 1: '0 1 0 0', 2: second, 3: second },
    oldLeaderSaid: ['Truncating partition div-0 to offset 10 due to leader epoch and offset'],
    whole,
    oldLeaderLog: [...ok, ...fresh],
    logsAreEqual: true,
    epochsAtTheEnd: { 1: second, 2: second, 3: second },
    consumed: [...ok, ...fresh],
  };

  it('passes for the original observations', () => {
    expect(broken(lostAcks1.verdict(shown, pace))).toEqual([]);
  });

  it('R24: fails if the old leader keeps the records that only it had', () => {
    const change = { oldLeaderLog: [...ok, ...lost], logsAreEqual: false, oldLeaderSaid: [] };
    expect(broken(lostAcks1.verdict({ ...shown, ...change }, pace))).toHaveLength(3);
  });

  const kept: TooSlow = {
    ...alone,
    leaderless: { ...whole, leader: null, isr: [], elr: [1] },
    back: whole,
    consumed: [...ok, ...lost],
  };

  it('passes if no other replica leads and no record is lost', () => {
    expect(broken(tooSlow.verdict(kept, pace))).toEqual([]);
  });

  it('R20: fails if another replica leads', () => {
    const leaderless = { ...whole, leader: 2, isr: [2] };
    expect(broken(tooSlow.verdict({ ...kept, leaderless, consumed: ok }, pace))).toHaveLength(4);
  });
});
