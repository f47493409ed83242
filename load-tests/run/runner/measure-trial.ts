/** The steps of an attempt, which are the same for every subject. */
import { startNoiseMeter, waitUntilSettled } from '../machine/noise-meter.ts';
import { generatorSigns, machineSigns } from '../machine/noise-signs.ts';
import { CpuMeter } from '../machine/process-cpu.ts';
import type { Plan, PlannedAttempt } from '../plan/plan.ts';
import type { Settings } from '../plan/settings.ts';
import { type Attempt, emptyMeasurement, type MachineNoise, type SeriesPoint } from '../run-folder/attempt.ts';
import { sum } from '../statistics/sum.ts';
import { isUnsteady, warmUp } from './load-steps.ts';
import type { MeasurementListener, Trial } from './subject.ts';

export type TrialResult = Omit<Attempt, keyof PlannedAttempt | 'number' | 'startedAt' | 'rate'>;

export interface TrialOptions extends MeasurementListener {
  readonly settings: Settings;
  readonly rate: number | 'max';
  readonly asks: Plan['asks'];
  /** The system under test is then not among the lab's processes, and must not count as noise. */
  readonly hasTarget?: boolean;
  readonly directory: string;
  readonly earlierNoise: readonly MachineNoise[];
}

export async function measureTrial(trial: Trial, options: TrialOptions): Promise<TrialResult> {
  const { settings, rate } = options;
  const asksSpeed = options.asks === 'speed';
  if (asksSpeed && !options.hasTarget) await waitUntilSettled();
  const offerSecond = trial.offer?.bind(trial, rate, 1, 'warm-up');
  const warmUpSeconds = offerSecond === undefined ? 0 : await warmUp(offerSecond, settings['warm-up'], asksSpeed);

  const series: SeriesPoint[] = [];
  const stopNoiseMeter = startNoiseMeter(options.directory, settings.durability === 'synced');
  const cpu = new CpuMeter(() => trial.pids?.() ?? new Map());
  let earlierMs = 0;
  await trial.measure(rate, {
    onSecond(point) {
      const shopMs = sum([...cpu.endSecond()].map(([name, ms]) => (name === 'generator' ? 0 : ms)));
      const ofShop = point.fans && shopMs > 0 && { cpuMs: Math.round(shopMs - earlierMs) };
      earlierMs = shopMs;
      series.push({ ...point, ...ofShop, verdict: undefined });
      options.onSecond(point);
    },
    onFault(message) {
      // The process that the message announces may be gone at the next second.
      cpu.sample();
      options.onFault(message);
    },
  });
  const cpuMs = cpu.sample();
  const machine = stopNoiseMeter();

  const { checkError, ...measurement } = await trial.evaluate(cpuMs, cpu.peakCores);
  const signs = new Map([...machineSigns(machine, options.earlierNoise), ...generatorSigns(measurement)]);
  if (options.hasTarget) signs.delete('others');
  const thousands = measurement.counts.acked / 1000;
  return {
    ...measurement,
    ...(signs.size > 0
      ? { status: 'noisy', why: [...signs.values()].join('; ') }
      : { status: measurement.saturated === true ? 'saturated' : 'counted' }),
    ...(checkError !== undefined && { status: 'failed', why: checkError }),
    signs: [...signs.keys()],
    warmUpSeconds,
    unsteady: settings.fault === 'none' && isUnsteady(series),
    cpuMsPerThousand: Object.fromEntries(thousands === 0 ? [] : [...cpuMs].map(([name, ms]) => [name, ms / thousands])),
    machine,
    series,
  };
}

export function failedTrial(why: string): TrialResult {
  return {
    ...emptyMeasurement,
    status: 'failed',
    why,
    signs: [],
    warmUpSeconds: 0,
    unsteady: false,
    cpuMsPerThousand: {},
    machine: null,
    series: [],
  };
}
