/**
 * Measures what quiet partitions cost: the CPU time of idle brokers, and that of a record.
 *
 * Two clusters of three brokers each replicate one topic, which a group reads. One topic has six partitions, and the
 * other has many. The clusters take turns to get the same keyed records with acks=all, and are then idle together.
 * Each of the two stages lasts `seconds`. Requires Linux.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient, type Producer } from '@seatlog/kafka-client';
import { combinedNodes, startCluster, until } from '@seatlog/local-stack';
import { cpuMsOf, ownCpuMs, timed } from './runner/process-cpu.ts';
import { printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { medians, repeat } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const BROKERS = 3;
const FEW_PARTITIONS = 6;
const RECORDS_PER_SECOND = 100;
const WARM_UP_TURNS = 10;
const TOPIC = 'seats';
const { seconds, partitions } = readArguments('followers');

interface Contender {
  readonly producer: Producer;
  readonly brokerPids: readonly number[];
  /** Resolves when the group has read so many further records. */
  readonly whenRead: (records: number) => Promise<void>;
}

/** CPU time per record. The client is the producer and the consumer. */
interface RecordCost {
  readonly brokersMs: number;
  readonly clientMs: number;
}

/** Writes one record to each partition with acks=all, which proves that its followers are fetching. */
async function start(dataDirectory: string, count: number, resources: AsyncDisposableStack): Promise<Contender> {
  const { bootstrap, nodes } = resources.use(await startCluster({ dataDirectory, nodes: combinedNodes(BROKERS) }));
  const client = resources.use(createClient({ brokers: bootstrap }));
  const configs = { 'min.insync.replicas': String(BROKERS) };
  await client.admin().createTopics([{ name: TOPIC, partitions: count, replicationFactor: BROKERS, configs }]);
  const group = { unread: 0 };
  const consumer = client.consumer({ groupId: 'readers', topics: [TOPIC], autoOffsetReset: 'earliest' });
  void consumer.run({ handler: () => void (group.unread -= 1) });
  const whenRead = async (records: number): Promise<void> => {
    group.unread += records;
    await until('the group has read all records', () => group.unread <= 0, { intervalMs: 5, timeoutMs: 60_000 });
  };
  const producer = client.producer();
  await producer.sendAll(
    TOPIC,
    Array.from({ length: count }, (_, partition) => ({ partition, value: 'x' })),
  );
  await whenRead(count);
  return { producer, whenRead, brokerPids: nodes.map((node) => node.process.pid) };
}

/** A turn lasts about a second. Each record waits for the one before it, so that no cluster gains from batches. */
async function sendRecords({ producer, brokerPids, whenRead }: Contender, turn: number): Promise<RecordCost> {
  const brokersBefore = cpuMsOf(brokerPids);
  const clientBefore = ownCpuMs();
  for (let seat = 0; seat < RECORDS_PER_SECOND; seat += 1) {
    await Promise.all([
      producer.send({ topic: TOPIC, key: `${WARM_UP_TURNS + turn}-${seat}`, value: 'taken' }),
      sleep(1000 / RECORDS_PER_SECOND),
    ]);
  }
  await whenRead(RECORDS_PER_SECOND);
  const clientMs = (ownCpuMs() - clientBefore) / RECORDS_PER_SECOND;
  return { brokersMs: (cpuMsOf(brokerPids) - brokersBefore) / RECORDS_PER_SECOND, clientMs };
}

async function percentPerBroker({ brokerPids }: Contender): Promise<number> {
  const idle = await timed(brokerPids, () => sleep(seconds * 1000));
  return (100 * idle.cpuMicros) / (1e6 * idle.seconds) / BROKERS;
}

function row(label: string, few: number, many: number): string[] {
  return [label, few.toFixed(2), many.toFixed(2), times(many / few)];
}

using folder = temporaryFolder('followers');
await using resources = new AsyncDisposableStack();
const small = await start(`${folder.path}/small`, FEW_PARTITIONS, resources);
const large = await start(`${folder.path}/large`, partitions, resources);
const turns = await repeat(
  seconds / 2,
  async (turn) => ({ few: await sendRecords(small, turn), many: await sendRecords(large, turn) }),
  WARM_UP_TURNS,
);
const baselineRecord = medians(turns.map(({ few }) => few));
const record = medians(turns.map(({ many }) => many));
const [baselinePercent, percent] = await Promise.all([percentPerBroker(small), percentPerBroker(large)]);
const report = { benchmark: 'followers', seconds, partitions, baselinePercent, percent, baselineRecord, record };
export type FollowersReport = typeof report;
printReport(
  table([
    ['partitions', String(FEW_PARTITIONS), String(partitions), ''],
    row('ms per record, brokers', baselineRecord.brokersMs, record.brokersMs),
    row('ms per record, client', baselineRecord.clientMs, record.clientMs),
    row('idle, % of a core per broker', baselinePercent, percent),
  ]),
  report,
);
