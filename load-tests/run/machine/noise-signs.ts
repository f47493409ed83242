/** Decides whether an attempt is set aside. Its rate and its verdict never take part in this decision. */
import type { MachineNoise, Measurement, NoiseSign } from '../run-folder/attempt.ts';
import { median } from '../statistics/median.ts';
import { formatPercent } from '../statistics/numbers.ts';

export const MAX_OTHERS_SHARE = 0.1;
/** Steal that is usual for a machine is noise too, because it comes in bursts. */
const MAX_STEAL_SHARE = 0.08;
const MAX_EXTRA_STEAL_SHARE = 0.05;
const MAX_GENERATOR_DELAY_MS = 5;
const MAX_PROBE_RATIO = 1.15;
const MAX_SYNC_RATIO = 3;
const MAX_CLOCK_JUMP_MS = 250;
const MIN_FREE_DISK_SHARE = 0.05;

/** The signs that apply, each with its explanation. */
export type NoiseFindings = ReadonlyMap<NoiseSign, string>;

const probeMs = ({ probeBefore, probeAfter }: MachineNoise): number => (probeBefore + probeAfter) / 2;

/** `earlier` are the other attempts of the run, which define what is usual for this machine. */
export function machineSigns(noise: MachineNoise, earlier: readonly MachineNoise[]): NoiseFindings {
  const usual = (read: (one: MachineNoise) => number | null): number =>
    median([noise, ...earlier].flatMap((one) => read(one) ?? []));
  const { othersShare, stealShare, syncMs } = noise;
  const signs = new Map<NoiseSign, string>();
  if (othersShare !== null && othersShare > MAX_OTHERS_SHARE) {
    signs.set('others', `processes outside the lab used ${formatPercent(othersShare)} of the machine`);
  }
  if (
    stealShare !== null &&
    stealShare > Math.min(MAX_STEAL_SHARE, usual((one) => one.stealShare) + MAX_EXTRA_STEAL_SHARE)
  ) {
    signs.set('steal', `the hypervisor gave ${formatPercent(stealShare)} of the CPU time to other virtual machines`);
  }
  const probeRatio = probeMs(noise) / usual(probeMs);
  if (probeRatio > MAX_PROBE_RATIO)
    signs.set('probe', `fixed work took ${formatPercent(probeRatio - 1)} longer than usual`);
  if (syncMs !== null && syncMs > usual((one) => one.syncMs) * MAX_SYNC_RATIO) {
    signs.set('sync', `fdatasync took ${syncMs.toFixed(1)} ms, over ${MAX_SYNC_RATIO} times as long as usual`);
  }
  if ((noise.swappedPages ?? 0) > 0) signs.set('swap', 'the machine was swapping');
  if (noise.clockJumpMs > MAX_CLOCK_JUMP_MS) signs.set('clock', `the wall clock changed by ${noise.clockJumpMs} ms`);
  if (noise.freeDiskShare < MIN_FREE_DISK_SHARE)
    signs.set('disk', `only ${formatPercent(noise.freeDiskShare)} of the disk is free`);
  return signs;
}

/** Saturation and faults delay and drop arrivals as well, so these signs do not apply to them. */
export function generatorSigns(measurement: Measurement): NoiseFindings {
  const { saturated, fault, generatorDelayP99Ms = 0, latencyMs, counts } = measurement;
  const signs = new Map<NoiseSign, string>();
  if (saturated === true || fault !== undefined) return signs;
  if (generatorDelayP99Ms > Math.max(MAX_GENERATOR_DELAY_MS, (latencyMs.fromSchedule?.p50 ?? 0) / 4)) {
    signs.set('generator', `the load generator was ${generatorDelayP99Ms.toFixed(1)} ms late (p99)`);
  }
  if (counts.dropped > 0) signs.set('dropped', `the load generator dropped ${counts.dropped} arrivals`);
  return signs;
}
