import { afterEach, describe, expect, it } from 'vitest';
import { createMetrics } from '../metrics.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { controllerMetricsText } from './controller-metrics-text.ts';
import { controllerState } from './quorum-state.ts';

const figures = { residentBytes: 1, heapUsedBytes: 2, cpuSeconds: 3, uptimeSeconds: 4, connections: 5 };

let cluster: MemoryCluster;

afterEach(() => cluster[Symbol.asyncDispose]());

/**
 * Starts three controllers, a broker, and a topic without a leader. Returns the leader of the quorum and another
 * voter.
 */
async function controllersWithBroker(): Promise<readonly [number, number]> {
  cluster = await new MemoryCluster({ voters: [1, 2, 3], brokers: [4] }).startAll();
  expect(await cluster.createTopic(4, 'seats', { partitions: 2, replicas: 1 })).toBe(0);
  cluster.kill(4);
  const leader = cluster.quorum(1).leader.id;
  await cluster.until(() => cluster.quorum(leader).image.brokers.get(4)?.fenced === true, 'the broker is fenced');
  await cluster.until(() => cluster.haveSameMetadata([1, 2, 3]), 'all voters have the metadata');
  return [leader, [1, 2, 3].find((id) => id !== leader) ?? -1];
}

function metricsOf(id: number): ReadonlyMap<string, number> {
  const text = controllerMetricsText(cluster.quorum(id), createMetrics(), figures);
  const samples = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(samples.map((line) => [line.split(' ')[0] ?? '', Number(line.split(' ')[1])]));
}

describe('the HTTP endpoints of a controller', () => {
  it('count one active controller, and the contents of its cluster', async () => {
    const [leader, other] = await controllersWithBroker();
    const controller = 'kafka_controller_kafkacontroller';
    expect(metricsOf(leader).get(`${controller}_activecontrollercount`)).toBe(1);
    expect(metricsOf(other).get(`${controller}_activecontrollercount`)).toBe(0);
    for (const id of [leader, other]) {
      const metrics = metricsOf(id);
      expect(metrics.get(`${controller}_offlinepartitionscount`)).toBe(2);
      expect(metrics.get(`${controller}_globalpartitioncount`)).toBe(2);
      expect(metrics.get(`${controller}_activebrokercount`)).toBe(0);
      expect(metrics.get(`${controller}_fencedbrokercount`)).toBe(1);
      expect(metrics.get('kafka_server_raft_metrics_current_leader')).toBe(leader);
      expect(metrics.get('kafka_server_raft_metrics_current_epoch')).toBe(cluster.quorum(leader).leader.epoch);
      expect(metrics.get('process_uptime_seconds')).toBe(4);
    }
    expect(metricsOf(leader).get(`kafka_server_raft_metrics_voter_lag{voter="${other}"}`)).toBe(0);
    expect([...metricsOf(other).keys()].some((name) => name.includes('voterlag'))).toBe(false);
  });

  it('report the state of the quorum', async () => {
    const [leader, other] = await controllersWithBroker();
    const { lastOffset } = cluster.quorum(leader).image;
    expect(controllerState(cluster.quorum(leader), 'running', [])).toMatchObject({
      broker: { nodeId: leader, roles: ['controller'], state: 'running', controllerId: leader },
      quorum: {
        role: 'leader',
        leaderId: leader,
        isActiveController: true,
        highWatermark: lastOffset + 1,
        logEndOffset: lastOffset + 1,
      },
      partitions: [],
      fetchers: [],
    });
    expect(controllerState(cluster.quorum(other), 'running', [])).toMatchObject({
      quorum: { role: 'follower', leaderId: leader, isActiveController: false, voters: [], observers: [] },
    });
  });
});
