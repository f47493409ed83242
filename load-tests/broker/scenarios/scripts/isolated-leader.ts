import { setTimeout as sleep } from 'node:timers/promises';
import { type LabHarness, numbered, offsetOf, type SendResult } from '../lab-harness.ts';
import { valuesOf } from '../files-on-disk.ts';

export const TOPIC = 'div';
const FOLLOWERS = [2, 3] as const;
/** Longer than a fetch that was sent before the pause can wait at the leader. */
const PARKED_FETCH_MS = 1_000;
/** The followers must keep their sessions while they are paused before the first write. */
export const MIN_SESSION_MS = 3_600;

export const OK = numbered('ok', 10);
export const LOST = numbered('lost', 5);
export const FRESH = numbered('new', 3);

/** Epoch files in one line: version, count, then each epoch with its start offset. */
export const FIRST_EPOCH = '0 1 0 0';
export const BOTH_EPOCHS = '0 2 0 0 1 10';

export interface IsolatedLeader {
  readonly ok: readonly number[];
  readonly epochsBefore: Readonly<Record<number, string>>;
  readonly lost: readonly (number | null)[];
  readonly killedAfterMs: number;
  readonly deadLog: readonly string[];
}

/**
 * Pauses the followers and writes records to the leader with acks=1. Waits for `waitMs`, kills the leader and
 * resumes the followers.
 */
export async function isolateAndKillLeader(harness: LabHarness, waitMs: number): Promise<IsolatedLeader> {
  const { reporter } = harness;
  reporter.step(`topic ${TOPIC}, replicas 1,2,3 (leader 1), 10 records with acks=all`);
  await harness.createTopic();
  const all = harness.producer('all');
  const one = harness.producer(1);
  const ok = await harness.sendBatch(all, OK);
  const epochsBefore = await harness.epochs([FIRST_EPOCH, FIRST_EPOCH, FIRST_EPOCH]);

  reporter.step('SIGSTOP brokers 2 and 3, write 5 records with acks=1, SIGKILL the leader, SIGCONT 2 and 3');
  // Connects the client to the leader, so that later requests do not wait for a paused broker.
  await harness.highWatermark();
  const stoppedAt = performance.now();
  for (const id of FOLLOWERS) harness.faults.pause(harness.node(id));
  await sleep(PARKED_FETCH_MS);
  const sent: SendResult[] = [];
  for (const value of LOST) sent.push(await harness.send(one, value, 'acks=1'));
  if (waitMs > 0) {
    reporter.line(`wait ${waitMs} ms`);
    await sleep(waitMs);
    harness.logMessages(1, 'Shrinking ISR', 'ISR updated');
  }
  await harness.faults.kill(harness.node(1));
  for (const id of FOLLOWERS) harness.faults.resume(harness.node(id));
  const killedAfterMs = performance.now() - stoppedAt;
  reporter.line(`the leader was killed ${Math.round(killedAfterMs)} ms after the followers were paused`);
  return {
    ok,
    epochsBefore,
    lost: sent.map(offsetOf),
    killedAfterMs,
    deadLog: valuesOf(harness.log(1)),
  };
}
