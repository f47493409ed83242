/** What `seatlog recover` finds in the three stores. Reading changes nothing. */
import { type BookingDatabase, CatalogueRepository, LogLossRepository } from '@seatlog/booking-database';
import { type KafkaClient, KafkaClientError } from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/runtime';
import type { SeatLock } from '@seatlog/seat-lock';
import type { ConsumerIdentity } from '../positions/consumers.ts';
import { type Gap, hasLostRecords } from '../positions/gaps.ts';
import { type LogLoss, PositionRepository } from '../positions/position-repository.ts';
import { compareWithLog } from '../positions/record-ids.ts';
import { gapsOf } from '../positions/recovery-machine.ts';
import { RestoreWatch } from '../positions/restore-watch.ts';

export interface Stores {
  readonly database: BookingDatabase;
  readonly client: KafkaClient;
  readonly seatLock: SeatLock;
  readonly consumers: readonly ConsumerIdentity[];
}

export interface Findings {
  /** The consumers that must still replay. Empty if the database is current. */
  readonly pending: readonly string[];
  /** The consumers of whose records the database lacks some. */
  readonly behind: readonly (ConsumerIdentity & { readonly gaps: readonly Gap[] })[];
  /** Topics that have lost records, where the services have not repaired that yet. */
  readonly lostTopics: readonly string[];
  readonly repaired: readonly LogLoss[];
  /** Events whose sold seats Redis does not have. */
  readonly unloadedEvents: readonly string[];
}

export async function readFindings({ database, client, seatLock, consumers }: Stores): Promise<Findings> {
  const positions = new PositionRepository(database);
  const standings = await Promise.all(
    consumers.map(async (consumer) => {
      const explain = (error: unknown): never => explainMissingTopic(error, consumer.topic);
      const { positions: stored, log } = await compareWithLog(positions, client, consumer).catch(explain);
      return { ...consumer, isLost: hasLostRecords(stored, log), log };
    }),
  );
  const logs = new Map(standings.map(({ name, log }) => [name, log]));
  const { standing, stored, evidence } = await new RestoreWatch(positions, client, []).inspect(logs);
  const gaps = gapsOf(stored, evidence);
  const losses = await positions.readLosses();
  const lost = [...standings.filter(({ isLost }) => isLost), ...losses.filter(({ repairedAt }) => repairedAt === null)];
  const catalogue = new CatalogueRepository(database);
  const unloadedEvents: string[] = [];
  for (const { event, hall } of await catalogue.readPackedHalls(await catalogue.readEvents())) {
    if (!(await seatLock.isLoaded(event.eventId, hall.seatIds()))) unloadedEvents.push(event.eventId);
  }
  return {
    pending: standing === 'restored' ? consumers.map(({ name }) => name) : stored.pending,
    behind: consumers
      .map((each) => ({ ...each, gaps: gaps.get(each.name) ?? [] }))
      .filter((each) => each.gaps.length > 0),
    lostTopics: [...new Set(lost.map(({ topic }) => topic))],
    repaired: losses.filter(({ repairedAt }) => repairedAt !== null),
    unloadedEvents,
  };
}

/** Includes orders that wait in the log. */
export async function countUnrecordedOrders({ database, seatLock }: Stores): Promise<number> {
  const logLoss = new LogLossRepository(database);
  const orderIds = new Set<string>();
  for await (const accepted of seatLock.acceptedOrders()) {
    for (const { orderId } of await logLoss.findUnrecordedOrders(accepted)) orderIds.add(orderId);
  }
  return orderIds.size;
}

export type UnknownSale = Awaited<ReturnType<SeatLock['findUnknownSales']>>[number];

/** Seats of current events that Redis has as sold, and whose reservation the database lacks. */
export async function findUnknownSales({ database, seatLock }: Stores): Promise<UnknownSale[]> {
  const catalogue = new CatalogueRepository(database);
  const sales: UnknownSale[][] = [];
  for (const { hall } of await catalogue.readPackedHalls(await catalogue.readEvents())) {
    sales.push(await seatLock.findUnknownSales(hall.seatIds(), catalogue));
  }
  return sales.flat();
}

function explainMissingTopic(error: unknown, topic: string): never {
  if (!(error instanceof KafkaClientError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
  throw new CommandError(
    `The brokers do not have the topic ${topic}. Run provisioning or start the demo, which creates it.`,
  );
}
