/**
 * Measures how long partitions are not consumed while a tenth member joins a group, with each protocol.
 *
 * Nine consumers share 30 partitions on one broker. A partition is paused from the `onRevoked` of one owner to the first
 * batch of the next. Nothing is committed, so each new owner finds a record. Prints medians and a JSON line.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Consumer, type ConsumerOptions, createClient } from '@seatlog/kafka-client';
import { startBroker, until } from '@seatlog/local-stack';
import { median, printReport, table, thousands } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { repeat, takeTurns } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const MEMBERS = 10;
const PARTITIONS = 30;
const TOPIC = 'rebalance';
const { rounds, heartbeatIntervalMs } = readArguments('rebalance');
const PROTOCOLS: Readonly<Record<string, ConsumerOptions>> = {
  'classic, range': { assignors: ['range'], heartbeatIntervalMs },
  'classic, cooperative': { assignors: ['cooperative-sticky'], heartbeatIntervalMs },
  consumer: { groupProtocol: 'consumer' },
};

class Pauses {
  readonly consumed = new Set<number>();
  /** Number of revocations, the time without any consumption, and the sum of the pauses of all partitions. */
  readonly result = { revoked: 0, groupPauseMs: 0, partitionPauseMs: 0 };
  #changedAt: number | null = null;

  start(): void {
    this.#changedAt = performance.now();
  }

  update(partition: number, change: 'add' | 'delete'): void {
    if (this.#changedAt !== null) {
      const elapsedMs = performance.now() - this.#changedAt;
      this.#changedAt += elapsedMs;
      this.result.partitionPauseMs += elapsedMs * (PARTITIONS - this.consumed.size);
      if (this.consumed.size === 0) this.result.groupPauseMs += elapsedMs;
      if (change === 'delete') this.result.revoked += 1;
    }
    this.consumed[change](partition);
  }
}

async function measure(brokers: string, groupId: string, options: ConsumerOptions) {
  await using client = createClient({ brokers });
  const pauses = new Pauses();
  const members: Consumer[] = [];
  const consume = async (): Promise<void> => {
    const consumer = client.consumer({
      ...options,
      groupId,
      topics: [TOPIC],
      autoOffsetReset: 'earliest',
      onRevoked: (partitions) => partitions.forEach(({ partition }) => pauses.update(partition, 'delete')),
    });
    members.push(consumer);
    for await (const { partition } of consumer.batches()) pauses.update(partition, 'add');
  };
  const isBalanced = (): boolean =>
    pauses.consumed.size === PARTITIONS &&
    members.every(({ assignment }) => Math.abs(assignment.length - PARTITIONS / members.length) < 1);
  const loops = [];
  // The heartbeats of separate processes are not synchronized.
  while (loops.length < MEMBERS - 1) {
    loops.push(consume());
    await sleep(heartbeatIntervalMs / (MEMBERS - 1));
  }
  await until('nine members consume', isBalanced);
  await sleep(heartbeatIntervalMs * (1 + Math.random()));
  pauses.start();
  const startedAt = performance.now();
  loops.push(consume());
  await until('ten members consume', isBalanced, { intervalMs: 5 });
  const result = { ...pauses.result, durationMs: performance.now() - startedAt };
  await Promise.all([...members.map((member) => member.close()), ...loops]);
  return result;
}

using folder = temporaryFolder('rebalance');
await using broker = await startBroker({
  dataDirectory: folder.path,
  properties: {
    'group.initial.rebalance.delay.ms': '0',
    'group.consumer.min.heartbeat.interval.ms': '1',
    'group.consumer.heartbeat.interval.ms': String(heartbeatIntervalMs),
  },
});
await using client = createClient({ brokers: broker.address });
await client.admin().createTopics([{ name: TOPIC, partitions: PARTITIONS }]);
await client.producer().sendAll(
  TOPIC,
  Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: 'x' })),
);

const measured = await repeat(rounds, (round) =>
  takeTurns(Object.entries(PROTOCOLS), round, async ([protocol, options]) => ({
    protocol,
    ...(await measure(broker.address, `${protocol} ${round}`, options)),
  })),
);
const results = measured.flat();
const figures = ['revoked', 'groupPauseMs', 'partitionPauseMs', 'durationMs'] as const;
const rows = Array.from(
  Map.groupBy(results, ({ protocol }) => protocol),
  ([protocol, attempts]) => [
    protocol,
    ...figures.map((name) => thousands(median(attempts.map((attempt) => attempt[name])))),
  ],
);
printReport(
  table([['protocol', 'partitions paused', 'all paused, ms', 'sum of pauses, ms', 'duration, ms'], ...rows]),
  {
    benchmark: 'rebalance',
    heartbeatIntervalMs,
    results,
  },
);
