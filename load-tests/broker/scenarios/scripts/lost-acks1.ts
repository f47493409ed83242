import { until } from '@seatlog/local-stack';
import type { LabHarness } from '../lab-harness.ts';
import { logBytes, valuesOf } from '../files-on-disk.ts';
import { expectEqual, expectLine, type Experiment, type Finding, type Pace } from '../experiment.ts';
import type { PartitionView } from '../partition-view.ts';
import {
  BOTH_EPOCHS,
  FIRST_EPOCH,
  FRESH,
  type IsolatedLeader,
  isolateAndKillLeader,
  LOST,
  MIN_SESSION_MS,
  OK,
  TOPIC,
} from './isolated-leader.ts';

const LAG_MS = 10_000;
const SESSION_MS = 9_000;

export interface LostAcks1 extends IsolatedLeader {
  readonly elected: PartitionView;
  readonly fresh: readonly number[];
  readonly epochsAfterElection: Readonly<Record<number, string>>;
  readonly oldLeaderSaid: readonly string[];
  readonly whole: PartitionView;
  readonly oldLeaderLog: readonly string[];
  readonly logsAreEqual: boolean;
  readonly epochsAtTheEnd: Readonly<Record<number, string>>;
  readonly consumed: readonly string[];
}

export const lostAcks1: Experiment<LostAcks1> = {
  name: 'lost-acks1',
  title: 'Records acknowledged with acks=1, then lost with their leader',
  summary:
    'acks=1 only guarantees that the leader has a record. The next leader starts its epoch at the end of its own log. When ' +
    'the old leader returns, it truncates the records that no other replica has.',
  topic: TOPIC,
  properties: (pace) => ({
    // Longer than the second for which the followers are paused before the first write, so that they stay in the ISR.
    'replica.lag.time.max.ms': String(pace.ms(LAG_MS, 5_000)),
    'broker.session.timeout.ms': String(pace.ms(SESSION_MS, MIN_SESSION_MS)),
    'broker.heartbeat.interval.ms': String(Math.min(2_000, pace.ms(2_000))),
  }),
  run,
  verdict,
};

async function run(harness: LabHarness): Promise<LostAcks1> {
  const { reporter } = harness;
  const alone = await isolateAndKillLeader(harness, 0);

  reporter.step('wait for a new leader, then write 3 records with acks=all');
  const elected = await harness.describe('a new leader', ({ leader }) => leader === 2);
  const fresh = await harness.sendBatch(harness.producer('all'), FRESH);
  harness.log(2);
  const epochsAfterElection = await harness.epochs([FIRST_EPOCH, BOTH_EPOCHS, BOTH_EPOCHS]);

  reporter.step('restart broker 1');
  await harness.faults.restart(harness.node(1));
  const whole = await harness.describe('broker 1 in the ISR', ({ isr }) => isr.length === 3);
  const oldLeaderSaid = harness.logMessages(1, 'Truncating');
  const logsAreEqual = await until('identical logs', () => equalLogs(harness)).catch(() => false);
  const oldLeaderLog = valuesOf(harness.log(1));
  const epochsAtTheEnd = await harness.epochs([BOTH_EPOCHS, BOTH_EPOCHS, BOTH_EPOCHS]);

  reporter.step('records that a consumer reads');
  const consumed = await harness.consume(OK.length + FRESH.length);
  return {
    ...{ ...alone, elected, fresh, epochsAfterElection, oldLeaderSaid, whole, oldLeaderLog, logsAreEqual },
    ...{ epochsAtTheEnd, consumed },
  };
}

function equalLogs(harness: LabHarness): boolean {
  const [first, ...others] = [1, 2, 3].map((id) => logBytes(harness.node(id).partitionFolder(TOPIC, 0)));
  return first !== undefined && others.every((bytes) => bytes.equals(first));
}

function verdict(observed: LostAcks1, _pace: Pace): readonly Finding[] {
  const first = FIRST_EPOCH;
  const second = BOTH_EPOCHS;
  return [
    expectEqual('R16', 'ten records are written with acks=all', [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], observed.ok),
    expectEqual(
      'R21',
      'all replicas have one epoch, which starts at offset 0',
      { 1: first, 2: first, 3: first },
      observed.epochsBefore,
    ),
    expectEqual('R16', 'five records are acknowledged with acks=1', [10, 11, 12, 13, 14], observed.lost),
    expectEqual('R16', 'all of them are on the disk of the killed leader', [...OK, ...LOST], observed.deadLog),
    expectEqual('R20', 'another replica of the ISR becomes the leader', 2, observed.elected.leader),
    expectEqual('R14', 'the killed leader is removed from the ISR', [2, 3], observed.elected.isr),
    expectEqual('R20', 'the leader epoch increases', 1, observed.elected.leaderEpoch),
    expectEqual('R16', 'new records get the offsets of the lost ones', [10, 11, 12], observed.fresh),
    expectEqual(
      'R21',
      'the new epoch starts at offset 10',
      { 1: first, 2: second, 3: second },
      observed.epochsAfterElection,
    ),
    expectLine(
      'R24',
      'the old leader truncates its log to the last common offset',
      /Truncating partition div-0 to offset 10\b/,
      observed.oldLeaderSaid,
    ),
    expectEqual('R12', 'the old leader rejoins the ISR', [1, 2, 3], observed.whole.isr),
    expectEqual(
      'R3',
      'the old leader has the same records as the other replicas',
      [...OK, ...FRESH],
      observed.oldLeaderLog,
    ),
    expectEqual('R3', 'all log files are identical', true, observed.logsAreEqual),
    expectEqual('R24', 'all epoch files are identical', { 1: second, 2: second, 3: second }, observed.epochsAtTheEnd),
    expectEqual('R5', 'a consumer reads none of the lost records', [...OK, ...FRESH], observed.consumed),
  ];
}
