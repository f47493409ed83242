import { bytes, defineTopic, nullable, string } from '@seatlog/kafka-client/topics';
import { z } from 'zod';
import { ORDER_VERSION } from '../limits.ts';
import { versionedJson } from './format-version.ts';
import { STATISTICS_VERSION, statisticsRecordSchema } from './minute-totals.ts';
import { paymentEntrySchema } from './payment-entry.ts';
import { paymentEventSchema } from './payment-events.ts';
import { queueRecordSchema } from './queue-record.ts';
import { refundRequestedSchema, reservationEventSchema } from './reservation-events.ts';
import { seatStateSchema } from './seat-state.ts';
import { SHOP_CHANGE_VERSION, shopChangeSchema } from './shop-changes.ts';

/** The schema and the version of each topic's records, from which the AsyncAPI document is generated. */
export const recordFormats = new Map<string, { schema: z.ZodType; field: string; latest: number }>();

const OF_ORDER = z.object({ type: z.string(), orderId: z.uuid(), eventId: z.string(), occurredAt: z.int() });

/** The fields that the records of a topic keep in all future versions. Without one of them, a record is foreign. */
const LASTING_FIELDS = {
  'event-statistics': z.object({ eventId: z.string(), minute: z.int(), currency: z.string() }),
  'payment-events': OF_ORDER,
  'refund-events': OF_ORDER,
  'reservation-events': OF_ORDER,
  'seat-states': z.object({ status: z.string(), epoch: z.int(), version: z.int() }),
  'shop-changes': z.object({ type: z.string() }),
  'simulated-payments': z.object({ type: z.string(), attemptId: z.string() }),
  'waiting-room': z.object({ type: z.string(), eventId: z.string(), queueId: z.int(), at: z.int() }),
};

type JsonTopicName = keyof typeof LASTING_FIELDS;

function jsonTopic<const Name extends JsonTopicName, Schema extends z.ZodType>(
  name: Name,
  schema: Schema,
  field = 'version',
  latest = 1,
) {
  recordFormats.set(name, { schema, field, latest });
  return defineTopic({
    name,
    key: string,
    value: versionedJson(schema, field, latest, (value) => belongsIn(name, value)),
  });
}

/**
 * Whether a value of an unknown version can be a record of this topic. It must have the topic's lasting fields,
 * and must not be a record of another topic, whose versions are counted separately.
 */
function belongsIn(topic: JsonTopicName, value: object): boolean {
  const isOfAnother = [...recordFormats].some(
    ([name, { schema }]) => name !== topic && schema.safeParse(value).success,
  );
  return !isOfAnother && LASTING_FIELDS[topic].safeParse(value).success;
}

export const reservationEvents = jsonTopic('reservation-events', reservationEventSchema, 'version', ORDER_VERSION);

/** One record for each seat that has ended. Despite the name of the topic, its records move no money. */
export const refundEvents = jsonTopic('refund-events', refundRequestedSchema);

/** Confirmed orders, ended seats, and what the provider has returned, by order id. */
export const paymentEvents = jsonTopic('payment-events', paymentEventSchema);

/** Changes of events by event id, admissions by reservation id, and actions of operators by order id. */
export const shopChanges = jsonTopic('shop-changes', shopChangeSchema, 'version', SHOP_CHANGE_VERSION);

/** Ledger of the simulated payment provider, by attempt. The audit compares it with the orders. */
export const simulatedPayments = jsonTopic('simulated-payments', paymentEntrySchema);

/** Records that can never be processed, byte for byte, with the cause in their headers. */
export const reservationDeadLetters = defineTopic({
  name: 'reservation-events.dlq',
  key: nullable(bytes),
  value: nullable(bytes),
});

/** Compacted and transactional, by seat id. The version of the format is `format`, because `version` counts changes. */
export const seatStates = defineTopic({
  name: 'seat-states',
  key: string,
  value: nullable(jsonTopic('seat-states', seatStateSchema, 'format').value),
});

/** Compacted and transactional, by event, minute and partition of `reservation-events`. */
export const eventStatistics = jsonTopic('event-statistics', statisticsRecordSchema, 'version', STATISTICS_VERSION);

/** The queues of all events, by event id. It has one partition, which every booking API reads. */
export const waitingRoom = jsonTopic('waiting-room', queueRecordSchema);

/** Returns null for a record that the consumers of the topic cannot decode either, and have stored as a dead letter. */
export function decodeOrNull<Value>(
  topic: { readonly value: { decode(bytes: Uint8Array | null): Value } },
  value: Uint8Array | null,
): Value | null {
  try {
    return topic.value.decode(value);
  } catch {
    return null;
  }
}
