import { refundEvents, reservationDeadLetters, simulatedPayments, waitingRoom } from '@seatlog/booking';
import { openDatabase } from '@seatlog/booking-database';
import { compareWithLog, hasLostRecords, PositionRepository, workersOf } from '@seatlog/recovery';
import type { ServiceEndpoints } from '@seatlog/ticketing-stack';
import { createClient, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import type { AuditFacts, DatabaseFacts } from '../facts.ts';
import type { JournalEntry } from '../journal.ts';
import { collectLostAddresses } from './address-facts.ts';
import { collectDatabase } from './database-facts.ts';
import { collectLags } from './lag-facts.ts';
import { collectAccepted, collectLocks } from './lock-facts.ts';
import { collectLog } from './log-facts.ts';
import { collectProvider, type ProviderOptions } from './provider-facts.ts';
import type { Scope } from './scopes.ts';

/** The brokers lose these together with the orders. */
const OTHER_TOPICS = [refundEvents, reservationDeadLetters, simulatedPayments, waitingRoom].map(({ name }) => name);

export type AuditedShop = ServiceEndpoints & ProviderOptions;

/** Without a scope, it reads all events into memory. */
export async function collectFacts(
  endpoints: AuditedShop,
  journal: readonly JournalEntry[] | null,
  scope?: Scope,
): Promise<AuditFacts> {
  await using client = connect(endpoints.brokers);
  // Before the log is read, so that it has every one of these orders that is not lost.
  const accepted = journal === null ? await collectAccepted(endpoints.redisUrl, scope?.eventIds) : [];
  // Before the database, so that it has the effect of every record that counts as read.
  const lags = await collectLags(client);
  const hasDiverged = await hasLogDiverged(endpoints.databaseUrl, client);
  const database = await collectDatabase(endpoints.databaseUrl, scope?.eventIds);
  const logScope = scope && { ...scope, references: referencesOf(database) };
  const [log, locks] = await Promise.all([
    collectLog(client, logScope, new Set(database.resolved)),
    collectLocks(endpoints.redisUrl, database.seatIds),
  ]);
  const isLost = (database.logLosses ?? []).length > 0;
  const truncatedTopics = isLost ? new Set(OTHER_TOPICS) : log.truncatedTopics;
  const provider = await collectProvider(client, { database, log }, endpoints, scope);
  const lostAddresses = await collectLostAddresses(endpoints, { database, log });
  return {
    journal,
    accepted,
    database,
    log: { ...log, truncatedTopics },
    locks,
    lags,
    provider,
    hasDiverged,
    lostAddresses,
  };
}

export function connect(brokers: string): KafkaClient {
  return createClient({
    brokers,
    clientId: 'seatlog-audit',
    ...securityFromEnvironment(),
    allowAutoTopicCreation: false,
  });
}

async function hasLogDiverged(url: string, client: KafkaClient): Promise<boolean> {
  await using database = openDatabase({ url, applicationName: 'seatlog-audit' });
  // The offsets of the group do not matter here, so neither does its name.
  const { positions, log } = await compareWithLog(new PositionRepository(database), client, workersOf('db-writer'));
  return hasLostRecords(positions, log);
}

function referencesOf({ orders, payments = [] }: DatabaseFacts): readonly string[] {
  return [
    ...orders.flatMap(({ paymentReference }) => paymentReference ?? []),
    ...payments.map(({ reference }) => reference),
  ];
}
