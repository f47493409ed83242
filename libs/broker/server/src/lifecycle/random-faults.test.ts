import { describe, expect, it } from 'vitest';
import { LifecycleFaults, type RandomFaultsOptions } from './testing/random-faults.ts';
import { SeatsCluster } from './testing/seats-cluster.ts';

/** To run more or other seeds: `FAULT_SEEDS=300 FAULT_SEED=1000`. */
const SEEDS = Number(process.env['FAULT_SEEDS'] ?? 2);
const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const STEPS = 40;
const TIMEOUT_MS = 60_000;
const MAX_SEEDS_TO_A_LOSS = 20;
const controllers = [100, 101, 102];

async function findingsOf(seed: number, death: RandomFaultsOptions['death'], settings: Record<string, string>) {
  const minimum = String(1 + (seed % 2));
  await using cluster = await new SeatsCluster(controllers, {
    ...settings,
    'min.insync.replicas': minimum,
  }).startAll();
  const faults = new LifecycleFaults(cluster, { controllers, seed, death });
  await faults.run(STEPS);
  return { findings: await faults.repair(), scenario: faults.scenario.join(', ') };
}

describe.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))('with seed %i', (seed) => {
  it('F20, F21, F22, F26: no acknowledged record is lost when whole nodes fail', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const { findings, scenario } = await findingsOf(seed, 'process', {});
    expect(findings, scenario).toEqual([]);
  });

  it('F2: no acknowledged record is lost in a power failure if records are flushed before the acknowledgement', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const { findings, scenario } = await findingsOf(seed, 'power', { 'log.flush.interval.messages': '1' });
    expect(findings, scenario).toEqual([]);
  });
});

it('F2: the test detects a loss: without flushes a power failure loses acknowledged records', {
  timeout: TIMEOUT_MS,
}, async () => {
  const found: string[] = [];
  for (let seed = 1; seed <= MAX_SEEDS_TO_A_LOSS && found.length === 0; seed += 1) {
    found.push(...(await findingsOf(seed, 'power', {})).findings);
  }
  expect(found).toContainEqual(expect.stringContaining('was acknowledged at'));
});
