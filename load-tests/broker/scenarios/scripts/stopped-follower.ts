import { setTimeout as sleep } from 'node:timers/promises';
import { type LabHarness, numbered, offsetOf, type SendResult } from '../lab-harness.ts';
import { expectBetween, expectEqual, expectLine, type Experiment, type Finding, type Pace } from '../experiment.ts';
import type { PartitionView } from '../partition-view.ts';

const TOPIC = 'rep';
const FOLLOWER = 3;
const LAG_MS = 5_000;
/** Well above `FETCH_WAIT_MS`, because a healthy follower lags for that long. */
const MIN_LAG_MS = 2_000;
const IDLE_MS = 12_000;
const MIN_IDLE_MS = 2 * MIN_LAG_MS;
/** Longer than any pause, so that only the lag removes the follower. */
const SESSION_MS = 30_000;
/** The follower may have caught up this long before the pause: `replica.fetch.wait.max.ms`. */
const FETCH_WAIT_MS = 500;
const SLACK_MS = 10_000;

export interface StoppedFollower {
  readonly fetchers: Readonly<Record<number, readonly string[]>>;
  readonly first: readonly number[];
  readonly afterIdleTime: PartitionView;
  readonly warmUp: readonly (number | null)[];
  readonly highWatermarkBefore: number;
  readonly acks1: readonly SendResult[];
  readonly highWatermarkMeanwhile: number;
  readonly acksAll: SendResult;
  readonly acksAllAfterMs: number;
  readonly highWatermarkAfter: number;
  readonly afterShrink: PartitionView;
  readonly leaderSaid: readonly string[];
  readonly back: PartitionView;
  readonly leaderSaidThen: readonly string[];
  readonly checkpoints: Readonly<Record<number, number | null>>;
}

export const stoppedFollower: Experiment<StoppedFollower> = {
  name: 'stopped-follower',
  title: 'A paused follower, the ISR, the high watermark and acks=all',
  summary:
    'A follower is removed from the ISR only if it lags for replica.lag.time.max.ms. Until the controller confirms this, the ' +
    'high watermark does not advance and acks=all waits. Then both continue immediately.',
  topic: TOPIC,
  properties: (pace) => ({
    'replica.lag.time.max.ms': String(pace.ms(LAG_MS, MIN_LAG_MS)),
    'broker.session.timeout.ms': String(pace.ms(SESSION_MS, SESSION_MS)),
    'replica.high.watermark.checkpoint.interval.ms': '1000',
  }),
  run,
  verdict,
  figures: ({ acksAllAfterMs }) => ({ isrShrinkMs: acksAllAfterMs }),
};

async function run(harness: LabHarness, pace: Pace): Promise<StoppedFollower> {
  const { reporter } = harness;
  reporter.step(`topic ${TOPIC}, replicas 1,2,3 (leader 1), and their fetchers`);
  await harness.createTopic();
  const fetchers = {
    1: await harness.fetchers(1),
    2: await harness.fetchers(2),
    3: await harness.fetchers(3),
  };

  reporter.step('write 10 records with acks=all');
  const all = harness.producer('all');
  const one = harness.producer(1);
  const first = await harness.sendBatch(all, numbered('record', 10));

  reporter.step(`SIGSTOP broker ${FOLLOWER}, no new records, wait ${pace.ms(IDLE_MS, MIN_IDLE_MS)} ms`);
  harness.faults.pause(harness.node(FOLLOWER));
  await sleep(pace.ms(IDLE_MS, MIN_IDLE_MS));
  const afterIdleTime = await harness.describe();
  harness.faults.resume(harness.node(FOLLOWER));

  reporter.step(`warm up, SIGSTOP broker ${FOLLOWER} again, then write`);
  const warmUp = [
    offsetOf(await harness.send(one, 'warmup-acks1', 'acks=1')),
    offsetOf(await harness.send(all, 'warmup-acksall', 'acks=all')),
  ];
  const highWatermarkBefore = await harness.highWatermark();
  harness.faults.pause(harness.node(FOLLOWER));
  const stoppedAt = performance.now();
  const acks1: SendResult[] = [];
  for (const name of numbered('acks1', 5)) acks1.push(await harness.send(one, name, 'acks=1'));
  const highWatermarkMeanwhile = await harness.highWatermark();
  const acksAll = await harness.send(all, 'acksall-1', 'acks=all');
  const acksAllAfterMs = performance.now() - stoppedAt;
  reporter.line(`${Math.round(acksAllAfterMs)} ms after the pause`);
  const highWatermarkAfter = await harness.highWatermark();
  const afterShrink = await harness.describe();
  await harness.untilLogged(1, 'version updated to 1');
  const leaderSaid = harness.logMessages(1, 'Shrinking ISR', 'ISR updated');

  reporter.step(`SIGCONT broker ${FOLLOWER}`);
  harness.faults.resume(harness.node(FOLLOWER));
  const back = await harness.describe('the follower in the ISR', ({ isr }) => isr.length === 3);
  await harness.untilLogged(1, 'version updated to 2');
  const leaderSaidThen = harness.logMessages(1, 'ISR updated');

  reporter.step('high watermarks on disk');
  const checkpoints = await harness.checkpoints(18);
  return {
    ...{
      fetchers,
      first,
      afterIdleTime,
      warmUp,
      highWatermarkBefore,
      acks1,
      highWatermarkMeanwhile,
      acksAll,
    },
    ...{ acksAllAfterMs, highWatermarkAfter, afterShrink, leaderSaid, back, leaderSaidThen, checkpoints },
  };
}

function verdict(observed: StoppedFollower, pace: Pace): readonly Finding[] {
  const fetcher = 'ReplicaFetcherThread-0-1';
  const responseTimesMs = observed.acks1.map((sent) => ('tookMs' in sent ? sent.tookMs : Number.POSITIVE_INFINITY));
  const lag = pace.ms(LAG_MS, MIN_LAG_MS);
  return [
    expectEqual(
      'R1',
      'each follower has a fetcher, the leader has none',
      { 1: [], 2: [fetcher], 3: [fetcher] },
      observed.fetchers,
    ),
    expectEqual('R16', 'ten records are written with acks=all', [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], observed.first),
    expectEqual('R11', 'without new records a paused follower stays in the ISR', [1, 2, 3], observed.afterIdleTime.isr),
    expectEqual('R20', 'the partition epoch is unchanged', 0, observed.afterIdleTime.partitionEpoch),
    expectEqual('R16', 'two warm-up records are written', [10, 11], observed.warmUp),
    expectEqual('R7', 'the high watermark is 12 before the pause', 12, observed.highWatermarkBefore),
    expectEqual('R16', 'five records are written with acks=1', [12, 13, 14, 15, 16], observed.acks1.map(offsetOf)),
    expectBetween(
      'R16',
      'acks=1 does not wait for the paused follower',
      [0, lag - FETCH_WAIT_MS],
      Math.max(...responseTimesMs),
    ),
    expectEqual(
      'R7',
      'the high watermark does not advance, so consumers do not see these records',
      12,
      observed.highWatermarkMeanwhile,
    ),
    expectEqual('R18', 'one record is written with acks=all', 17, offsetOf(observed.acksAll)),
    expectBetween(
      'R11',
      'it is acknowledged when the follower has lagged for too long',
      // On a busy machine the follower may have caught up long before the pause.
      [lag / 4, lag * 1.5 + SLACK_MS],
      observed.acksAllAfterMs,
    ),
    expectEqual('R8', 'the high watermark advances to the end of the log', 18, observed.highWatermarkAfter),
    expectEqual('R15', 'the follower is removed from the ISR', [1, 2], observed.afterShrink.isr),
    expectEqual('R13', 'the partition epoch increases by one', 1, observed.afterShrink.partitionEpoch),
    expectLine(
      'R30',
      'the leader logs that it shrinks the ISR',
      /Shrinking ISR from [123,]+ to 1,2\. Leader: \(highWatermark: 12, endOffset: 18\)\. Out of sync replicas: \(brokerId: 3, endOffset: 12, lastCaughtUpTimeMs: \d+\)\./,
      observed.leaderSaid,
    ),
    expectLine(
      'R30',
      'the leader logs the new ISR',
      /ISR updated to 1,2\s+and version updated to 1/,
      observed.leaderSaid,
    ),
    expectEqual('R12', 'the follower rejoins the ISR', [1, 2, 3], observed.back.isr),
    expectEqual('R13', 'the partition epoch increases again', 2, observed.back.partitionEpoch),
    expectLine(
      'R30',
      'the leader logs the expanded ISR',
      /ISR updated to [123,]+\s+and version updated to 2/,
      observed.leaderSaidThen,
    ),
    expectEqual('R9', 'all replicas have the high watermark on disk', { 1: 18, 2: 18, 3: 18 }, observed.checkpoints),
  ];
}
