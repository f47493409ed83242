// @module-tag long
import { type ReservationEvent, refundEvents, reservationEvents } from '@seatlog/booking';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { createTicketingTopics } from '@seatlog/provisioning';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { audit } from '../audit.ts';
import type { AuditFacts, Logged } from '../facts.ts';
import type { Rule } from '../violation.ts';
import { factsOf, type Sale } from '../testing/sale.ts';
import { collectLags } from './lag-facts.ts';
import { collectLog } from './log-facts.ts';
import { ScopeRecords } from './scope-records.ts';

const order = (buyer: number, seats: readonly number[]) =>
  ({ type: 'buy', buyer, seats, ignoresLocks: false, repeated: false }) as const;
/** Buyer 1 buys and cancels seat 1, then buyer 2 buys it. */
const sale: Sale = {
  seatCount: 4,
  actions: [order(1, [1]), order(3, [2, 3]), { type: 'cancel', order: 0 }, order(2, [1])],
  turns: [0],
};
const sampleFacts = factsOf(sale);
const topics = [reservationEvents.name, refundEvents.name, `${reservationEvents.name}.dlq`];

describe('facts from the log of a broker', () => {
  const dataDirectory = folderOfSuite();
  let broker: BrokerServer;
  let client: KafkaClient;

  beforeAll(async () => {
    broker = await startBroker({ dataDirectory });
    client = createClient({ brokers: broker.address, clientId: 'test' });
  });
  afterAll(async () => {
    await client.close();
    await broker.stop();
  });
  beforeEach(() => createTicketingTopics(broker.address, 1));
  afterEach(() => client.admin().deleteTopics(topics));

  async function publish(events: readonly Logged<ReservationEvent>[]): Promise<void> {
    const producer = client.producer();
    for (const { partition, value } of events) {
      await producer.send({ topic: reservationEvents, key: value.seatId, value, partition });
    }
    for (const { value } of sampleFacts.log.refundEvents) {
      await producer.send({ topic: refundEvents, key: value.seatId, value });
    }
    await producer.close();
  }

  async function factsWithLog(): Promise<AuditFacts> {
    return { ...sampleFacts, log: await collectLog(client) };
  }

  const found = (facts: AuditFacts): readonly Rule[] => [...new Set(audit(facts).violations.map(({ rule }) => rule))];
  const at = (type: ReservationEvent['type'], buyer: string): number =>
    sampleFacts.log.reservationEvents.findIndex(({ value }) => value.type === type && value.userId === buyer);

  it('match a correct sale', async () => {
    await publish(sampleFacts.log.reservationEvents);
    const facts = await factsWithLog();
    const byPlace = (a: Logged<unknown>, b: Logged<unknown>): number =>
      a.partition - b.partition || a.offset - b.offset;
    expect(facts.log.reservationEvents.toSorted(byPlace)).toMatchObject(
      sampleFacts.log.reservationEvents.toSorted(byPlace),
    );
    expect(facts.log.refundEvents).toHaveLength(sampleFacts.log.refundEvents.length);
    expect(facts.log.deadLetters).toEqual([]);
    expect(found(facts)).toEqual([]);
  });

  it('show a missing event', async () => {
    const lost = at('ReservationCreated', 'buyer-2');
    await publish(sampleFacts.log.reservationEvents.toSpliced(lost, 1));
    expect(found(await factsWithLog())).toEqual(expect.arrayContaining(['accepted-not-in-log', 'row-without-event']));
  });

  it('show events of a seat that were not applied in log order', async () => {
    const [given, sold] = [at('ReservationCancelled', 'buyer-1'), at('ReservationCreated', 'buyer-2')];
    const events = [...sampleFacts.log.reservationEvents];
    const [first, second] = [events[given], events[sold]];
    if (first === undefined || second === undefined) throw new Error('the sale has both');
    await publish(events.with(given, second).with(sold, first));
    const reservations = sampleFacts.database.reservations.map((row) =>
      row.userId === 'buyer-2' && row.source !== null
        ? { ...row, source: { partition: first.partition, offset: first.offset } }
        : row,
    );
    const facts = await factsWithLog();
    expect(found({ ...facts, database: { ...facts.database, reservations } })).toEqual(['order-swapped']);
  });

  it('distinguish records that retention has deleted from lost ones', async () => {
    await publish(sampleFacts.log.reservationEvents);
    const { partition } = sampleFacts.log.reservationEvents[0] ?? { partition: 0 };
    await client.admin().deleteRecords([{ topic: reservationEvents.name, partition, offset: 1 }]);
    const facts = await factsWithLog();
    expect(facts.log.firstOffsets.get(partition)).toBe(1);
    expect([...facts.log.truncatedTopics]).toEqual([reservationEvents.name]);
    expect(found(facts)).toEqual([]);
  });

  it('refuse a record of a later release', async () => {
    await using producer = client.producer();
    await producer.send({
      topic: refundEvents.name,
      partition: 2,
      value: JSON.stringify({ ...sampleFacts.log.refundEvents[0]?.value, version: 2 }),
    });
    await expect(collectLog(client)).rejects.toThrow(/refund-events-2 at offset 0: .*format version 2/);
    expect((await collectLog(client, undefined, new Set(['refund-events-2@0']))).refundEvents).toEqual([]);
  });

  it('show dead letters, and records that no group has read', async () => {
    await publish(sampleFacts.log.reservationEvents);
    const producer = client.producer();
    await producer.send({ topic: `${reservationEvents.name}.dlq`, key: null, value: 'foreign' });
    const headers = { 'dlq.partition': '5', 'dlq.offset': '0' };
    await producer.send({ topic: `${reservationEvents.name}.dlq`, key: null, value: 'garbage', headers });
    await producer.send({ topic: reservationEvents.name, key: null, value: 'garbage', partition: 5 });
    await producer.close();
    const facts = await factsWithLog();
    expect(facts.log.reservationEvents).toHaveLength(sampleFacts.log.reservationEvents.length);
    expect(facts.log.deadLetters).toMatchObject([{ value: 'reservation-events-5@0' }]);
    expect(found({ ...facts, lags: await collectLags(client) })).toEqual(['dead-letter', 'lag']);
  });

  it('are the same for each scope if the log is read only once, and have what is written in between', async () => {
    const ofEvent = (eventId: string) =>
      sampleFacts.log.reservationEvents.map((logged) => ({ ...logged, value: { ...logged.value, eventId } }));
    const scopes = ['a', 'b'].map((id) => ({ eventIds: [id], since: 0, references: [] }));
    await publish([...ofEvent('a'), ...ofEvent('b'), ...ofEvent('not-audited')]);
    await client.producer().send({ topic: reservationEvents.name, key: null, value: 'garbage', partition: 5 });
    using records = new ScopeRecords(scopes);
    const sorted = async (scope: Parameters<typeof collectLog>[1]) =>
      (await collectLog(client, scope)).reservationEvents.toSorted(
        (a, b) => a.partition - b.partition || a.offset - b.offset,
      );
    expect(await sorted({ ...scopes[0]!, records })).toEqual(await sorted(scopes[0]));

    const [late] = ofEvent('b');
    const { partition, offset } = await client
      .producer()
      .send({ topic: reservationEvents, key: late!.value.seatId, value: late!.value });
    const expected = await sorted(scopes[1]);
    expect(expected).toHaveLength(ofEvent('b').length + 1);
    const open = client.consumer.bind(client);
    const assigned: unknown[] = [];
    using _ = vi.spyOn(client, 'consumer').mockImplementation((options) => {
      const consumer = open(options);
      const assign = consumer.assign.bind(consumer);
      consumer.assign = (partitions) => (assigned.push(...partitions), assign(partitions));
      return consumer;
    });
    expect(await sorted({ ...scopes[1]!, records })).toEqual(expected);
    expect(assigned).toEqual([{ topic: reservationEvents.name, partition, offset }]);
  });

  it('show the lag of a group', async () => {
    await publish(sampleFacts.log.reservationEvents);
    const ends = Map.groupBy(sampleFacts.log.reservationEvents, ({ partition }) => partition);
    const read = [...ends].map(([partition, events], index) => ({
      topic: reservationEvents.name,
      partition,
      // The group is one record behind on the first partition.
      offset: events.length - (index === 0 ? 1 : 0),
    }));
    await client.admin().commitOffsets('db-writer', read);
    const behind = (await collectLags(client)).filter(
      ({ topic, lag }) => topic === reservationEvents.name && lag !== 0,
    );
    expect(behind).toEqual([
      { group: 'db-writer', topic: reservationEvents.name, partition: read[0]?.partition, lag: 1, nextOffset: 0 },
    ]);
    await client.admin().deleteGroups(['db-writer']);
  });

  it('show no lag for an offset beyond the end of a log that has lost its records', async () => {
    await client.admin().commitOffsets('db-writer', [{ topic: reservationEvents.name, partition: 0, offset: 70 }]);
    expect((await collectLags(client)).filter(({ lag }) => lag !== 0)).toEqual([]);
    await client.admin().deleteGroups(['db-writer']);
  });

  it("leave out a reader's own group, but not workers whose group has another name", async () => {
    await publish(sampleFacts.log.reservationEvents);
    const start = [{ topic: reservationEvents.name, partition: 0, offset: 0 }];
    const groups = async () =>
      new Set((await collectLags(client)).filter(({ topic }) => topic === start[0]?.topic).map(({ group }) => group));
    await client.admin().commitOffsets('other', start);
    expect(await groups()).toEqual(new Set(['other']));
    await client.admin().commitOffsets('db-writer', start);
    expect(await groups()).toEqual(new Set(['db-writer']));
    await client.admin().deleteGroups(['db-writer', 'other']);
  });
});
