// @module-tag long
/** Records that no service has written, in every topic that a service of `shopServices` reads. */
import { collectWhenIdle, waitUntilIdle } from '@seatlog/audit';
import type { MinuteTotals } from '@seatlog/booking';
import { backUp } from '@seatlog/booking-database/testing';
import { type ParkedKey, shopServices } from '@seatlog/contracts';
import { batchIsControl, decodeRecords } from '@seatlog/kafka-protocol';
import { databaseConsumers, listPartitions } from '@seatlog/recovery';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { SaleStack } from './sale-stack.ts';
import { Shop } from './shop.ts';

const readers = shopServices.filter(({ name, reads }) => reads !== undefined || name === 'console');
const topics = [...new Set(readers.flatMap(({ reads = [] }) => reads.map(({ topic }) => topic)))];
const POLL = { timeout: 120_000, interval: 250 };
const PRICE = 9500;

let stack: SaleStack;
beforeAll(async () => {
  stack = await SaleStack.start({
    partitions: 2,
    seatMap: true,
    ports: { eventStatistics: null },
    console: {},
    appEnvironment: { WAITING_ROOM: 'auto' },
  });
});
afterAll(() => stack?.[Symbol.asyncDispose]());
beforeEach(() => reportLogTails(() => stack.processes.values()));

async function get<Body>(service: string, path: string): Promise<Body> {
  const headers = { authorization: `Bearer ${stack.endpoints.operatorSecret}` };
  return (await (await fetch(`${stack.endpoints.apps[service]}${path}`, { headers })).json()) as Body;
}

/** Returns the first record of each topic that has one, with its headers. */
async function readSamples() {
  const admin = stack.client.admin();
  const samples = new Map<string, { value: Uint8Array | null; headers: [string, Uint8Array | null][] }>();
  for (const partition of await listPartitions(admin, topics)) {
    const batch = (await admin.fetchBatches({ ...partition, offset: 0 })).find((each) => !batchIsControl(each));
    for (const { value, headers } of batch === undefined ? [] : decodeRecords(batch).slice(0, 1))
      samples.set(partition.topic, { value, headers: headers.map((header) => [header.key, header.value]) });
  }
  return samples;
}

async function sendForeignRecords(samples: Awaited<ReturnType<typeof readSamples>>, soldSeat: string): Promise<void> {
  await using producer = stack.client.producer({ enableIdempotence: false });
  for (const topic of topics) {
    const records = [
      ...['text', '{}', 'null', null, '\0', '{"version":99}'].map((value) => ({ key: 'foreign', value })),
      ...[...samples].flatMap(([origin, sample]) => (origin === topic ? [] : [{ key: 'copied', ...sample }])),
      { key: soldSeat, value: null },
    ];
    await producer.sendAll(topic, records);
    // A compacted topic refuses a record without a key.
    await producer
      .send({ topic, value: 'no key' })
      .catch((error: unknown) => expect(error).toMatchObject({ code: 'INVALID_RECORD' }));
  }
}

/** Ends each partition with a marker, for which a consumer gets no batch. */
async function sendTransaction(isAborted = false): Promise<void> {
  await using producer = stack.client.producer({ transactionalId: 'learner' });
  const ended = producer.transaction(async (transaction) => {
    for (const partition of await listPartitions(stack.client.admin(), topics))
      await transaction.send({ ...partition, key: 'foreign', value: 'before a marker' });
    if (isAborted) throw new Error('abort');
  });
  expect(await Promise.allSettled([ended])).toMatchObject([{ status: isAborted ? 'rejected' : 'fulfilled' }]);
}

/** Sells the seat with the number of the round, and sells and refunds another one. */
async function expectToSell(shop: Shop, round: number): Promise<void> {
  expect(await shop.waitForOutcome(await shop.buy(`buyer-${round}`, [round]))).toBe('CONFIRMED');
  await shop.buyAndCancel(20 + round, 1);
  const returned = `SELECT count(*) FROM payments WHERE event_id = '${shop.eventId}' AND (status = 'CANCELLED' OR refunded = amount)`;
  await expect.poll(() => stack.queryNumber(returned), POLL).toBe(round);
  await expect
    .poll(() => get('seat-projector', `/halls/${shop.eventId}/snapshot`), POLL)
    .toMatchObject({ states: expect.stringMatching(`^s{${round}}[^s]+$`) });
  const totals = async (): Promise<number[]> => {
    const minutes = await get<MinuteTotals[]>('event-statistics', `/statistics/${shop.eventId}`);
    return (['orders', 'cancellations', 'revenue'] as const).map((name) =>
      minutes.reduce((sum, minute) => sum + minute[name], 0),
    );
  };
  await expect.poll(totals, POLL).toEqual([2 * round, round, round * PRICE]);
  for (const { name } of readers)
    await expect.poll(() => get(name, '/health/ready'), POLL).toEqual({ status: 'ok', checks: expect.anything() });
  expect(await waitUntilIdle(stack.endpoints)).toBe(true);
}

it('T7, T15: foreign records harm no reader while it runs, starts or replays', {
  tags: 'long',
  timeout: 600_000,
}, async () => {
  const shop = await Shop.open(stack);
  await expectToSell(shop, 1);
  const samples = await readSamples();
  const restore = await backUp(stack.endpoints.databaseUrl);
  const countReplays = () => stack.queryNumber('SELECT cardinality(replays) FROM recovery');

  await sendForeignRecords(samples, shop.seat(1));
  await expectToSell(shop, 2);

  await sendForeignRecords(samples, shop.seat(1));
  for (const { name } of readers) await stack.processes.get(name)!.restart();
  await expectToSell(shop, 3);
  expect(await countReplays()).toBe(0);

  await sendTransaction();
  await stack.seatlog('dead-letters', 'discard', 'copied');
  expect(await waitUntilIdle(stack.endpoints)).toBe(true);
  await restore();
  await expect.poll(countReplays, POLL).toBeGreaterThan(0);
  await expectToSell(shop, 4);

  const keys = (await get<ParkedKey[]>('console', '/api/parked')).map(({ key }) => key);
  expect(new Set(keys)).toEqual(new Set(['-', 'foreign', shop.seat(1)]));
  const list = await stack.seatlog('dead-letters', 'list');
  for (const { topic } of databaseConsumers) expect(list).toContain(`(${topic})`);
  await stack.seatlog('dead-letters', 'discard', '-');
  const plan = await stack.seatlog('dead-letters', 'discard-foreign', '--dry-run');
  for (const { topic } of databaseConsumers) expect(plan).toMatch(new RegExp(`^${topic}: \\d+ foreign records`, 'm'));
  await expect(stack.seatlog('dead-letters', 'discard-foreign')).rejects.toThrow('add --yes');
  expect(await stack.seatlog('dead-letters', 'discard-foreign', '--yes')).toMatch(/Discarded \d+ foreign records/);
  expect((await stack.auditWhenIdle(shop.journal)).violations).toEqual([]);
});

// The services need the earlier records of the other topics.
const DELETED_TOPICS = ['waiting-room', 'simulated-payments'];

it.for([
  { end: 'a marker', isAborted: false, keptOffsets: 1 },
  { end: 'an aborted transaction', isAborted: true, keptOffsets: 2 },
  { end: 'a deleted record', isAborted: false, keptOffsets: 0 },
])(
  'T7: all readers start if their topics end with $end',
  { tags: 'long', timeout: 600_000 },
  async ({ isAborted, keptOffsets }) => {
    const admin = stack.client.admin();
    await sendTransaction(isAborted);
    expect(await waitUntilIdle(stack.endpoints)).toBe(true);
    const ends = await admin.listOffsets(await listPartitions(admin, DELETED_TOPICS), 'latest');
    await admin.deleteRecords(
      ends.map(({ topic, partition, offset }) => ({ topic, partition, offset: offset! - keptOffsets })),
    );
    const { log } = (await collectWhenIdle(stack.endpoints, [])).facts;
    expect([...log.waitingRoom, ...log.payments]).toEqual([]);
    for (const { name } of readers) await stack.processes.get(name)!.restart();
    await expectToSell(await Shop.open(stack), 1);
  },
);
