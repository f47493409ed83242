// @module-tag long
/**
 * Drills for CI. `DRILL_SEED=n` changes the faults; `npx seatlog lab drill --help` shows how to run longer drills. If a
 * drill fails, its data and logs are kept, and the error contains their folder and the seed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { halveLog } from '@seatlog/load-tests/testing';
import {
  defaultSettings,
  Drill,
  type DrillContext,
  drillLevel,
  type DrillReport,
  type DrillSettings,
  drillSettings,
  type Settings,
} from '@seatlog/load-tests';
import type { ClusterNode } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { logTailOf, loggingProcessesIn } from '../log-tails.ts';
import { isLongRun } from '../long-run.ts';

const seed = Number(process.env['DRILL_SEED'] ?? '1');
const DRILL_TIMEOUT_MS = 600_000;
/** Minimum number of records for a meaningful drill. The actual number depends on the machine. */
const MIN_RECORDS = 500;
/** Shorter pauses between faults than the default. */
const quick = { sessionTimeoutMs: 2_000, maxCalmMs: 500 } as const;

const KILLS = { single: 40, cluster: 16 };

async function runDrill(settings: DrillSettings, context: DrillContext, output: string[]): Promise<DrillReport> {
  await using trial = await Drill.start(settings, context);
  await trial.measure(settings.rate, { onFault: (line) => output.push(line), onSecond: () => undefined });
  return (await trial.evaluate()).details;
}

async function drill(
  settings: Partial<DrillSettings>,
  hooks: Pick<DrillContext, 'beforeRestart'> = {},
): Promise<DrillReport> {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-drill-'));
  const output: string[] = [];
  const allSettings = {
    ...drillSettings({ ...defaultSettings, ...drillLevel.defaults } as Settings, seed),
    ...settings,
  };
  const report = await runDrill(
    allSettings,
    { dataDirectory: folder, signal: AbortSignal.timeout(DRILL_TIMEOUT_MS), ...hooks },
    output,
  );
  const isExpected = report.ok || hooks.beforeRestart !== undefined;
  if (isExpected) rmSync(folder, { recursive: true, force: true });
  else
    throw new Error(
      [
        `seed ${allSettings.seed}, kept in ${folder}:`,
        ...output,
        JSON.stringify(report, null, 1),
        ...loggingProcessesIn(folder).map(logTailOf),
      ].join('\n'),
    );
  return report;
}

/** In parallel, because one test mostly waits for processes to start, and the other for sessions to expire. */
describe.concurrent('F20: kill -9', { tags: 'long' }, () => {
  it(
    `a single broker, ${KILLS.single} times: no acknowledged record is lost or duplicated`,
    async () => {
      const report = await drill({
        ...{ brokers: 1, partitions: 3, end: { rounds: KILLS.single }, faults: ['kill-leader'] },
        ...{ maxCalmMs: 100, rate: 300 },
      });
      expect(report).toMatchObject({
        ok: true,
        anomalyCount: 0,
        failures: [],
        faults: { 'kill-leader': KILLS.single },
      });
      expect(report.acked).toBeGreaterThan(MIN_RECORDS);
    },
    DRILL_TIMEOUT_MS,
  );

  it(
    `nodes of a cluster, ${KILLS.cluster} times: leaders, controllers, two in succession, two at the same time`,
    async () => {
      const faults = ['kill-leader', 'kill-controller', 'kill-one-after-another', 'kill-two'] as const;
      const report = await drill({ end: { rounds: KILLS.cluster }, faults, ...quick });
      expect(report).toMatchObject({ ok: true, anomalyCount: 0, failures: [], failed: 0 });
      expect(Object.keys(report.faults).toSorted()).toEqual(faults.toSorted());
      expect(report.failoverMs.leader.count + report.failoverMs.controller.count).toBeGreaterThan(0);
    },
    DRILL_TIMEOUT_MS,
  );
});

async function expectCleanDrill(
  faults: NonNullable<Parameters<typeof drill>[0]['faults']>,
  roundsOfAllFaults?: number,
) {
  const plan = roundsOfAllFaults ? { end: { rounds: roundsOfAllFaults } } : { end: { rounds: faults.length }, faults };
  const report = await drill({ ...plan, ...quick });
  expect(report).toMatchObject({ ok: true, anomalyCount: 0, failures: [], failed: 0 });
  expect(Object.keys(report.faults)).toEqual(expect.arrayContaining([...faults]));
  expect(report.acked).toBeGreaterThan(MIN_RECORDS);
}

it('F20, F21, F22, F29: zombies, partitions and lost responses', { timeout: DRILL_TIMEOUT_MS }, () =>
  expectCleanDrill(['pause-leader', 'cut-off', 'lost-responses']),
);

// The long run has every type of fault, twice.
it('F20, F21: a slow node and a rolling restart', { tags: 'long', timeout: DRILL_TIMEOUT_MS }, () =>
  expectCleanDrill(['slow-node', 'rolling-restart'], isLongRun ? 26 : undefined),
);

const halve = (node: ClusterNode): void => halveLog(node.partitionFolder('drill', 0));

it(
  'a drill detects lost acknowledged records',
  async () => {
    const settings = { brokers: 1, partitions: 1, end: { rounds: 1 }, faults: ['kill-leader'] } as const;
    const report = await drill({ ...settings, maxCalmMs: 5_000 }, { beforeRestart: halve });
    expect(report.ok).toBe(false);
    expect(report.anomalyCount).toBeGreaterThan(0);
  },
  DRILL_TIMEOUT_MS,
);
