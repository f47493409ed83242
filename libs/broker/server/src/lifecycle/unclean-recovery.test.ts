/** Whole nodes crash together, and return with their disks, with empty disks or not at all (F24, F25). */
import { apis } from '@seatlog/kafka-protocol';
import { leaderlessPartitions } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { WAITING_MESSAGE } from '../controller/unclean-recovery-manager.ts';
import type { MemoryClusterOptions } from '../testing/memory-cluster.ts';
import { fetchRequest, valuesIn } from '../testing/requests.ts';
import { BROKERS, CONTROLLER, SeatsCluster, SESSION_MS } from '../testing/seats-cluster.ts';

const VALUES = ['a', 'b', 'c'];
const LOG_FILE = '/logs/seats-0/00000000000000000000.log';
const SYNCING = { 'log.flush.interval.messages': '1' };

async function filled(options: Partial<MemoryClusterOptions> = {}, replicas: readonly number[] = BROKERS) {
  const cluster = await new SeatsCluster(options).startAll(replicas, { 'min.insync.replicas': '2' });
  await cluster.wholeIsr();
  for (const value of VALUES) expect(await cluster.isConfirmed(1, value)).toBe(true);
  return cluster;
}

function crashAll(cluster: SeatsCluster, wiped: readonly number[] = []): void {
  for (const { id } of cluster.running) cluster.kill(id);
  for (const id of wiped) cluster.wipe(id);
}

async function startInTurn(cluster: SeatsCluster, ids: readonly number[]): Promise<void> {
  for (const id of ids) await cluster.start([id]);
}

async function readValues(cluster: SeatsCluster): Promise<readonly string[]> {
  const leader = await cluster.nextLeader(-1);
  await cluster.advance(1000);
  const { responses } = await cluster.request(leader, apis.fetch, 12, fetchRequest('seats'));
  return valuesIn(responses[0]?.partitions[0]?.records);
}

async function expectAllRecords(cluster: SeatsCluster): Promise<void> {
  await cluster.wholeIsr();
  expect(await readValues(cluster)).toEqual(VALUES);
  const { replicas, leader } = cluster.partition();
  for (const id of replicas) expect(cluster.logOf(id)).toEqual(cluster.logOf(leader));
}

describe('F24, F25: after a crash of all nodes, no record is lost', () => {
  const orders = [
    [1, 2, 3],
    [1, 3, 2],
    [2, 1, 3],
    [2, 3, 1],
    [3, 1, 2],
    [3, 2, 1],
  ];
  const cases = orders.flatMap((order) => [[1], [1, 3]].map((wiped) => ({ order, wiped })));

  it.each(cases)('if $wiped have empty disks, and the order is $order', { tags: 'long' }, async ({ order, wiped }) => {
    await using cluster = await filled();
    crashAll(cluster, wiped);
    await startInTurn(cluster, [CONTROLLER, ...order]);
    await expectAllRecords(cluster);
  });

  it.each(BROKERS)('if voter %i returns last, with an empty disk', async (empty) => {
    await using cluster = await filled({ voters: BROKERS, settings: SYNCING });
    crashAll(cluster, [empty]);
    await cluster.start(BROKERS.filter((id) => id !== empty));
    await cluster.advance(2 * SESSION_MS);
    await cluster.start([empty]);
    await expectAllRecords(cluster);
  });

  it.each([1, 2, 3, 4])('if two voters with empty disks join the intact one, seed %i', async (seed) => {
    await using cluster = await filled({ seed, voters: BROKERS, settings: SYNCING });
    crashAll(cluster, [1, 3]);
    await cluster.start(BROKERS);
    await expectAllRecords(cluster);
  });

  it.each([1, 2])('if two voters with empty disks start long before the intact one, seed %i', async (seed) => {
    await using cluster = await filled({ seed, voters: BROKERS, settings: SYNCING });
    crashAll(cluster, [1, 3]);
    const empty = cluster.start([1, 3]);
    await cluster.advance(2 * SESSION_MS);
    await Promise.all([empty, cluster.start([2])]);
    await expectAllRecords(cluster);
  });

  it('if the power was cut, and all voters start together', async () => {
    await using cluster = await filled({ voters: BROKERS, settings: SYNCING });
    for (const id of BROKERS) cluster.kill(id, 'power');
    await cluster.start(BROKERS);
    await expectAllRecords(cluster);
  });

  it('if one of two replicas has an empty disk', async () => {
    await using cluster = await filled({}, [1, 2]);
    crashAll(cluster, [1]);
    await startInTurn(cluster, [CONTROLLER, 3, 2, 1]);
    await expectAllRecords(cluster);
  });

  it('if the last leader has lost the end of its log', async () => {
    await using cluster = await filled();
    crashAll(cluster);
    cluster.node(3).files.editFile(LOG_FILE, (bytes) => bytes.subarray(0, bytes.length / VALUES.length));
    await startInTurn(cluster, [CONTROLLER, ...BROKERS]);
    await expectAllRecords(cluster);
  });

  it('if a broker loses its disk after its report', async () => {
    await using cluster = await filled();
    crashAll(cluster, [3]);
    await startInTurn(cluster, [CONTROLLER, 1, 2]);
    cluster.kill(1);
    cluster.wipe(1);
    await startInTurn(cluster, [1, 3]);
    await expectAllRecords(cluster);
  });

  it('if the controller changes while the only intact replica is down again', async () => {
    await using cluster = await filled();
    crashAll(cluster, [1, 3]);
    await startInTurn(cluster, [CONTROLLER, 1, 2]);
    for (const id of [2, CONTROLLER]) cluster.kill(id);
    await startInTurn(cluster, [CONTROLLER, 3]);
    await cluster.advance(2 * SESSION_MS);
    expect(cluster.partition()).toMatchObject({ leader: -1, isr: [], elr: [] });
    await cluster.start([2]);
    await expectAllRecords(cluster);
  });

  it('in a cluster with more partitions than one change can elect', { tags: 'long' }, async () => {
    await using cluster = await filled();
    expect(await cluster.createTopic(1, 'many', { partitions: 1100, replicas: 2 })).toBe(0);
    crashAll(cluster, [3]);
    await startInTurn(cluster, [CONTROLLER, ...BROKERS]);
    await cluster.until(() => leaderlessPartitions(cluster.image).length === 0, 'all partitions have leaders');
    await expectAllRecords(cluster);
  });
});

describe('F25: a replica that was absent before the crash, and stays away', () => {
  async function withoutBrokerThree(settings = {}, editLog = (bytes: Uint8Array) => bytes): Promise<SeatsCluster> {
    const cluster = await filled({ settings });
    cluster.kill(3);
    await cluster.until(() => cluster.partition().isr.length === 2, 'broker 3 has left the ISR');
    crashAll(cluster);
    for (const id of [1, 2]) cluster.node(id).files.editFile(LOG_FILE, editLog);
    await startInTurn(cluster, [CONTROLLER, 1, 2]);
    await cluster.advance(2 * SESSION_MS);
    return cluster;
  }

  it('is not needed if the brokers sync each record', async () => {
    await using cluster = await withoutBrokerThree(SYNCING);
    expect(await readValues(cluster)).toEqual(VALUES);
  });

  it('is awaited if the synced logs have a damaged end', async () => {
    await using cluster = await withoutBrokerThree(SYNCING, (bytes) => bytes.subarray(0, -1));
    expect(cluster.partition().leader).toBe(-1);
    await cluster.start([3]);
    await expectAllRecords(cluster);
  });

  it('is awaited if the brokers do not sync, until an operator forces the election', async () => {
    await using cluster = await withoutBrokerThree();
    const missing = expect.stringContaining('Broker 3 is not running, and may have more records.');
    const logged = (msg: string) => cluster.node(CONTROLLER).logLines.filter((line) => line['msg'] === msg);
    expect(cluster.partition().leader).toBe(-1);
    expect(logged(WAITING_MESSAGE)).toMatchObject([{ partitions: [{ partition: 'seats-0', replicas: missing }] }]);
    await cluster.request(1, apis.electLeaders, 2, { electionType: 1, topicPartitions: null, timeoutMs: 3000 });
    expect(logged('An operator forced elections')).toMatchObject([{ partitions: [{ result: missing }] }]);
    expect(await readValues(cluster)).toEqual(VALUES);
  });
});
