import { describe, expect, it } from 'vitest';
import { FailoverLatencies, summarize } from './failover-latencies.ts';
import { families, faultFamilies, faultTypesOf, planFaults } from './fault-plan.ts';

const all = families.flatMap((family) => faultTypesOf(family, families));

describe('fault plan', () => {
  const firstFaults = (seed: number, count: number) => planFaults(seed, all).take(count).toArray();

  it('depends only on the seed', () => {
    expect(firstFaults(7, 40)).toEqual(firstFaults(7, 40));
    expect(firstFaults(7, 40)).not.toEqual(firstFaults(8, 40));
  });

  it('uses each type once before it repeats one', () => {
    const round = firstFaults(3, all.length).map(({ type }) => type);
    expect(round.toSorted()).toEqual([...all].toSorted());
  });

  it('accepts families and single types', () => {
    expect(faultTypesOf('kill', families)).toEqual(faultFamilies.kill);
    expect(faultTypesOf('pause-leader', families)).toEqual(['pause-leader']);
    expect(faultTypesOf('pause-leader', ['kill'])).toEqual([]);
  });
});

describe('failover latencies', () => {
  it('end with the next record that was sent after the failure', () => {
    const latencies = new FailoverLatencies();
    latencies.onLeaderFailure([0, 1], 'leader', 1000);
    latencies.onAcked(0, 900, 1500);
    expect(latencies.latenciesMs('leader')).toEqual([]);
    latencies.onAcked(0, 1100, 2500);
    latencies.onAcked(0, 1200, 2600);
    expect(latencies.latenciesMs('leader')).toEqual([1500]);
    expect(latencies.unavailablePartitions).toEqual([1]);
  });

  it('count overlapping failures separately', () => {
    const latencies = new FailoverLatencies();
    latencies.onLeaderFailure([0], 'leader', 1000);
    latencies.onLeaderFailure([0], 'leader', 2000);
    latencies.onAcked(0, 2100, 4000);
    expect(latencies.latenciesMs('leader')).toEqual([]);
    expect(latencies.latenciesMs('others')).toEqual([3000]);
  });

  it('are summarized with percentiles', () => {
    expect(summarize([3, 1, 2])).toEqual({ count: 3, p50: 2, p99: 3, max: 3 });
    expect(summarize([])).toEqual({ count: 0, p50: 0, p99: 0, max: 0 });
  });
});
