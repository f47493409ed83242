// Worker process that runs ranges of seeds. Its argument is the path of the library to test, which may be a mutated
// copy.
import { endWithParent } from './end-with-parent.ts';
import type { SimulationLibrary } from './libraries.ts';

export interface SeedRange {
  readonly from: number;
  readonly count: number;
  readonly untilFailure: boolean;
}

export interface FailedSeed {
  readonly seed: number;
  readonly traceHash: string;
  readonly invariant: string;
  readonly message: string;
}

export interface RangeReport {
  readonly seeds: number;
  readonly events: number;
  readonly elections: number;
  readonly acknowledged: number;
  /** CPU time, because elapsed time depends on the load of the machine. */
  readonly milliseconds: number;
  readonly failures: readonly FailedSeed[];
}

endWithParent();
const [library = ''] = process.argv.slice(2);
const { simulate } = (await import(library)) as SimulationLibrary;

async function run({ from, count, untilFailure }: SeedRange): Promise<RangeReport> {
  const startUsage = process.cpuUsage();
  const failures: FailedSeed[] = [];
  const sums = { seeds: 0, events: 0, elections: 0, acknowledged: 0 };
  for (let seed = from; seed < from + count; seed++) {
    const result = await simulate({ seed }).catch(failedStart);
    sums.seeds += 1;
    sums.events += result.events;
    sums.elections += result.elections;
    sums.acknowledged += result.acknowledged;
    if (result.failure === null) continue;
    failures.push({ seed, traceHash: result.traceHash, ...result.failure });
    if (untilFailure) break;
  }
  return { ...sums, failures, milliseconds: cpuTimeSince(startUsage) };
}

/** A simulation reports its own failures once its cluster has started. */
function failedStart(error: unknown) {
  const failure = { invariant: 'the cluster starts', message: String(error) };
  return { events: 0, elections: 0, acknowledged: 0, traceHash: 'none', failure };
}

function cpuTimeSince(startUsage: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(startUsage);
  return (user + system) / 1000;
}

process.on('message', (range: SeedRange) => void run(range).then((report) => process.send?.(report)));
process.on('disconnect', () => process.exit(0));
