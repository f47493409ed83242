import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, type Harness, numbered } from '../../testing/harness.ts';
import type { Consumer } from '../types.ts';

const LEADER = 1;
const NEARBY = 2;

/** A topic of 50 records, led by one broker and followed by another in rack `b`. */
async function setUp(): Promise<{ harness: Harness; replica: { readonly node: number; end: number } }> {
  const harness = createHarness({ brokerCount: 2 });
  const replica = { node: NEARBY, end: 50 };
  harness.cluster.partition('t', 0).replicaInRack.set('b', replica);
  await harness.write(numbered(0, 50));
  return { harness, replica };
}

function reading({ client }: Harness, rackId?: string): { readonly offsets: number[]; stop(): Promise<void> } {
  const consumer: Consumer = client.consumer({
    autoOffsetReset: 'none',
    ...(rackId === undefined ? {} : { rackId }),
  });
  consumer.assign([{ topic: 't', partition: 0, offset: 0 }]);
  const abort = new AbortController();
  const offsets: number[] = [];
  const loop = (async () => {
    for await (const { records } of consumer.batches({ signal: abort.signal }))
      offsets.push(...records.map(({ offset }) => offset));
  })();
  return {
    offsets,
    stop: () => {
      abort.abort();
      return loop;
    },
  };
}

const fetchesOf = ({ cluster }: Harness, brokerId: number): number =>
  cluster.requests.filter((request) => request.api.key === apis.fetch.key && request.brokerId === brokerId).length;

const upTo = (end: number): number[] => Array.from({ length: end }, (_, offset) => offset);

describe('consumer with a rackId (KIP-392)', () => {
  it('reads from the replica in its rack, up to the end of that log', async () => {
    const { harness, replica } = await setUp();
    const { offsets, stop } = reading(harness, 'b');
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    await harness.write(numbered(0, 10));
    await harness.mockTime.advance(5000);
    expect(offsets).toEqual(upTo(50));
    replica.end = 60;
    await harness.mockTime.untilTrue(() => offsets.length === 60);
    expect(offsets).toEqual(upTo(60));
    // The leader redirected the consumer on its first fetch.
    expect(fetchesOf(harness, LEADER)).toBe(1);
    await harness.mockTime.until(stop());
  });

  it('returns to the leader when the metadata expires', async () => {
    const { harness, replica } = await setUp();
    const { offsets, stop } = reading(harness, 'b');
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    expect(fetchesOf(harness, LEADER)).toBe(1);
    await harness.mockTime.advance(310_000);
    expect(fetchesOf(harness, LEADER)).toBe(2);
    replica.end = 55;
    await harness.write(numbered(0, 5));
    await harness.mockTime.untilTrue(() => offsets.length === 55);
    expect(offsets).toEqual(upTo(55));
    await harness.mockTime.until(stop());
  });

  it('returns to the leader when the replica goes away', async () => {
    const { harness } = await setUp();
    const { offsets, stop } = reading(harness, 'b');
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    harness.cluster.partition('t', 0).replicaInRack.clear();
    harness.cluster.stop(NEARBY);
    await harness.write(numbered(0, 10));
    await harness.mockTime.untilTrue(() => offsets.length === 60);
    expect(offsets).toEqual(upTo(60));
    await harness.mockTime.until(stop());
  });

  it('keeps its position if the replica is behind it', async () => {
    const { harness, replica } = await setUp();
    const { offsets, stop } = reading(harness, 'b');
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    replica.end = 20;
    await harness.write(numbered(0, 10));
    await harness.mockTime.untilTrue(() => offsets.length === 60);
    expect(offsets).toEqual(upTo(60));
    await harness.mockTime.until(stop());
  });

  it('backs off after each error of the replica, to which the leader redirects it again', async () => {
    const { harness } = await setUp();
    const { topicId } = harness.cluster.topics.get('t')!;
    const partitions = [
      { partitionIndex: 0, errorCode: ErrorCode.KAFKA_STORAGE_ERROR, highWatermark: -1, records: null },
    ];
    const response = { responses: [{ topicId, partitions }] };
    harness.cluster.onRequest = ({ api, brokerId }) =>
      api === apis.fetch && brokerId === NEARBY ? { response } : 'handle';
    const { stop } = reading(harness, 'b');
    await harness.mockTime.advance(1000);
    expect(fetchesOf(harness, NEARBY)).toSatisfy((count: number) => count > 5 && count < 15);
    await harness.mockTime.until(stop());
  });

  it('backs off if the leader redirects it to an unknown broker', async () => {
    const { harness, replica } = await setUp();
    const stranger = { node: 9, end: 50 };
    harness.cluster.partition('t', 0).replicaInRack.set('b', stranger);
    const { offsets, stop } = reading(harness, 'b');
    await harness.mockTime.advance(10_000);
    expect(offsets).toEqual([]);
    expect(fetchesOf(harness, LEADER)).toBeLessThan(200);
    harness.cluster.partition('t', 0).replicaInRack.set('b', replica);
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    await harness.mockTime.until(stop());
  });

  it('reads from the leader without a rackId', async () => {
    const { harness } = await setUp();
    const { offsets, stop } = reading(harness);
    await harness.mockTime.untilTrue(() => offsets.length === 50);
    expect(fetchesOf(harness, NEARBY)).toBe(0);
    await harness.mockTime.until(stop());
  });
});
