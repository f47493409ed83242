/** Grades the speeds of a run by its noise. Verdicts do not depend on the grade. */
import type { Attempt, NoiseSign, Run } from '../run-folder/attempt.ts';
import type { GradeName } from './cell.ts';
import { median } from './median.ts';
import { formatPercent } from './numbers.ts';

export interface Grade {
  readonly name: GradeName;
  readonly reason: string;
  /** What to do for a better grade; null if the run is quotable. */
  readonly remedy: string | null;
}

const QUOTABLE = { twin: 0.1, setAside: 0.1, steal: 0.02 };
const COMPARABLE = { twin: 0.3, setAside: 0.5 };

const causes: Readonly<Record<NoiseSign, readonly [cause: string, remedy: string]>> = {
  others: ['Processes outside the lab used', 'Stop them, and repeat the run.'],
  steal: ['The host worked for other virtual machines', 'Repeat the run later, or on a machine with its own cores.'],
  swap: ['The machine swapped', 'Free some memory.'],
  disk: ['The disk was almost full', 'Free some disk space.'],
  clock: ['The system clock changed', 'Keep the machine awake during the run.'],
  sync: ['The disk was slower than usual', 'Stop other processes that write to it.'],
  probe: ['The processor was slower than usual', 'Turn power saving off, or use more rounds: --repeats 15.'],
  dropped: ['The load generator dropped arrivals', 'Use a lower --rate.'],
  generator: ['The load generator was late', 'Use a lower --rate, or a machine with more cores.'],
};

/** `twinDistances` has the distance between the baseline and its twin for each round in which both counted. */
export function gradeRun({ plan, attempts }: Run, twinDistances: readonly number[]): Grade {
  const measured = attempts.filter(({ status }) => status !== 'failed');
  if (measured.length === 0) {
    return { name: 'worthless', reason: 'No attempt has finished.', remedy: 'Resume or repeat the run.' };
  }
  const setAside = measured.filter(({ status }) => status === 'noisy').length / measured.length;
  const noise = mainCause(measured, plan.fingerprint.cores);
  const lacksTwin = twinDistances.length === 0;
  if (noise !== null && (lacksTwin || setAside > COMPARABLE.setAside)) return { name: 'worthless', ...noise };
  const steal = median(measured.map(({ machine }) => machine?.stealShare ?? 0));
  if (lacksTwin) {
    const sign =
      steal < QUOTABLE.steal
        ? 'There was no sign of noise, but'
        : `The host took ${formatPercent(steal)} of the CPU time, and`;
    const reason = `${sign} no speed was measured twice in a round.`;
    return { name: 'comparable', reason, remedy: 'Use --repeats 5 to see how much the figures vary.' };
  }
  const twin = median(twinDistances);
  const reason = `Two measurements with the same settings typically differed by ${formatPercent(twin)}.`;
  const name = twin > COMPARABLE.twin ? 'worthless' : 'comparable';
  if (noise !== null && setAside >= QUOTABLE.setAside) return { ...noise, name, reason: `${reason} ${noise.reason}` };
  if (twin > QUOTABLE.twin) return { name, reason, remedy: 'Measure for longer, with a higher --seconds.' };
  if (steal < QUOTABLE.steal) return { name: 'quotable', reason, remedy: null };
  return { name, reason: `${reason} The host took ${formatPercent(steal)} of the CPU time.`, remedy: causes.steal[1] };
}

function mainCause(attempts: readonly Attempt[], cores: number): Omit<Grade, 'name'> | null {
  // `causes` lists causes before their symptoms: a busy machine also delays the generator.
  const firstSign = ({ signs }: Attempt) => (Object.keys(causes) as NoiseSign[]).find((sign) => signs.includes(sign));
  const noisy = attempts.filter(({ status }) => status === 'noisy');
  const [sign, affected = []] = [...Map.groupBy(noisy, firstSign)].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  if (sign === undefined) return null;
  const [cause, remedy] = causes[sign];
  const usedCores = cores * median(affected.map(({ machine }) => machine?.othersShare ?? 0));
  const amount = sign === 'others' ? ` ${usedCores.toFixed(1)} of ${cores} cores` : '';
  const when = attempts.length === 1 ? 'the measurement' : `${affected.length} of ${attempts.length} attempts`;
  return { reason: `${cause}${amount} during ${when}.`, remedy };
}
