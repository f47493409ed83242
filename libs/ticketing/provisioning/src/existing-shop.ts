/**
 * Keeps a new database away from the topics of an existing shop. Its workers would join that shop's consumer groups,
 * and reject the orders of events that they do not know. Topics that an operator has only created are no shop yet.
 */
import { openDatabase } from '@seatlog/booking-database';
import { shopServices } from '@seatlog/contracts';
import { type Admin, createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/runtime';
import { hasShopTables } from './lost-database.ts';

/** The consumers that write into the database. They join no group before the database has its tables. */
const DATABASE_READERS = shopServices.flatMap(({ reads = [] }) => reads.filter(({ position }) => position));

class ExistingShopError extends CommandError {
  /** Ends a process with the exit code for an invalid configuration. */
  readonly code = 'INVALID_CONFIGURATION';
}

/**
 * Call it before the first migration. It waits for the brokers only if the database has no tables. `remedy` says how to
 * restore or rebuild a lost database.
 */
export async function refuseExistingShop(
  databaseUrl: string,
  waitForBrokers: () => Promise<string>,
  remedy: string,
): Promise<void> {
  await using database = openDatabase({ url: databaseUrl, applicationName: 'seatlog-provision', poolSize: 1 });
  if (await hasShopTables(database)) return;
  const address = await waitForBrokers();
  await using client = createClient({ brokers: address, ...securityFromEnvironment(), allowAutoTopicCreation: false });
  const evidence = (await findRecords(client.admin())) ?? (await findMembers(client.admin()));
  if (evidence === undefined) return;
  throw new ExistingShopError(
    `The database is new, but the cluster ${address} belongs to an existing shop: ${evidence}. Check DATABASE_URL and BROKERS. If that shop has lost its database, ${remedy}.`,
  );
}

async function findRecords(admin: Admin): Promise<string | undefined> {
  const partitions = (await admin.listTopics())
    .filter(({ name }) => DATABASE_READERS.some(({ topic }) => topic === name))
    .flatMap(({ name, partitionCount }) =>
      Array.from({ length: partitionCount }, (_, partition) => ({ topic: name, partition })),
    );
  const ends = partitions.length === 0 ? [] : await admin.listOffsets(partitions, 'latest');
  const used = ends.find(({ offset }) => (offset ?? 0) > 0);
  return used && `its topic ${used.topic} has records`;
}

/** A running shop may not have sold anything yet. */
async function findMembers(admin: Admin): Promise<string | undefined> {
  const active = (await admin.listGroups()).find(
    ({ groupId, state }) =>
      state !== 'Empty' && state !== 'Dead' && DATABASE_READERS.some(({ group }) => group === groupId),
  );
  return active && `its consumer group ${active.groupId} has members`;
}
