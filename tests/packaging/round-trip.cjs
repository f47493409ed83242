// Runs in a project that has only the tarballs. CommonJS shows that `require` works too.
const { createClient, securityFromEnvironment } = require('@seatlog/kafka-client');

async function main(topic) {
  const client = createClient({ brokers: process.env.BROKERS, ...securityFromEnvironment() });
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);
  for (const compression of ['gzip', 'snappy', 'lz4', 'zstd', 'none']) {
    await client.producer({ compression }).send({ topic, value: compression });
  }
  const values = [];
  const consumer = client.consumer({ groupId: topic, topics: [topic], autoOffsetReset: 'earliest' });
  for await (const batch of consumer.batches()) {
    values.push(...batch.records.map(({ value }) => Buffer.from(value).toString()));
    await batch.commit();
    if (values.includes('none')) break;
  }
  await client.close();
  process.stdout.write(values.join());
}

void main(process.argv[2]);
