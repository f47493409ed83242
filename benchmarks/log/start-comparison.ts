import * as fs from 'node:fs';
import { batchCrc, batchSizeInBytes, crc32c } from '@seatlog/kafka-protocol';
import { ownCpuMs } from '../runner/process-cpu.ts';
import { median, MIB } from '../runner/report.ts';
import { afterWarmUp, medians, repeat } from '../runner/rounds.ts';
import { temporaryFolder } from '../runner/temporary-folder.ts';
import { fill, firstSegment, openLog } from './log-under-test.ts';

const CRC_START = 21;

export interface RecoveryResult {
  readonly title: string;
  readonly mebibytes: number;
  readonly recovery: Timing;
  readonly bareLoop: Timing;
  /** Duration of the bare loop divided by that of recovery. Median over the rounds. */
  readonly rateOfBareLoop: number;
  readonly cpuOfBareLoop: number;
}

/** Elapsed time and CPU time in milliseconds. */
export interface Timing {
  readonly wall: number;
  readonly cpu: number;
}

export interface CleanOpenResult {
  readonly title: string;
  readonly mebibytes: number;
  readonly segments: number;
  readonly medianMs: number;
  readonly worstMs: number;
}

async function fillAndClose(
  path: string,
  mebibytes: number,
  batchBytes: number,
  segmentBytes: number,
  idempotent = false,
): Promise<void> {
  await using opened = openLog(path, { config: { segmentBytes } });
  await fill(opened.log, mebibytes, batchBytes, idempotent);
}

/** Measures recovery of a log without a recovery point, so that all of it is read and checked. */
export async function recoveryComparison(
  mebibytes: number,
  batchBytes: number,
  rounds: number,
  idempotent = false,
): Promise<RecoveryResult> {
  using folder = temporaryFolder('log-recovery');
  await fillAndClose(folder.path, mebibytes, batchBytes, 1024 * MIB, idempotent);
  const file = firstSegment(folder.path);
  const measured = await afterWarmUp(rounds, async () => ({
    recovery: await timeRecovery(folder.path),
    loop: measureTime(() => bareLoop(file)),
  }));
  const ratio = (field: keyof Timing): number =>
    median(measured.map(({ loop, recovery }) => loop[field] / recovery[field]));
  return {
    title: `recovery of ${mebibytes} MiB in ${batchBytes / 1024} KiB batches${idempotent ? ' of one idempotent producer' : ''}`,
    mebibytes,
    recovery: medians(measured.map(({ recovery }) => recovery)),
    bareLoop: medians(measured.map(({ loop }) => loop)),
    rateOfBareLoop: ratio('wall'),
    cpuOfBareLoop: ratio('cpu'),
  };
}

export function measureTime(action: () => void): Timing {
  const before = ownCpuMs();
  const start = performance.now();
  action();
  const cpu = ownCpuMs() - before;
  return { wall: performance.now() - start, cpu };
}

async function timeRecovery(path: string): Promise<Timing> {
  fs.rmSync(`${path}/.kafka_cleanshutdown`);
  fs.rmSync(`${path}/recovery-point-offset-checkpoint`);
  await using resources = new AsyncDisposableStack();
  return measureTime(() => resources.use(openLog(path)));
}

/** Reads a segment file and checks the CRC of each batch, without any other work. */
export function bareLoop(path: string): void {
  const descriptor = fs.openSync(path, 'r');
  const buffer = Buffer.allocUnsafeSlow(MIB);
  for (let position = 0; ;) {
    const length = fs.readSync(descriptor, buffer, 0, MIB, position);
    let at = 0;
    while (at + CRC_START <= length) {
      const end = at + batchSizeInBytes(buffer, at);
      // The batch is incomplete. The next read starts at its header.
      if (end > length) break;
      if (crc32c(buffer, at + CRC_START, end) !== batchCrc(buffer, at)) throw new Error('CRC mismatch');
      at = end;
    }
    if (at === 0) break;
    position += at;
  }
  fs.closeSync(descriptor);
}

export async function cleanOpen(mebibytes: number, segmentBytes: number, rounds: number): Promise<CleanOpenResult> {
  using folder = temporaryFolder('log-open');
  await fillAndClose(folder.path, mebibytes, 16 * 1024, segmentBytes);
  const opens = await repeat(rounds, async () => {
    const start = performance.now();
    await using opened = openLog(folder.path, { config: { segmentBytes } });
    return { ms: performance.now() - start, segments: opened.log.describeSegments().length };
  });
  const times = opens.map(({ ms }) => ms);
  return {
    title: `open ${mebibytes} MiB after a clean shutdown`,
    mebibytes,
    segments: opens.at(-1)?.segments ?? 0,
    medianMs: median(times),
    worstMs: Math.max(...times),
  };
}
