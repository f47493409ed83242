/** Reads the records that the services would replay after a restore. It changes nothing, and joins no group. */
import { refundEvents, reservationEvents, shopChanges } from '@seatlog/booking';
import {
  type AnyTopic,
  type ConsumedRecord,
  createClient,
  type KafkaClient,
  KafkaClientError,
  securityFromEnvironment,
} from '@seatlog/kafka-client';
import { type ConsumerIdentity, databaseConsumers, workersOf } from '../positions/consumers.ts';
import { correctedPositions, countDeleted, gapsToEnd, hasLostRecords } from '../positions/gaps.ts';
import { readGaps } from '../positions/read-gaps.ts';
import { compareWithLog } from '../positions/record-ids.ts';
import type { ShopContents } from './shop-contents.ts';

export interface TopicPreview<Value> {
  /** Null if the topic does not exist. */
  readonly topicId: string | null;
  /** The topic lacks records that the backup has applied, because it is another one or an older copy. */
  readonly hasDiverged: boolean;
  /** How many records since the backup retention has deleted. */
  readonly deleted: number;
  /** What the replay would bring back, by reservation. */
  readonly found: ReadonlyMap<string, Value>;
}

export interface ReplayPreview {
  readonly orders: TopicPreview<{ readonly orderId: string; readonly seatId: string }>;
  /** Why a reservation has ended. */
  readonly endings: TopicPreview<string>;
  /** The gate. */
  readonly admissions: TopicPreview<string>;
  /** Why the log could not be read. The topics then count as missing. */
  readonly failure?: string;
}

export interface ShopBrokers {
  readonly brokers?: string;
  /** Returns why they cannot be used, or null. A client would retry until its request times out. */
  checkBrokers(brokers: string): Promise<string | null>;
}

interface Reading {
  readonly client: KafkaClient;
  readonly backup: ShopContents;
  readonly consumers: readonly ConsumerIdentity[];
  readonly signal: AbortSignal;
}

const NO_TOPIC: TopicPreview<never> = { topicId: null, hasDiverged: true, deleted: 0, found: new Map<string, never>() };
const NO_LOG: ReplayPreview = { orders: NO_TOPIC, endings: NO_TOPIC, admissions: NO_TOPIC };

export async function previewReplay(
  { brokers, checkBrokers }: ShopBrokers,
  workerGroup: string,
  backup: ShopContents,
  signal: AbortSignal,
): Promise<ReplayPreview> {
  if (brokers === undefined) return { ...NO_LOG, failure: 'BROKERS is not set' };
  const failure = await checkBrokers(brokers);
  if (failure !== null) return { ...NO_LOG, failure };
  try {
    const options = { brokers, clientId: 'seatlog-restore', allowAutoTopicCreation: false };
    await using client = createClient({ ...options, ...securityFromEnvironment() });
    const reading = { client, backup, consumers: [workersOf(workerGroup), ...databaseConsumers], signal };
    return {
      orders: await previewTopic(reading, reservationEvents, ({ value: { type, reservationId, orderId, seatId } }) =>
        type === 'ReservationCreated' ? [reservationId, { orderId, seatId }] : null,
      ),
      endings: await previewTopic(reading, refundEvents, ({ value: { reservationId, reason } }) =>
        reason === 'DUPLICATE_PAYMENT' ? null : [reservationId, reason],
      ),
      admissions: await previewTopic(reading, shopChanges, ({ value }) =>
        value.type === 'TicketAdmitted' ? [value.reservationId, value.gate] : null,
      ),
    };
  } catch (error) {
    if (error instanceof KafkaClientError && !signal.aborted) return { ...NO_LOG, failure: error.message };
    throw error;
  }
}

async function previewTopic<T extends AnyTopic, Value>(
  { client, backup, consumers, signal }: Reading,
  topic: T,
  entryOf: (record: ConsumedRecord<T>) => readonly [reservationId: string, Value] | null,
): Promise<TopicPreview<Value>> {
  const consumer = consumers.find((each) => each.topic === topic.name);
  if (consumer === undefined) throw new Error(`no consumer stores a position in ${topic.name}`);
  const positions = backup.positions.filter((each) => each.consumer === consumer.name);
  const compared = await compareWithLog({ read: () => Promise.resolve(positions) }, client, consumer).catch(
    (error: Error) =>
      error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : Promise.reject(error),
  );
  if (compared === null) return NO_TOPIC;
  const { log } = compared;
  // The first position of a partition counts, so a corrected one replaces that of the backup.
  const gaps = gapsToEnd([...correctedPositions(positions, log), ...positions], log);
  const found = new Map<string, Value>();
  for await (const record of readGaps(client, topic, gaps, signal)) {
    try {
      const entry = entryOf(record);
      if (entry !== null) found.set(...entry);
    } catch {
      // A record that cannot be decoded has no effect in a replay either.
    }
  }
  return { topicId: log.topicId, hasDiverged: hasLostRecords(positions, log), deleted: countDeleted(gaps), found };
}
