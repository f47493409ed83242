/** Brings the tables and the topics up to date, and exits. It can run again at any time. */
import { Logger } from '@nestjs/common';
import { createClient } from '@seatlog/kafka-client';
import { config } from '../sale/config.js';
import { client } from '../sale/kafka.js';
import { topicNames } from '../sale/topics.js';
import { migrate } from './migrate.js';

const { PARTITIONS } = config;

await migrate();

const kafka = createClient(client);
const admin = kafka.admin();
// The topics get the cluster's default number of replicas. The log has the only copy of an unread order, so none expires.
const topics = topicNames.map((name) => ({ name, partitions: PARTITIONS, configs: { 'retention.ms': '-1' } }));
await admin.createTopics(topics, { ifNotExists: true });
for (const { name, partitionCount } of await admin.listTopics()) {
  if (!topicNames.includes(name) || partitionCount === PARTITIONS) continue;
  const canGrow = partitionCount < PARTITIONS;
  if (canGrow) await admin.createPartitions({ [name]: PARTITIONS });
  Logger.warn(
    `${name} had ${partitionCount} partition(s), and ${canGrow ? `gets ${PARTITIONS}` : 'keeps them'}`,
    'SetUp',
  );
}
await kafka.close();
