/** Generates the AsyncAPI document from the schemas of the records and from the table of the services. */
import { recordFormats } from '@seatlog/booking';
import { shopServices } from '@seatlog/contracts';
import { ticketingTopics } from '@seatlog/provisioning';
import { stringify } from 'yaml';
import { z } from 'zod';
import { readText } from '../../repository/compose-file.ts';
import { UPDATE_REFERENCE } from './reference.ts';

type Schema = z.core.JSONSchema.JSONSchema;

/** Each topic's key and purpose. */
const TOPICS: Readonly<Record<string, readonly [key: string, description: string]>> = {
  'reservation-events': [
    'The seat id, unless PARTITION_KEY is set',
    'What buyers have asked for, before the database decides. For confirmed orders, read payment-events.',
  ],
  'refund-events': [
    'As in reservation-events',
    'One record for each seat that has ended, and for each seat of a duplicate payment. It moves no money.',
  ],
  'payment-events': [
    'The order id',
    'What the database has decided about each order, and what the provider has returned. Records can repeat.',
  ],
  'reservation-events.dlq': [
    'That of the original record',
    'Records that cannot be processed, byte for byte, with the cause in the headers dlq.*.',
  ],
  'simulated-payments': ['The attempt id', 'Ledger of the payment simulator that runs inside the services.'],
  'seat-states': [
    'The seat id',
    'What the database has decided about each seat. A tombstone deletes it. Read with read_committed.',
  ],
  'event-statistics': [
    'See ARCHITECTURE.md#derived-topics',
    'Orders and revenue per minute, before the database decides. Read with read_committed.',
  ],
  'shop-changes': [
    'The id of the event, the reservation or the order, or the position of a dead letter',
    'What organisers, operators and doors have changed. A restored database gets it back from here. Records can repeat.',
  ],
  'waiting-room': ['The event id', 'Proposed changes of the queues. They may be repeated, late or in conflict.'],
};

/** Returns one message for each variant of the topic's schema, by its name. */
function messagesOf(topic: string, key: string): Record<string, object> {
  const bindings = { kafka: { key: { type: 'string', description: key } } };
  const format = recordFormats.get(topic);
  if (format === undefined) return { Record: { contentType: 'application/octet-stream', bindings } };
  const schema = z.toJSONSchema(format.schema, { target: 'draft-7', io: 'input' });
  const version = { type: 'integer', minimum: 1, maximum: format.latest, description: 'Version of the format' };
  return Object.fromEntries(
    (schema.oneOf ?? [schema]).map(({ title, description, ...payload }) => {
      const name = ((payload.properties?.['type'] ?? payload.properties?.['status']) as Schema | undefined)?.const;
      const properties = { ...payload.properties, [format.field]: version };
      return [
        String(name ?? 'Record'),
        { title, description, bindings, payload: { ...payload, $schema: undefined, properties } },
      ];
    }),
  );
}

function channelOf({ name, partitions, configs }: ReturnType<typeof ticketingTopics>[number]): [string, object] {
  const [key, description] = TOPICS[name] ?? [];
  if (key === undefined) throw new Error(`Describe the topic ${name} in ${import.meta.filename}`);
  const topicConfiguration = { 'cleanup.policy': [configs?.['cleanup.policy'] ?? 'delete'] };
  const bindings = { kafka: { partitions, topicConfiguration } };
  return [name, { address: name, description, bindings, messages: messagesOf(name, key) }];
}

function operationOf(service: string, action: string, topic: string, group?: string): [string, object] {
  const bindings = group === undefined ? undefined : { kafka: { groupId: { type: 'string', default: group } } };
  const id = [service, action, topic, ...(group === undefined ? [] : ['as', group])].join('_');
  return [id, { action, channel: { $ref: `#/channels/${topic}` }, tags: [{ name: service }], bindings }];
}

export function asyncApiDocument(): string {
  const { version } = JSON.parse(readText('package.json')) as { version: string };
  const description = 'Amounts are in minor units, and times in milliseconds since the epoch. Ignore unknown fields.';
  const operations = shopServices.flatMap(({ name, reads = [], writes = [] }) => [
    ...reads.map(({ topic, group }) => operationOf(name, 'receive', topic, group)),
    ...writes.map((topic) => operationOf(name, 'send', topic)),
  ]);
  const document = {
    asyncapi: '3.0.0',
    info: { title: 'Topics of Seatlog', version, description },
    defaultContentType: 'application/json',
    servers: { demo: { host: 'localhost:9092', protocol: 'kafka' } },
    channels: Object.fromEntries(ticketingTopics(1).map(channelOf)),
    operations: Object.fromEntries(operations),
  };
  const text = stringify(document, { aliasDuplicateObjects: false, lineWidth: 0 });
  return `# Generated from the code. Update with ${UPDATE_REFERENCE}\n${text}`;
}
