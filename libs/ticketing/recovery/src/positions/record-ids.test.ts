import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { expect, it } from 'vitest';
import { findLostRecords, recordIdOf, recordIdReader } from './record-ids.ts';

const at = (recordId: string | null, partition = 0, topicId = 'id') => ({ partition, topicId, offset: 9, recordId });

it('T17: names a record by its offset, its time and its value', () => {
  expect(recordIdOf({ offset: 4, timestamp: 70, valueBytes: Buffer.from('123456789') })).toBe('4/70/3421780262');
  expect(recordIdOf({ offset: 0, timestamp: 1, valueBytes: null })).toBe('0/1/0');
});

it.each([
  ['the same record', at('4/70/1'), '4/70/1', false],
  ['another record', at('4/70/1'), '4/70/2', true],
  ['another record at the start of the log', at('2/70/1'), '2/71/1', true],
  ['a log that ends before the record', at('6/70/1'), '6/70/1', true],
  ['a record that retention has deleted', at('1/70/1'), '2/71/1', false],
  ['a record that cannot be read', at('4/70/1'), null, false],
  ['a position of release 0.4.0', at(null), '4/70/1', false],
  ['a position in another topic', at('4/70/1', 0, 'former'), '4/70/2', false],
  ['a position in another partition', at('4/70/1', 1), '4/70/2', false],
])('T17: knows whether the record of a position is lost: %s', async (_, position, found, isLost) => {
  const log = { topicId: 'id', partitions: [{ partition: 0, start: 2, end: 6, committed: 6 }] };
  expect(await findLostRecords([position], log, async () => found)).toEqual(isLost ? [position.recordId] : []);
});

it('T17: reads a record from the middle of a compressed batch, unless the ACLs forbid that', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: 'sales' }] });
  await using client = createClient(cluster.clientOptions);
  const producer = client.producer({ compression: 'gzip' });
  await Promise.all(['a', 'b', 'c'].map((value) => producer.send({ topic: 'sales', value, timestamp: 70 })));
  const admin = client.admin();
  const read = recordIdReader(admin, 'sales');
  expect(await read(0, 1)).toBe(recordIdOf({ offset: 1, timestamp: 70, valueBytes: Buffer.from('b') }));
  await expect(read(0, 9)).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' });
  cluster.onRequest('fetch', { fail: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await read(0, 1)).toBeNull();
});
