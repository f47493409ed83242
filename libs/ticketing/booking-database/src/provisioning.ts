/** What must exist before the first sale, besides the schema: the topics and an event. All functions are idempotent. */
import {
  eventStatistics,
  MAX_QUEUE_AGE_MS,
  paymentEvents,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  seatStates,
  simulatedPayments,
  waitingRoom,
} from '@seatlog/booking';
import { createClient, type NewTopic, securityFromEnvironment } from '@seatlog/kafka-client';
import { openDatabase } from './database.ts';
import { type EventToSeed, type SectionToSeed, type SeededEvent, seedEvent } from './statements/seed-event.ts';

/** Partitions of the event topics. Also the maximum number of workers in a group that can share the work. */
export const DEFAULT_PARTITIONS = 6;
const TOPIC_DEADLINE_MS = 30_000;
/** Inserting the seats of a stadium takes much longer than the statements of a sale. */
const SEED_TIMEOUT_MS = 120_000;
/** The sale of an event ends when it starts, so a new demo must have its events in the future. */
const DEMO_YEAR = Math.max(2030, new Date().getUTCFullYear() + 2);

/** A theatre with 1,000 seats. */
export const demoEvent: EventToSeed = {
  eventId: 'spring-gala',
  name: 'Spring Gala',
  startsAt: new Date(`${DEMO_YEAR}-05-18T19:30:00Z`),
  currency: 'EUR',
  sections: [
    {
      name: 'A',
      title: 'Stalls',
      aisles: [-8, 8],
      rows: 9,
      seatsPerRow: 38,
      frontRows: [30, 32, 34, 36, 36],
      price: 9_500,
    },
    { name: 'B', title: 'Rear stalls', aisles: [-8, 8], rows: 6, seatsPerRow: 40, price: 6_500 },
    { name: 'C', title: 'Circle', aisles: [-10, 10], rows: 6, seatsPerRow: 40, price: 4_500 },
    { name: 'D', title: 'Balcony', aisles: [-10, 10], rows: 5, seatsPerRow: 40, price: 2_500 },
  ],
};

/** The events of the demo and of the Docker setup. */
export const demoEvents: readonly EventToSeed[] = [
  demoEvent,
  {
    eventId: 'string-quartets',
    name: 'Haydn and Schubert: String Quartets',
    startsAt: new Date(`${DEMO_YEAR}-06-02T17:00:00Z`),
    currency: 'EUR',
    sections: [
      {
        name: 'A',
        title: 'Parquet',
        aisles: [0],
        rows: 8,
        seatsPerRow: 20,
        frontRows: [14, 16, 16, 18, 18],
        price: 4_800,
      },
      { name: 'B', title: 'Gallery', aisles: [0], rows: 4, seatsPerRow: 22, price: 2_900 },
    ],
  },
  {
    eventId: 'midsummer-open-air',
    name: 'Midsummer Open Air',
    startsAt: new Date(`${DEMO_YEAR}-06-22T18:00:00Z`),
    currency: 'EUR',
    sections: [
      ...tierOf('Front', ['A', 'B', 'C'], 12, 8_900),
      ...tierOf('Middle', ['D', 'E', 'F'], 16, 6_400),
      ...tierOf('Terrace', ['G', 'H', 'I'], 20, 3_900),
    ],
  },
];

function tierOf(title: string, names: readonly string[], rows: number, price: number): readonly SectionToSeed[] {
  const sides = ['left', 'centre', 'right'];
  return names.map((name, index) => ({ name, title: `${title} ${sides[index]}`, rows, seatsPerRow: 30, price }));
}

/** With three replicas, the loss of one neither stops the sale nor loses acknowledged records. */
export function ticketingTopics(replicationFactor: number, partitions = DEFAULT_PARTITIONS): readonly NewTopic[] {
  const configs = { 'min.insync.replicas': String(Math.max(1, replicationFactor - 1)) };
  // Without the maximum lag, nothing would be compacted until a segment is full or a week old.
  const compacted = { ...configs, 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '600000' };
  // A booking API reads the whole topic when it starts.
  const shortLived = { ...configs, 'retention.ms': String(2 * MAX_QUEUE_AGE_MS), 'segment.ms': '3600000' };
  return [
    { name: reservationEvents.name, partitions, replicationFactor, configs },
    { name: refundEvents.name, partitions, replicationFactor, configs },
    { name: paymentEvents.name, partitions, replicationFactor, configs },
    { name: reservationDeadLetters.name, partitions: 1, replicationFactor, configs },
    { name: simulatedPayments.name, partitions: 1, replicationFactor, configs },
    { name: seatStates.name, partitions: 1, replicationFactor, configs: compacted },
    { name: eventStatistics.name, partitions, replicationFactor, configs: compacted },
    { name: waitingRoom.name, partitions: 1, replicationFactor, configs: shortLived },
  ];
}

/** Creates missing topics. Existing topics are not changed. */
export async function createTicketingTopics(
  brokers: string,
  replicationFactor: number,
  partitions = DEFAULT_PARTITIONS,
): Promise<void> {
  await using client = createClient({
    brokers,
    clientId: 'seatlog-topics',
    ...securityFromEnvironment(),
    allowAutoTopicCreation: false,
  });
  const topics = ticketingTopics(replicationFactor, partitions);
  await client.admin().createTopics(topics, { ifNotExists: true, timeoutMs: TOPIC_DEADLINE_MS });
}

/** Creates the event and its seats, unless the event exists. Requires the schema. */
export async function putOnSale(databaseUrl: string, event: EventToSeed): Promise<SeededEvent> {
  const database = openDatabase({
    url: databaseUrl,
    applicationName: 'seatlog-seed',
    statementTimeoutMs: SEED_TIMEOUT_MS,
  });
  try {
    return await seedEvent(database, event);
  } finally {
    await database.destroy();
  }
}
