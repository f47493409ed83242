/** The row `failover`: the longest pause of writes with acks=all, when one of three nodes is killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Admin, createClient } from '@seatlog/kafka-client';
import { sum } from '@seatlog/load-tests/instruments';
import { until } from '@seatlog/local-stack';
import { repeat } from '../runner/rounds.ts';
import { type Cluster, NODES } from './clusters.ts';
import type { KafkaTools } from './kafka-tools.ts';

/** The defaults of both systems. */
export const FAILOVER_PROPERTIES = { 'broker.session.timeout.ms': '9000', 'broker.heartbeat.interval.ms': '2000' };

const TOPIC = 'failover';
const PARTITIONS = 6;
const RECORDS_PER_SECOND = 200;
const RECORDS = 10 * RECORDS_PER_SECOND;
/** These wait for the connections, so their latency is left out. */
const WARM_UP_RECORDS = RECORDS_PER_SECOND;
const KILL_AFTER_MS = 5000;
const POLL = { intervalMs: 500 };

/** Kills another node in each round, and returns the pauses in milliseconds. Throws if a record is lost or doubled. */
export async function measureFailovers(cluster: Cluster, tools: KafkaTools, rounds: number): Promise<number[]> {
  await using client = createClient({ brokers: cluster.bootstrap });
  const admin = client.admin();
  const topic = { name: TOPIC, partitions: PARTITIONS, replicationFactor: NODES };
  await until(`${cluster.name} creates a topic`, () => admin.createTopics([topic]).then(() => true), POLL);
  const pauses = await repeat(rounds, async (round) => {
    const victim = cluster.processes[round % NODES];
    if (victim === undefined) throw new Error(`${cluster.name} has too few nodes`);
    await until('each node leads its partitions', () => electPreferredLeaders(cluster, admin, tools), POLL);
    const [pauseMs] = await Promise.all([produce(cluster, tools), sleep(KILL_AFTER_MS).then(() => victim.kill())]);
    console.error(`failover, ${cluster.name}, round ${round + 1}: ${pauseMs} ms`);
    await victim.restart();
    return pauseMs;
  });
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition }));
  const stored = sum((await admin.listOffsets(partitions, 'latest')).map(({ offset }) => offset ?? 0));
  if (stored !== rounds * RECORDS) throw new Error(`${cluster.name} has ${stored} of ${rounds * RECORDS} records`);
  return pauses;
}

/** Returns whether all replicas are in sync, and the preferred ones already lead. */
async function electPreferredLeaders({ bootstrap }: Cluster, admin: Admin, tools: KafkaTools): Promise<boolean> {
  const partitions = (await admin.describeTopics([TOPIC])).flatMap((topic) => topic.partitions);
  if (partitions.some(({ isr }) => isr.length < NODES)) return false;
  if (partitions.every(({ leader, replicas }) => leader === replicas[0])) return true;
  const options = ['--bootstrap-server', bootstrap, '--election-type', 'preferred', '--all-topic-partitions'];
  await tools.run('org.apache.kafka.tools.LeaderElectionCommand', options);
  return false;
}

/** Returns the highest latency. Each record fills a batch, so the records take turns among the partitions. */
async function produce({ bootstrap }: Cluster, tools: KafkaTools): Promise<number> {
  const output = await tools.run('org.apache.kafka.tools.ProducerPerformance', [
    ...['--bootstrap-server', bootstrap, '--topic', TOPIC, '--record-size', '1000'],
    ...['--num-records', String(RECORDS), '--warmup-records', String(WARM_UP_RECORDS)],
    ...['--throughput', String(RECORDS_PER_SECOND), '--command-property', 'acks=all', 'batch.size=1024'],
  ]);
  const [, maxMs] = [...output.matchAll(/([\d.]+) ms max latency, \d+ ms 50th/gu)].at(-1) ?? [];
  if (maxMs === undefined) throw new Error(`The producer has not finished:\n${output}`);
  return Number(maxMs);
}
