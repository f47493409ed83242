import type { LabHarness } from '../lab-harness.ts';
import { expectEqual, type Experiment, type Finding, type Pace } from '../experiment.ts';
import type { PartitionView } from '../partition-view.ts';
import { type IsolatedLeader, isolateAndKillLeader, LOST, OK, TOPIC } from './isolated-leader.ts';

const LAG_MS = 10_000;
const SESSION_MS = 9_000;
/** The lag limit, the interval at which the ISR is checked, and one more second. */
const PAST_THE_LAG_MS = 16_000;

export interface TooSlow extends IsolatedLeader {
  readonly leaderless: PartitionView;
  readonly back: PartitionView;
  readonly consumed: readonly string[];
}

export const tooSlow: Experiment<TooSlow> = {
  name: 'too-slow',
  title: 'Records acknowledged with acks=1 by a leader that is alone in the ISR',
  summary:
    'Only an in-sync replica may become the leader. When the last one is killed, the partition has no leader, and its records ' +
    'are safe on the disk of that broker until it returns.',
  topic: TOPIC,
  properties: (pace) => ({
    'replica.lag.time.max.ms': String(pace.ms(LAG_MS)),
    'broker.session.timeout.ms': String(pace.ms(SESSION_MS)),
    'broker.heartbeat.interval.ms': String(Math.min(2_000, pace.ms(2_000))),
  }),
  run,
  verdict,
};

async function run(harness: LabHarness, pace: Pace): Promise<TooSlow> {
  const { reporter } = harness;
  const alone = await isolateAndKillLeader(harness, pace.ms(PAST_THE_LAG_MS) + 1_000);

  reporter.step('wait until the killed leader is fenced');
  const leaderless = await harness.describe('no leader', ({ leader }) => leader === null);

  reporter.step('restart broker 1');
  await harness.faults.restart(harness.node(1));
  const back = await harness.describe(
    'broker 1 as leader and all replicas in sync',
    (view) => view.leader === 1 && view.isr.length === 3,
  );

  reporter.step('records that a consumer reads');
  return { ...alone, leaderless, back, consumed: await harness.consume(OK.length + LOST.length) };
}

function verdict(observed: TooSlow, _pace: Pace): readonly Finding[] {
  return [
    expectEqual('R16', 'five records are acknowledged with acks=1', [10, 11, 12, 13, 14], observed.lost),
    expectEqual('R16', 'all of them are on the disk of the killed leader', [...OK, ...LOST], observed.deadLog),
    expectEqual('R20', 'the partition has no leader', null, observed.leaderless.leader),
    expectEqual('R20', 'the ISR is empty', [], observed.leaderless.isr),
    expectEqual('R20', 'the killed leader stays eligible as leader (ELR)', [1], observed.leaderless.elr),
    expectEqual('R20', 'the old leader becomes the leader again', 1, observed.back.leader),
    expectEqual('R12', 'the followers rejoin the ISR', [1, 2, 3], observed.back.isr),
    expectEqual('R5', 'no record is lost', [...OK, ...LOST], observed.consumed),
  ];
}
