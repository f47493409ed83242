/**
 * Runs each subject once per round, in rotating order, so that noise from other processes affects all of them. The
 * ratios are medians of the ratios within a round, because rates from different times are not comparable. On a shared
 * machine, CPU time is more stable than the rate.
 */
import { ownCpuMs } from './process-cpu.ts';
import { median, table, thousands, times } from './report.ts';
import { inTurns, medianRatio } from './rounds.ts';

export interface Subject {
  readonly name: string;
  /** Runs the work once. Returns a number that depends on the whole result, so that nothing is optimised away. */
  readonly work: () => number | Promise<number>;
}

export interface Comparison {
  readonly title: string;
  /** Records or megabytes per call of `work`. */
  readonly unitsPerCall: number;
  readonly unit: 'records' | 'MB';
  readonly subjects: readonly Subject[];
}

export interface ComparisonRow {
  readonly subject: string;
  /** Units per second. */
  readonly rate: number;
  /** Slowest and fastest round. */
  readonly spread: readonly [number, number];
  readonly cpuMicrosPerUnit: number;
  /** Rate of the first subject divided by that of this one. */
  readonly rateOfFirst: number;
  /** CPU time of the first subject divided by that of this one. */
  readonly cpuOfFirst: number;
}

export interface ComparisonResult {
  readonly title: string;
  readonly unit: Comparison['unit'];
  readonly rows: readonly ComparisonRow[];
}

interface Measurement {
  readonly rate: number;
  readonly cpu: number;
}

const TURN_MS = 100;

export async function compare(comparison: Comparison, rounds: number): Promise<ComparisonResult> {
  const { title, unit, unitsPerCall, subjects } = comparison;
  const measured = await inTurns(subjects, rounds, (subject) => measure(subject, unitsPerCall), 1);
  const first = measured[0]?.turns ?? [];
  const rows = measured.map(({ name, turns: own }): ComparisonRow => {
    const rates = own.map(({ rate }) => rate);
    return {
      subject: name,
      rate: median(rates),
      spread: [Math.min(...rates), Math.max(...rates)],
      cpuMicrosPerUnit: median(own.map(({ cpu }) => cpu)),
      rateOfFirst: medianRatio(first, own, ({ rate }) => rate),
      cpuOfFirst: medianRatio(first, own, ({ cpu }) => cpu),
    };
  });
  return { title, unit, rows };
}

let sink = 0;

async function measure(subject: Subject, unitsPerCall: number): Promise<Measurement> {
  const cpuBefore = ownCpuMs();
  const start = performance.now();
  let calls = 0;
  let elapsedMs = 0;
  while (elapsedMs < TURN_MS) {
    const result = subject.work();
    sink += typeof result === 'number' ? result : await result;
    calls += 1;
    elapsedMs = performance.now() - start;
  }
  const cpuMs = ownCpuMs() - cpuBefore;
  if (!Number.isFinite(sink)) throw new Error('a subject did not return a number');
  const units = calls * unitsPerCall;
  return { rate: (units * 1000) / elapsedMs, cpu: (1000 * cpuMs) / units };
}

export function formatComparison({ title, unit, rows }: ComparisonResult): string {
  const header = [title, `${unit}/s`, 'slowest', 'fastest', 'CPU µs each', 'first: rate', 'CPU'];
  const cells = rows.map((row) => [
    row.subject,
    ...[row.rate, ...row.spread].map(thousands),
    row.cpuMicrosPerUnit.toFixed(row.cpuMicrosPerUnit < 100 ? 2 : 0),
    times(row.rateOfFirst),
    times(row.cpuOfFirst),
  ]);
  return table([header, ...cells]);
}
