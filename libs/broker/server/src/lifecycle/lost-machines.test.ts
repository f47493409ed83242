import { describe, expect, it } from 'vitest';
import { UNREACHABLE_MESSAGE } from '../controller/active-controller-service.ts';
import type { MemoryClusterOptions } from '../testing/memory-cluster.ts';
import { BROKERS, CONTROLLER, SeatsCluster } from '../testing/seats-cluster.ts';

/** In virtual time. It leaves half a second for the clients. */
const FAILOVER_MS = 2500;
const SESSION_MS = 9000;
const DEFAULTS = { 'broker.session.timeout.ms': String(SESSION_MS), 'broker.heartbeat.interval.ms': '2000' };
const COMBINED = { voters: [1, 2, 3] };

async function settledCluster(options: Partial<MemoryClusterOptions>, settleMs = 3000) {
  const cluster = await new SeatsCluster({ settings: DEFAULTS, ...options }).startAll();
  await cluster.advance(settleMs);
  return cluster;
}

function fences(cluster: SeatsCluster): readonly unknown[] {
  return cluster.nodes.flatMap(({ id }) => cluster.messages(id)).filter((text) => String(text).startsWith('Fencing'));
}

function othersThan(cluster: SeatsCluster, id: number): number[] {
  return cluster.nodes.flatMap((node) => (node.id === id ? [] : node.id));
}

async function cutOff(cluster: SeatsCluster, id: number, durationMs: number): Promise<void> {
  cluster.cuts.isolate(id, othersThan(cluster, id));
  await cluster.advance(durationMs);
  cluster.cuts.heal();
}

describe('F20: a broker whose machine is cut off', () => {
  async function expectFailover(cluster: SeatsCluster, id: number): Promise<void> {
    const others = othersThan(cluster, id);
    const start = cluster.clock.monotonic();
    cluster.cuts.isolate(id, others);
    await cluster.until(
      () => others.every((other) => cluster.quorum(other).image.brokers.get(id)?.fenced),
      'the fence',
    );
    expect(cluster.clock.monotonic() - start).toBeLessThan(FAILOVER_MS);
    await cluster.advance(1000);
    cluster.cuts.heal();
    await cluster.until(() => cluster.registration(id)?.fenced === false, 'the broker is unfenced');
    await cluster.wholeIsr();
    expect(fences(cluster)).toEqual([UNREACHABLE_MESSAGE]);
  }

  it.each([3000, 3400, 3900, 4300, 4800])('is replaced within three seconds, and returns: cut at %i ms', async (ms) => {
    await using cluster = await settledCluster({}, ms);
    await expectFailover(cluster, 1);
  });

  it.each([1, 2, 3, 4, 5, 6])('is replaced as quickly if it was the controller, seed %i', async (seed) => {
    await using cluster = await settledCluster({ ...COMBINED, seed }, 3000 + 170 * seed);
    await expectFailover(cluster, cluster.quorum(1).leader.id);
  });

  it('is replaced as quickly if the controller is lost right after it has committed a record', async () => {
    await using cluster = await settledCluster(COMBINED);
    await cluster.createTopic(1, 'other', [[1]]);
    await expectFailover(cluster, cluster.quorum(1).leader.id);
  });
});

describe('R14: a living broker keeps its session', () => {
  it.each([{}, COMBINED])('if the network is cut for up to a second again and again: %j', async (options) => {
    await using cluster = await settledCluster(options);
    for (const id of [1, 2, 3, cluster.quorum(1).leader.id]) {
      for (const durationMs of [500, 1000]) {
        await cutOff(cluster, id, durationMs);
        await cluster.advance(1700);
      }
    }
    expect(fences(cluster)).toEqual([]);
  });

  it.each([1500, 2200, 2600, 5000])('if its only controller is cut off for %i ms', async (durationMs) => {
    await using cluster = await settledCluster({});
    await cutOff(cluster, CONTROLLER, durationMs);
    await cluster.advance(3000);
    expect(fences(cluster)).toEqual([]);
  });

  it('if a voter that was cut off becomes the controller', async () => {
    await using cluster = await settledCluster({ voters: [10, 11, 12] });
    const { id: leader } = cluster.quorum(1).leader;
    const standbys = [10, 11, 12].filter((id) => id !== leader);
    for (const id of standbys) cluster.cuts.isolate(id, othersThan(cluster, id));
    await cluster.advance(2800);
    cluster.kill(leader);
    cluster.cuts.heal();
    await cluster.until(() => standbys.some((id) => cluster.quorum(id).term !== null), 'another controller');
    await cluster.advance(3000);
    expect(fences(cluster)).toEqual([]);
  });

  it('until its timeout if it is paused', async () => {
    await using cluster = await settledCluster({});
    cluster.pause(1);
    await cluster.advance(SESSION_MS - 2100);
    expect(BROKERS.filter((id) => cluster.registration(id)?.fenced)).toEqual([]);
  });
});
