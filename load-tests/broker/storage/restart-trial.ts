/**
 * Ten groups commit offsets of 100 partitions. Then the broker is killed, and its coordinator has to load them. A clean
 * shutdown would hide the time of the recovery.
 */
import { readFileSync } from 'node:fs';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { systemSleep } from '@seatlog/runtime';
import type { RawClient } from '../produce/raw-client.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { emptyMeasurement } from '../../run/run-folder/attempt.ts';
import type { SubjectContext, Trial } from '../../run/runner/subject.ts';
import { SingleBroker, TOPIC } from './single-broker.ts';

const GROUPS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'] as const;
const PARTITIONS = Array.from({ length: 100 }, (_, partition) => partition);
const VERSION = 7;
/** The commits of weeks arrive within seconds, so the cleaner must check more often than by default. */
const CLEANER_BACKOFF_MS = 200;
/** Time for the cleaner between the last commit and the kill. */
const IDLE_MS = 2000;

export async function startRestartTrial(settings: Settings, context: SubjectContext): Promise<Trial> {
  await using onFailure = new AsyncDisposableStack();
  const properties = { 'offsets.topic.num.partitions': '1', 'log.cleaner.backoff.ms': String(CLEANER_BACKOFF_MS) };
  const broker = onFailure.use(await SingleBroker.start(settings, context, { properties }));
  await broker.createTopic(PARTITIONS.length);
  const lastOffset = Math.ceil(settings.commits / (GROUPS.length * PARTITIONS.length));
  const writer = await connectToCoordinator(broker);
  for (let offset = 1; offset <= lastOffset; offset += 1) {
    context.signal.throwIfAborted();
    for (const groupId of GROUPS) await commit(writer, groupId, offset);
  }
  await systemSleep(IDLE_MS, context.signal);
  const logMegabytes = (await broker.metric('kafka_log_log_size', 'topic="__consumer_offsets"')) / 1e6;
  const child = broker.server.process;
  let coordinatorReadyMs = NaN;
  onFailure.move();
  return {
    pids: () => broker.pids(),
    async measure() {
      child.kill('SIGKILL');
      await child.exited;
      const startedAt = performance.now();
      await child.restart();
      await connectToCoordinator(broker);
      coordinatorReadyMs = performance.now() - startedAt;
    },
    async evaluate() {
      const reader = await broker.connect();
      const violations: string[] = [];
      for (const groupId of GROUPS) {
        const { topics } = await fetchOffsets(reader, groupId);
        const correct = topics[0]?.partitions.filter(({ committedOffset }) => committedOffset === lastOffset);
        if (correct?.length !== PARTITIONS.length) violations.push(`group ${groupId} has lost committed offsets`);
      }
      const loadedCommits = Number(
        [...readFileSync(child.logFile, 'utf8').matchAll(/Loaded (\d+) offset commits/g)].at(-1)?.[1],
      );
      return {
        ...emptyMeasurement,
        seconds: coordinatorReadyMs / 1000,
        figures: { coordinatorReadyMs, loadedCommits, logMegabytes },
        violations,
      };
    },
    [Symbol.asyncDispose]: () => broker[Symbol.asyncDispose](),
  };
}

async function connectToCoordinator(broker: SingleBroker): Promise<RawClient> {
  const client = await broker.connect();
  await client.request(apis.findCoordinator, 2, { key: GROUPS[0] });
  await until(
    'the coordinator responds',
    async () => (await fetchOffsets(client, GROUPS[0])).errorCode === ErrorCode.NONE,
  );
  return client;
}

async function commit(client: RawClient, groupId: string, committedOffset: number): Promise<void> {
  const partitions = PARTITIONS.map((partitionIndex) => ({ partitionIndex, committedOffset, committedMetadata: '' }));
  const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics: [{ name: TOPIC, partitions }] };
  const { topics } = await client.request(apis.offsetCommit, VERSION, request);
  const errorCode = topics[0]?.partitions[0]?.errorCode;
  if (errorCode !== ErrorCode.NONE) throw new Error(`A commit failed with error ${errorCode}.`);
}

function fetchOffsets(client: RawClient, groupId: string) {
  return client.request(apis.offsetFetch, VERSION, {
    groupId,
    topics: [{ name: TOPIC, partitionIndexes: PARTITIONS }],
  });
}
