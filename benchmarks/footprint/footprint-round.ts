/**
 * One round: each kind of start and each memory state is measured once. The broker is killed right after its load.
 * There is no recovery point after that, so recovery has to check the whole segment.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { firstSegment } from '../log/log-under-test.ts';
import { bareLoop, measureTime } from '../log/start-comparison.ts';
import { peakResidentBytes, residentBytes } from '../runner/resident-memory.ts';
import { temporaryFolder } from '../runner/temporary-folder.ts';
import { createPartitions, loadBroker, peakOfBareServer } from './produce-load.ts';
import { type ReadyProcess, startBareNode, startBrokerUntilReady, type StartTime } from './ready-process.ts';

export const PARTITIONS = 1000;
/** Smaller than Kafka's default segment size, so that the log has a single segment. */
export const LARGE_BYTES = 1_000_000_000;
/** Time for a process to become idle before its memory is read. */
const IDLE_DELAY_MS = 1500;

export const START_LABELS = {
  bareNode: 'bare node -e that serves /healthz',
  empty: 'broker, empty',
  partitions: `broker, ${PARTITIONS} partitions`,
  largeStopped: 'broker, one partition of 1 GB, clean stop',
  largeKilled: 'broker, one partition of 1 GB, SIGKILL',
  bareLoop: 'read and CRC of the same GB',
};

export const MEMORY_LABELS = {
  bareNode: 'bare node -e that serves /healthz',
  idle: 'broker, empty, idle',
  partitions: `broker, ${PARTITIONS} partitions, idle`,
  largeStopped: 'broker, 1 GB, idle after a clean stop',
  largeKilled: 'broker, 1 GB, idle after recovery',
  bareServerUnderLoad: 'bare server: receive, CRC, write (peak)',
  underLoad: 'broker, the same load (peak)',
  afterLoad: 'broker, after the load',
};

export type StartCase = keyof typeof START_LABELS;
export type MemoryCase = keyof typeof MEMORY_LABELS;

export interface Footprint {
  readonly start: Readonly<Record<StartCase, StartTime>>;
  /** In bytes. */
  readonly resident: Readonly<Record<MemoryCase, number>>;
}

/** Requires `directory/partitions`, which `preparePartitions` creates. */
export async function measureRound(directory: string): Promise<Footprint> {
  const bareNode = await startAndStop(startBareNode);
  const partitions = await startAndStop(() => startBrokerUntilReady(`${directory}/partitions`, 'stopped'));
  const bareServerUnderLoad = await peakOfBareServer(directory, LARGE_BYTES);
  using folder = temporaryFolder('footprint-large');
  const large = folder.path;
  const loaded = await measureLoad(large);
  const killed = await startAndStop(() => startBrokerUntilReady(large, 'killed'));
  const loop = measureTime(() => bareLoop(firstSegment(`${large}/log`, loaded.topic)));
  const stopped = await startAndStop(() => startBrokerUntilReady(large, 'stopped'));
  return {
    start: {
      bareNode: bareNode.start,
      empty: loaded.start,
      partitions: partitions.start,
      largeStopped: stopped.start,
      largeKilled: killed.start,
      bareLoop: { wallMs: loop.wall, cpuMs: loop.cpu },
    },
    resident: {
      bareNode: bareNode.resident,
      idle: loaded.idle,
      partitions: partitions.resident,
      bareServerUnderLoad,
      underLoad: loaded.underLoad,
      afterLoad: loaded.afterLoad,
      largeStopped: stopped.resident,
      largeKilled: killed.resident,
    },
  };
}

/**
 * Restarts the broker once, so that all rounds start from the same state. Each restart begins a leader epoch in every
 * partition.
 */
export async function preparePartitions(directory: string): Promise<void> {
  const path = `${directory}/partitions`;
  await using broker = await startBrokerUntilReady(path, 'empty');
  await createPartitions(broker.port, PARTITIONS);
  await broker.stop();
  await (await startBrokerUntilReady(path, 'stopped')).stop();
}

async function startAndStop(start: () => Promise<ReadyProcess>) {
  await using child = await start();
  await delay(IDLE_DELAY_MS);
  return { start: child.start, resident: residentBytes(child.processId) };
}

async function measureLoad(directory: string) {
  const broker = await startBrokerUntilReady(directory, 'empty');
  try {
    await delay(IDLE_DELAY_MS);
    const idle = residentBytes(broker.processId);
    let topic = '';
    const underLoad = await peakResidentBytes(broker.processId, async () => {
      topic = await loadBroker(broker.port, LARGE_BYTES);
    });
    await delay(IDLE_DELAY_MS);
    return { start: broker.start, topic, idle, underLoad, afterLoad: residentBytes(broker.processId) };
  } finally {
    await broker.kill();
  }
}
