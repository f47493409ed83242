import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import type { PartitionSummary } from '@seatlog/view-contracts';
import { expect, it } from 'vitest';
import { readRecordPage } from './record-page.ts';

it('L15: pages through every record once, finds keys, values and headers in all partitions, and indents JSON', async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: 'seats', partitions: 2 }] });
  await using client = createClient({ brokers: cluster.bootstrapServers });
  const producer = client.producer();
  const value = '{"id":12345678901234567890}';
  const send = (n: number) =>
    producer.send({
      topic: 'seats',
      partition: n % 2,
      key: `seat-${n % 3}`,
      value,
      headers: { trace: `t${n}.` },
      timestamp: 1000 + ((n * 7) % 90),
    });
  await Promise.all(Array.from({ length: 90 }, (_, n) => send(n)));
  const partitions = [0, 1].map(
    (partition) => ({ topic: 'seats', partition, logStartOffset: 0, highWatermark: 45 }) as PartitionSummary,
  );
  const readAll = async (
    key: string,
    before?: string,
  ): Promise<{ partition: number; offset: number; value: string }[]> => {
    const { records, older } = await readRecordPage(client.admin(), partitions, { key, before });
    expect(records.length).toBeLessThanOrEqual(20);
    return [...records, ...(older === null ? [] : await readAll(key, older))];
  };
  const all = await readAll('');
  expect(all).toHaveLength(90);
  expect(new Set(all.map(({ partition, offset }) => `${partition} ${offset}`)).size).toBe(90);
  expect(all[0]?.value).toBe('{\n  "id": 12345678901234567890\n}');
  expect(await readAll('seat-1')).toHaveLength(30);
  expect(await readAll('stage')).toEqual([]);
  const find = async (search: string) =>
    (await readRecordPage(client.admin(), partitions, { key: '', search })).records;
  expect(await find('"ID": 1234')).toHaveLength(20);
  expect(await find('trace: t17.')).toMatchObject([{ key: 'seat-2', headers: [{ key: 'trace', value: 't17.' }] }]);
  expect(await find('"id": 2')).toEqual([]);
  expect((await readRecordPage(client.admin(), partitions, { key: '', search: 'id' })).searched).toBe(40);
});
