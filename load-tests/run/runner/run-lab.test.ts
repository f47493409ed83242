// @module-tag long
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { brokerLevel } from '../../broker/produce/broker-level.ts';
import { parseMatrix } from '../plan/matrix.ts';
import type { Settings } from '../plan/settings.ts';
import { emptyMeasurement, type Measurement } from '../run-folder/attempt.ts';
import { RunFolder } from '../run-folder/run-folder.ts';
import { outcome } from '../testing/synthetic-run.ts';
import type { Expectation } from '../verdict.ts';
import { findCapacity, warmUp } from './load-steps.ts';
import { activeRun, lockMachine } from './machine-lock.ts';
import { type LabOptions, planRun, runLab } from '../../lab.ts';
import type { Trial } from './subject.ts';

afterEach(() => vi.unstubAllEnvs());

function createRun(matrix: object): RunFolder {
  const root = folderOfTest();
  vi.stubEnv('TMPDIR', root);
  const parsed = parseMatrix({ rate: 100, repeats: 1, asks: 'correctness', ...matrix });
  return RunFolder.create(planRun(parsed, { name: 'test', command: 'test' }), root);
}

const lost = (found: number | null, expected: Expectation): Measurement => ({
  ...emptyMeasurement,
  verdict: { lost: outcome(found, expected) },
});

const step = (rate: number, capacity = Infinity) =>
  Promise.resolve({ offeredPerSecond: rate, ackedPerSecond: rate, p99Ms: 1, held: rate <= capacity });

function run(
  folder: RunFolder,
  trial: (settings: Settings) => Partial<Trial> = () => ({}),
  options: Partial<LabOptions> = {},
) {
  const start = async (settings: Settings): Promise<Trial> => ({
    measure: async () => undefined,
    evaluate: async () => lost(0, 'none'),
    [Symbol.asyncDispose]: async () => undefined,
    ...trial(settings),
  });
  return runLab(folder, {
    signal: new AbortController().signal,
    onEvent: () => undefined,
    level: { ...brokerLevel, createSubject: () => ({ prepare: start }) },
    ...options,
  });
}

describe('the runner', () => {
  it.each([
    ['an expected loss', 0, lost(3, 'certain')],
    ['a loss that must not happen', 1, lost(3, 'none')],
    ['a fault without its certain loss', 1, lost(0, 'certain')],
    ['replicas that differ', 1, { ...lost(0, 'none'), violations: ['the replicas differ'] }],
    ['a log that could not be read', 2, lost(null, 'none')],
    ['a missed threshold', 99, lost(6, 'possible')],
  ])('exits after %s with %i', async (_, exitCode, measurement) => {
    expect(await run(createRun({ thresholds: { lost: 5 } }), () => ({ evaluate: async () => measurement }))).toBe(
      exitCode,
    );
  });

  it('measures all cells at half of the lowest capacity', async () => {
    const folder = createRun({ rate: 'auto', partitions: [2, 3] });
    await run(folder, ({ partitions }) => ({ offer: (rate) => step(Number(rate), partitions * 10_000) }));
    const { capacities, attempts } = folder.read();
    expect(capacities).toMatchObject([
      { low: 15_000, high: 22_500 },
      { low: 22_500, high: 33_750 },
    ]);
    expect(attempts.map(({ rate }) => rate)).toEqual([7500, 7500, 7500]);
  });

  it('repeats a failed attempt at the end of its round', async () => {
    const folder = createRun({ repeats: 2 });
    const measure = vi.fn(async () => undefined).mockRejectedValueOnce(new Error('no leader'));
    expect(await run(folder, () => ({ measure }))).toBe(0);
    const { attempts } = folder.read();
    expect(attempts[0]).toMatchObject({ status: 'failed', why: 'no leader' });
    expect(attempts.map(({ round, place }) => `${round}.${place}`)).toEqual(['1.1', '1.2', '1.1', '2.1', '2.2']);
  });

  it('can be interrupted, and continues on another commit only if it is asked to', async () => {
    const folder = createRun({ acks: [1, 'all'] });
    const stop = new AbortController();
    expect(
      await run(folder, undefined, {
        signal: stop.signal,
        onEvent: ({ type }) => type === 'attempt-ended' && stop.abort(),
      }),
    ).toBe(130);
    expect(folder.state()).toBe('interrupted');

    const plan = folder.plan();
    folder.write('plan.json', JSON.stringify({ ...plan, fingerprint: { ...plan.fingerprint, commit: 'other' } }));
    appendFileSync(join(folder.path, 'events.jsonl'), '{"seq":');
    await expect(run(folder)).rejects.toThrow('--mixed');
    expect(await run(folder, undefined, { mixed: true })).toBe(0);
    expect(folder.read().attempts.map(({ fingerprint }) => fingerprint !== undefined)).toEqual([false, true, true]);
    expect(folder.events().at(-1)).toMatchObject({ type: 'ended', seq: folder.events().length });
  });

  it('lets a second run wait until the machine is free', async () => {
    const second = createRun({});
    const lock = await lockMachine('first', new AbortController().signal, () => undefined);
    const running = run(second);
    await expect.poll(() => JSON.stringify(second.events())).toContain('waiting for the run first');
    expect([second.read().attempts, activeRun()]).toEqual([[], { run: 'first', pid: process.pid }]);
    lock[Symbol.dispose]();
    await running;
    expect(second.state()).toBe('finished');
  });

  // On a large machine, two busy processes are less than a tenth of it.
  it.runIf(process.platform === 'linux' && cpus().length <= 8)(
    'sets attempts aside while other processes spin',
    async () => {
      for (let count = 0; count < 2; count += 1) {
        // The shell exits, so the loop is not a descendant of this process.
        const pid = Number(
          execFileSync('sh', ['-c', `(while kill -0 ${process.pid}; do :; done) >/dev/null 2>&1 & echo $!`]),
        );
        onTestFinished(() => void process.kill(pid, 'SIGKILL'));
      }
      const folder = createRun({ acks: [1, 'all'], asks: 'speed' });
      expect(await run(folder, () => ({ measure: () => sleep(300) }))).toBe(3);
      expect(folder.read().attempts.flatMap(({ signs }) => signs)).toContain('others');
      expect(readFileSync(join(folder.path, 'report.md'), 'utf8')).toContain('outside the lab');
    },
  );
});

it('the search for the capacity goes down if its first step fails', async () => {
  expect(await findCapacity((rate) => step(rate, 500), 900)).toMatchObject({ low: 400, high: 600 });
});

it('the warm-up lasts until two seconds have the same rate, but at most 20', async () => {
  const rates = [10, 50, 80, 100, 105];
  expect(await warmUp(() => step(rates.shift()!), 3, true)).toBe(5);
  let rate = 1;
  expect(await warmUp(() => step((rate *= 2)), 3, true)).toBe(20);
});
