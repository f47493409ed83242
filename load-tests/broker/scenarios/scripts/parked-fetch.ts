import { setTimeout as sleep } from 'node:timers/promises';
import type { Producer } from '@seatlog/kafka-client';
import { expectEqual, type Experiment, type Pace } from '../experiment.ts';
import type { LabHarness } from '../lab-harness.ts';

const TOPIC = 'parked';
const LEADER = 1;
const NEXT_LEADER = 2;
const FOLLOWERS = [NEXT_LEADER, 3] as const;
const TRIES = 10;
/** Time for a running broker to process what it has received. */
const PROCESSING_MS = 100;

export interface ParkedFetch {
  readonly fetchWaitMs: number;
  /** Number of tries in which the next leader got the record. */
  readonly survived: number;
}

export const parkedFetch: Experiment<ParkedFetch> = {
  name: 'parked-fetch',
  title: 'A record reaches paused followers, because their fetch was already waiting',
  summary:
    'The fetch of an idle follower waits at the leader for up to replica.fetch.wait.max.ms. A record that arrives in this ' +
    'time is sent to the follower even if it is paused, and survives the leader.',
  topic: TOPIC,
  properties: () => ({ 'broker.session.timeout.ms': '30000', 'replica.fetch.wait.max.ms': '500' }),
  run,
  verdict({ fetchWaitMs, survived }, { writeAfterMs }) {
    if (writeAfterMs >= fetchWaitMs + PROCESSING_MS)
      return [expectEqual('R16', 'no record survives after the fetch has expired', 0, survived)];
    // In between, the outcome depends on milliseconds.
    return writeAfterMs > fetchWaitMs / 2
      ? []
      : [expectEqual('R1', 'a waiting fetch picks up a record', true, survived > 0)];
  },
  figures: ({ survived }) => ({ survived: survived / TRIES }),
};

async function run(harness: LabHarness, { writeAfterMs }: Pace): Promise<ParkedFetch> {
  const fetchWaitMs = Number(harness.properties['replica.fetch.wait.max.ms']);
  await harness.createTopic();
  const all = harness.producer('all');
  const one = harness.producer(1);
  await harness.send(one, 'warm-up', 'acks=1');
  let survived = 0;
  for (let index = 0; index < TRIES; index += 1) {
    // The pauses are spread evenly over the time for which a fetch waits. The expected share of survivors is thus
    // 1 - writeAfterMs / fetchWaitMs, and lower on a busy machine, where the write comes late.
    const idleMs = Math.round((fetchWaitMs * (index + 0.5)) / TRIES);
    harness.reporter.step(`after ${idleMs} ms without records, pause the followers, wait ${writeAfterMs} ms and write`);
    await harness.send(all, 'replicated', 'acks=all');
    await sleep(idleMs);
    if (await survives(harness, one, writeAfterMs)) survived += 1;
  }
  harness.reporter.line(`${survived} of ${TRIES} records reached the next leader`);
  return { fetchWaitMs, survived };
}

/** A paused leader sends as little as a killed one, and can be used for the next try. */
async function survives(harness: LabHarness, producer: Producer, writeAfterMs: number): Promise<boolean> {
  for (const id of FOLLOWERS) harness.faults.pause(harness.node(id));
  await sleep(writeAfterMs);
  const sent = await harness.send(producer, 'at-risk', 'acks=1');
  if (!('offset' in sent)) throw new Error(`The leader refused the record: ${sent.message}`);
  await sleep(PROCESSING_MS);
  harness.faults.pause(harness.node(LEADER));
  for (const id of FOLLOWERS) harness.faults.resume(harness.node(id));
  await sleep(PROCESSING_MS);
  const { partitions } = await harness.node(NEXT_LEADER).state();
  const hasRecord = partitions.some(({ topic, logEndOffset }) => topic === TOPIC && logEndOffset > sent.offset);
  harness.reporter.line(`broker ${NEXT_LEADER} ${hasRecord ? 'has' : 'does not have'} the record`);
  harness.faults.resume(harness.node(LEADER));
  return hasRecord;
}
