import type { Producer } from '@seatlog/kafka-client';
import { type LabHarness, offsetOf, type SendResult } from '../lab-harness.ts';
import { valuesOf } from '../files-on-disk.ts';
import { expectEqual, expectLine, type Experiment, type Finding } from '../experiment.ts';
import type { PartitionView } from '../partition-view.ts';

const TOPIC = 'strict';
const REFUSAL = /Messages are rejected since there are fewer in-sync replicas than required\./;

interface Pair {
  readonly acksAll: SendResult;
  readonly acks1: SendResult;
}

export interface MinIsr {
  readonly whole: Pair;
  readonly exitCode: number | null;
  readonly shrunk: PartitionView;
  readonly below: Pair;
  readonly lowered: Pair;
  readonly log: readonly string[];
}

export const minIsr: Experiment<MinIsr> = {
  name: 'min-isr',
  title: 'min.insync.replicas=3 with a broker down',
  summary:
    'min.insync.replicas applies only to acks=all, and a rejected record is not written. The controller removes a broker from ' +
    'the ISR during its controlled shutdown. A change of the config takes effect without a restart.',
  topic: TOPIC,
  properties: () => ({}),
  run,
  verdict,
};

async function run(harness: LabHarness): Promise<MinIsr> {
  const { reporter } = harness;
  const once = { retries: 0, enableIdempotence: false };
  const all = harness.producer('all', once);
  const one = harness.producer(1, once);

  reporter.step(`topic ${TOPIC}, replicas 1,2,3, min.insync.replicas=3`);
  await harness.createTopic({ 'min.insync.replicas': '3' });
  const whole = await sendPair(harness, all, one);

  reporter.step('stop broker 3 (SIGTERM, controlled shutdown)');
  const exitCode = await harness.faults.stop(harness.node(3));
  await harness.untilMetadataApplied();
  const shrunk = await harness.describe();
  const below = await sendPair(harness, all, one);

  reporter.step('min.insync.replicas=2');
  await harness.setMinIsr(2);
  const lowered = await sendPair(harness, all, one);

  reporter.step('records on the disk of the leader');
  return { whole, exitCode, shrunk, below, lowered, log: valuesOf(harness.log(1)) };
}

async function sendPair(harness: LabHarness, all: Producer, one: Producer): Promise<Pair> {
  return {
    acksAll: await harness.send(all, 'acks-all', 'acks=all'),
    acks1: await harness.send(one, 'acks-1', 'acks=1'),
  };
}

function verdict(observed: MinIsr): readonly Finding[] {
  return [
    expectEqual('R16', 'both records are written while all brokers run', [0, 1], offsetsOf(observed.whole)),
    expectEqual('R14', 'the stopped broker exits with code 0', 0, observed.exitCode),
    expectEqual('R14', 'the controller has removed it from the ISR', [1, 2], observed.shrunk.isr),
    expectEqual('R20', 'it stays eligible as leader (ELR)', [3], observed.shrunk.elr),
    expectEqual('R17', 'acks=all is rejected, acks=1 is written', [null, 2], offsetsOf(observed.below)),
    expectEqual('R17', 'the error is NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS', codeOf(observed.below.acksAll)),
    expectLine('R17', "the error message is Kafka's", REFUSAL, [messageOf(observed.below.acksAll)]),
    expectEqual(
      'R17',
      'after min.insync.replicas is lowered to 2, both are written',
      [3, 4],
      offsetsOf(observed.lowered),
    ),
    expectEqual(
      'R17',
      'rejected records are not in the log',
      ['acks-all', 'acks-1', 'acks-1', 'acks-all', 'acks-1'],
      observed.log,
    ),
  ];
}

const offsetsOf = ({ acksAll, acks1 }: Pair): readonly (number | null)[] => [acksAll, acks1].map(offsetOf);
const codeOf = (sent: SendResult): string | null => ('refused' in sent ? sent.refused : null);
const messageOf = (sent: SendResult): string => ('refused' in sent ? sent.message : '');
