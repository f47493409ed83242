/**
 * CPU time of the demo while nobody uses it, beside that of other checkouts.
 *
 * The demos have three brokers, and run at the same time, so that a noisy machine affects them alike. They are measured
 * with their ghost buyers, and then with the ghost buyers paused. Each measurement follows a warm-up. All processes are
 * counted, including PostgreSQL and Redis. No page is open. Other checkouts must be installed and built.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { withoutGhostBuyers } from '@seatlog/demo';
import { CpuMeter } from '@seatlog/load-tests/instruments';
import { until } from '@seatlog/local-stack';
import { readRunningStack, type StackEndpoints } from '@seatlog/ticketing-stack';
import { withThisOne } from './runner/parameters.ts';
import { median, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { repeat } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const START_TIMEOUT_MS = 300_000;

interface Demo {
  readonly name: string;
  readonly endpoints: StackEndpoints;
  /** `total` is the demo's own process, whose CPU time includes that of its children. */
  readonly pids: ReadonlyMap<string, number>;
}

/** Milliseconds of CPU time per second, by process. */
type Usage = Readonly<Record<string, number>>;

const { checkouts, seconds, rounds, 'warm-up': warmUpSeconds } = readArguments('idle');
await using resources = new AsyncDisposableStack();

async function startDemo(name: string, checkout: string): Promise<Demo> {
  const folder = resources.use(temporaryFolder('idle')).path;
  const args = ['apps/cli/src/main.ts', 'demo', '--data', folder];
  const child = spawn(process.execPath, args, { cwd: checkout, stdio: ['ignore', 'ignore', 'inherit'] });
  const exit = once(child, 'exit');
  resources.defer(async () => {
    child.kill();
    await exit;
  });
  const { endpoints, processes } = await until(`the demo of ${checkout} runs`, () => readRunningStack(folder), {
    timeoutMs: START_TIMEOUT_MS,
  });
  return { name, endpoints, pids: new Map([...Object.entries(processes), ['total', child.pid ?? 0]]) };
}

async function measure({ pids }: Demo): Promise<Usage> {
  await sleep(1000 * warmUpSeconds);
  const samples = await repeat(rounds, async () => {
    const meter = new CpuMeter(() => pids);
    await sleep(1000 * seconds);
    return meter.sample();
  });
  const usageOf = (name: string): number => median(samples.map((sample) => sample.get(name) ?? 0)) / seconds;
  return Object.fromEntries(pids.keys().map((name) => [name, usageOf(name)]));
}

function report(title: string, usages: readonly Usage[]): string {
  const names = [...new Set(usages.flatMap((usage) => Object.keys(usage)))].sort();
  const ratios = usages.map((usage) => times((usages[0]?.['total'] ?? 0) / (usage['total'] ?? 0)));
  return table([
    [`CPU ms per second, ${title}`, ...demos.map(({ name }) => name)],
    ...names.map((name) => [name, ...usages.map((usage) => (usage[name] ?? 0).toFixed(1))]),
    ...(usages.length > 1 ? [['this one, relative to it', ...ratios]] : []),
  ]);
}

const demos = await Array.fromAsync(withThisOne(checkouts), ({ name, checkout }) => startDemo(name, checkout));
const withGhosts = await Promise.all(demos.map(measure));
const paused = await Promise.all(demos.map((demo) => withoutGhostBuyers(demo.endpoints, () => measure(demo))));
printReport(`${report('with ghost buyers', withGhosts)}\n\n${report('without buyers', paused)}`, {
  benchmark: 'idle',
  results: demos.map(({ name }, index) => ({ name, withGhosts: withGhosts[index], paused: paused[index] })),
});
