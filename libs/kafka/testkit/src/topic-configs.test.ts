import { createClient } from '@seatlog/kafka-client';
import { expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

const value = 'seats are here. '.repeat(200);

it.each(['uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'])(
  'K14: compression.type=%s decides the size that counts',
  async (codec) => {
    const configs = { 'compression.type': codec, 'max.message.bytes': '2000' };
    await using cluster = await createTestCluster({ topics: [{ name: 't', configs }] });
    await using client = createClient(cluster.clientOptions);
    await client.producer().send({ topic: 't', value: 'plain' });
    const sent = client.producer({ compression: 'gzip' }).send({ topic: 't', value });
    if (codec === 'uncompressed') await expect(sent).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
    else await sent;
    expect(cluster.records('t').map((record) => record.value)).toEqual(
      codec === 'uncompressed' ? ['plain'] : ['plain', value],
    );
  },
);

it('applies changed defaults of the brokers to existing topics, also after a restart', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: 't' }] });
  await using client = createClient(cluster.clientOptions);
  const send = () => client.producer().send({ topic: 't', value });
  await send();
  await client.admin().alterConfigs([{ resource: { type: 'broker', name: '' }, set: { 'message.max.bytes': '1000' } }]);
  await expect(send()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
  await cluster.restart();
  await expect(send()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
});
