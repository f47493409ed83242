// @module-tag long
// @module-tag nftables
/** Peers that stop responding without closing their connections. */
import { reservationEvents } from '@seatlog/booking';
import { createClient } from '@seatlog/kafka-client';
import { type ManagedProcess, until } from '@seatlog/local-stack';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { startRelay } from '../scaling/relay.ts';
import { LossyLoopback } from './lossy-loopback.ts';
import { SaleStack } from './sale-stack.ts';
import { Shop } from './shop.ts';

const HOUR_MS = 3_600_000;

const resources = new AsyncDisposableStack();
let network: LossyLoopback;
let stack: SaleStack;
beforeAll(async () => {
  network = resources.use(await LossyLoopback.enter());
  stack = resources.use(await SaleStack.start({ brokers: 3, paymentSimulator: {} }));
});
afterAll(() => resources.disposeAsync());
beforeEach(() => reportLogTails(() => stack.processes.values()));
afterEach(() => network.heal());

/** Buys a row, whose seats are spread over the partitions. */
async function buyRow(shop: Shop, row: number): Promise<void> {
  const seats = Array.from({ length: 20 }, (_, index) => 20 * row - index);
  const outcomes = seats.map(async (seat) => shop.waitForOutcome(await shop.buy(`guest-${seat}`, [seat])));
  expect(await Promise.all(outcomes)).toEqual(seats.map(() => 'CONFIRMED'));
}

async function expectNoViolations({ journal }: Pick<Shop, 'journal'>): Promise<void> {
  expect((await stack.auditWhenIdle(journal)).violations).toEqual([]);
}

function powerOff(brokerId: number): ManagedProcess {
  const broker = stack.processes.get(`broker-${brokerId}`)!;
  broker.kill('SIGSTOP');
  network.block(network.sockets('listening').flatMap(({ pid, from }) => (pid === broker.pid ? from : [])));
  network.silence(({ pid }) => pid === broker.pid);
  broker.kill('SIGKILL');
  return broker;
}

it("F67: a service closes its silent connections to PostgreSQL, including the relay's LISTEN", async () => {
  const shop = await Shop.open(stack);
  await buyRow(shop, 1);
  const pids = [stack.process('outbox-relay').pid, stack.process('reservation-worker').pid];
  const port = Number(new URL(stack.endpoints.databaseUrl).port);
  const silent = network.silence(({ pid, to }) => pids.includes(pid) && to === port).map(({ from }) => from);
  await expect
    .poll(() => network.sockets().filter(({ from, to }) => to === port && silent.includes(from)), { interval: 500 })
    .toEqual([]);
  await buyRow(shop, 2);
  await expectNoViolations(shop);
});

it('T24: a worker and a fulfilment that cannot reach PostgreSQL hand their partitions over, and join again', async () => {
  // The relay gives these two processes a port of their own.
  using link = await startRelay('127.0.0.1', [stack.endpoints.databaseUrl]);
  const url = Object.assign(new URL(stack.endpoints.databaseUrl), { host: link.address });
  const twins = (['reservation-worker', 'fulfilment'] as const).map(async (app) => {
    const twin = await stack.startAnother(app, `${app}-cut-off`, { DATABASE_URL: url.href });
    onTestFinished(() => twin.stop());
  });
  await Promise.all(twins);
  const untilMembers = (count: number) =>
    until(`${count} members in each group`, async () => {
      const groups = await stack.client.admin().describeGroups(['db-writer', 'payments']);
      return groups.every(({ state, members }) => state === 'Stable' && members.length === count);
    });
  await untilMembers(2);
  const shop = await Shop.open(stack);

  network.block([Number(url.port)]);
  await buyRow(shop, 1);
  await expectNoViolations(shop);
  await untilMembers(1);

  network.heal();
  await untilMembers(2);
  await buyRow(shop, 2);
  await expectNoViolations(shop);
});

it('the sale goes on after the machine of a leader has lost power', async () => {
  const shop = await Shop.open(stack);
  await buyRow(shop, 1);
  // No timeout can help this client.
  await using patient = createClient({ brokers: stack.endpoints.brokers, requestTimeoutMs: HOUR_MS });
  const readEnd = () => patient.admin().listOffsets([{ topic: reservationEvents.name, partition: 0 }], 'latest');
  await readEnd();
  const [topic] = await patient.admin().describeTopics([reservationEvents.name]);
  const broker = powerOff(topic!.partitions[0]!.leader!);
  await Promise.all([buyRow(shop, 2), readEnd()]);
  await expectNoViolations(shop);
  network.heal();
  await broker.restart();
  await until('all replicas in sync', async () => {
    const names = (await stack.client.admin().listTopics()).map(({ name }) => name);
    const topics = await stack.client.admin().describeTopics([...new Set([...names, '__consumer_offsets'])]);
    return topics.every(({ partitions }) => partitions.every(({ isr, replicas }) => isr.length === replicas.length));
  });
});

it('the sale goes on after the machine of the coordinator has lost power during a rebalance', async () => {
  const shop = await Shop.open(stack);
  const describeGroup = async () => (await stack.client.admin().describeGroups(['db-writer']))[0]!;
  const second = await stack.startAnother('reservation-worker', 'reservation-worker-2', {
    SESSION_TIMEOUT_MS: '120000',
  });
  // The group waits for the paused worker, so the JoinGroup of the third one stays in flight.
  second.process.kill('SIGSTOP');
  const third = stack.startAnother('reservation-worker', 'reservation-worker-3');
  await expect.poll(async () => (await describeGroup()).members).toHaveLength(3);
  powerOff((await describeGroup()).coordinator.id);
  second.process.kill('SIGCONT');
  await Promise.all([third, buyRow(shop, 1)]);
  await expectNoViolations(shop);
});
