/** `seatlog recover` (T15, T17). The services do most of the work, and the command can be interrupted and repeated. */
import { reservationEvents } from '@seatlog/booking';
import { CatalogueRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import {
  countDeleted,
  countRecords,
  databaseConsumers,
  GroupOffsets,
  PositionRepository,
  servicesOf,
  skipMissingRecords,
  workersOf,
} from '@seatlog/recovery';
import { systemSleep } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Context } from '../context.ts';
import {
  countUnrecordedOrders,
  type Findings,
  findUnknownSales,
  readFindings,
  type Stores,
  type UnknownSale,
} from './recovery-findings.ts';
import { auditEndpoints, findEndpoints } from '../audit/run-audit.ts';
import { withDatabase } from '../shop-database.ts';
import { describeStall } from '../doctor/work-checks.ts';

interface RecoverOptions {
  readonly dryRun?: true;
  readonly acceptLoss?: true;
  readonly workerGroup: string;
  readonly data?: string;
}

const POLL_MS = 1000;
const STALLED_AFTER_MS = 15_000;
const REDIS_OPTIONS = { clientName: 'seatlog-recover', lockTtlMs: 1, commandTimeoutMs: 30_000 } as const;
const MAX_LISTED_SEATS = 20;

/** All three, because the services may have repaired a store before the command looks at it. */
const CANNOT_COME_BACK = `What cannot come back
  If PostgreSQL was restored, from the time since its backup:
    - names and e-mail addresses of the buyers, except for those of the last hour
    - notes of operators on payments
    - whatever had not left the outbox: such orders are decided again, and admissions, erasures, changes of events
      and actions of operators must be repeated, also "Mark as repaid"
  If the brokers have lost their data:
    - cancellations and returns that were only in the log, which their buyers must repeat
    - places in the waiting room
  If Redis has lost its data:
    - baskets, and payments that waited for the bank or for 3-D Secure
    - names and e-mail addresses of the latest orders, which get no mail`;

const REMEDY = `Restore a newer backup. If there is none, find the orders at the payment provider, block the seats of those
that you want to honour in the event file, and run \`seatlog recover --accept-loss\`.`;

type Say = (...lines: readonly string[]) => Promise<void>;

export async function runRecover(context: Context, options: RecoverOptions): Promise<number> {
  const endpoints = await findEndpoints(context, options.data, 'Checking');
  await using resources = new AsyncDisposableStack();
  const { brokers, databaseUrl, redisUrl } = endpoints;
  const client = resources.use(createClient({ brokers, clientId: 'seatlog-recover', ...securityFromEnvironment() }));
  const seatLock = resources.adopt(await SeatLock.connect({ url: redisUrl, ...REDIS_OPTIONS }), (each) => each.close());
  const workers = workersOf(options.workerGroup);
  const consumers = databaseConsumers.map((consumer) => (consumer.name === workers.name ? workers : consumer));
  const say: Say = (...lines) => context.write(lines.map((line) => `${line}\n`).join(''));
  const isRecoverable = await withDatabase({ databaseUrl, shopUrl: null }, (database) =>
    recover(context, { database, client, seatLock, consumers }, options, say),
  );
  if (!isRecoverable) return 1;
  if (options.dryRun === true) return say('Dry run: nothing has changed, and nothing was audited.').then(() => 0);
  const exitCode = await auditEndpoints(context, endpoints, {});
  if (exitCode === 0) await say('All stores are up to date.');
  return exitCode;
}

/** Returns false if orders are lost, and the operator has not accepted that. */
async function recover(context: Context, stores: Stores, options: RecoverOptions, say: Say): Promise<boolean> {
  const { acceptLoss = false, dryRun = false } = options;
  const workers = workersOf(options.workerGroup);
  const found = await readFindings(stores);
  await say(
    ...describeDatabase(found),
    ...(await describeLog(found, stores)),
    ...describeRedis(found),
    CANNOT_COME_BACK,
  );
  const deleted = countDeleted(found.behind.find(({ name }) => name === workers.name)?.gaps ?? []);
  if (deleted > 0 && !acceptLoss) {
    await say('The shop stays closed, because it would sell the seats of the deleted orders again.', REMEDY);
    return false;
  }
  if (deleted > 0) await say(`${deleted} records of orders are given up. Their seats go on sale again.`);
  // Only the replay shows which of the sold seats the log lacks too.
  if (dryRun && found.pending.length > 0) return true;
  const positions = new PositionRepository(stores.database);
  if (deleted > 0) await skipMissingRecords(positions, stores.client, workers, 'deleted');
  if (!dryRun) await follow(context, stores);
  if (!dryRun && (await findUnknownSales(stores)).length > 0) await followBacklog(context, stores, workers.group);
  if (!dryRun) await repairRedis(stores, say);
  const unknown = await findUnknownSales(stores);
  if (unknown.length > 0) {
    await say(
      ...describeUnknownSales(unknown),
      acceptLoss ? 'They go on sale again.' : `They are not for sale. ${REMEDY}`,
    );
    if (!acceptLoss) return false;
  }
  if (dryRun) return true;
  if (unknown.length > 0) await giveUp(stores, unknown);
  const repaired = (await follow(context, stores)).repaired.slice(found.repaired.length);
  if (repaired.length > 0) await say(`Repaired. ${describeRejections(repaired)}`);
  return true;
}

/** Gives Redis the sales and cancellations that it has lost. The database must be current. */
async function repairRedis({ database, seatLock }: Stores, say: Say): Promise<void> {
  const catalogue = new CatalogueRepository(database);
  let seats = 0;
  for (const { eventId } of await catalogue.readEvents()) {
    const { restored, cleared } = await seatLock.reconcile(
      eventId,
      await catalogue.readReservedSeats(eventId),
      catalogue,
    );
    seats += restored + cleared;
  }
  if (seats > 0) await say(`Repaired. Redis lacked ${seats} sales or cancellations of seats.`);
}

/** Frees the seats, unless the database has an earlier buyer. A worker then rejects and refunds their orders. */
async function giveUp({ database, seatLock }: Stores, sales: readonly UnknownSale[]): Promise<void> {
  const catalogue = new CatalogueRepository(database);
  const live = await catalogue.readLiveReservations(sales.map(({ seatId }) => seatId));
  const owners = new Map(live.map((owner) => [owner.seatId, owner]));
  await seatLock.updateSeats(
    sales.map((sale) => ({ type: 'rejected', ...sale, owner: owners.get(sale.seatId) ?? null })),
  );
  await new PositionRepository(database).addLoss(reservationEvents.name);
}

function describeUnknownSales(sales: readonly UnknownSale[]): string[] {
  const lines = sales.slice(0, MAX_LISTED_SEATS).map(({ seatId, orderId }) => `  ${seatId}, order ${orderId}`);
  if (sales.length > lines.length)
    lines.push(`  and ${sales.length - lines.length} more, which \`seatlog audit\` lists`);
  return [`Redis has ${sales.length} seats as sold whose orders are not in the database:`, ...lines];
}

function describeDatabase({ pending, behind }: Findings): string[] {
  if (pending.length === 0) return [];
  const lines = behind.map(({ name, topic, gaps }) => {
    const deleted = countDeleted(gaps) === 0 ? '' : `, of which retention has deleted ${countDeleted(gaps)}`;
    return `${name}: the database lacks ${countRecords(gaps)} records of ${topic}${deleted}`;
  });
  return [
    'The database is behind the log.',
    ...lines,
    '  The services replay what the log has. The shop opens when they have finished.',
  ];
}

async function describeLog({ lostTopics, repaired }: Findings, stores: Stores): Promise<string[]> {
  const repairedAt = repaired.at(-1)?.repairedAt?.toISOString();
  const earlier =
    repairedAt === undefined
      ? []
      : [`A loss of records was repaired at ${repairedAt}. ${describeRejections(repaired)}`];
  if (lostTopics.length === 0) return earlier;
  return [
    ...earlier,
    `The brokers have lost records of ${lostTopics.join(', ')}.`,
    `  ${await countUnrecordedOrders(stores)} accepted orders are not in the database. The workers reject those that are not in the log either,`,
    '  free their seats, release their money and tell their buyers. They request missing captures, refunds and mails again.',
    '  The seat map and the statistics start again from the database.',
  ];
}

function describeRejections(losses: Findings['repaired']): string {
  const count = losses.reduce((sum, { rejectedOrders }) => sum + rejectedOrders, 0);
  return `${count} orders that were only in the log are rejected.`;
}

function describeRedis({ unloadedEvents }: Findings): string[] {
  if (unloadedEvents.length === 0) return [];
  return [
    `Redis lacks the seats of ${unloadedEvents.join(', ')}.`,
    '  The booking API loads them from the database before it sells one.',
  ];
}

/** Shows the progress of the services until nothing is left. */
async function follow(context: Context, stores: Stores): Promise<Findings> {
  let shown = { text: '', at: 0 };
  const reasons = new Set<string>();
  for (;;) {
    const found = await readFindings(stores);
    const waiting = waitingFor(found);
    if (waiting === null) return found;
    if (waiting.text !== shown.text) {
      shown = { text: waiting.text, at: performance.now() };
      context.note(waiting.text);
    } else if (performance.now() - shown.at > STALLED_AFTER_MS) {
      shown.at = Infinity;
      context.note(
        `No progress. Check that these services run: ${waiting.services}. Their logs say what they wait for.`,
      );
    }
    for (const stall of await new StuckWorkRepository(stores.database).readStalls()) {
      if (!reasons.has(stall.reason)) context.note(describeStall(stall));
      reasons.add(stall.reason);
    }
    await systemSleep(POLL_MS, context.terminal.signal);
  }
}

/** If the offsets of the workers have expired, the records that a restored database lacks look like a backlog. */
async function followBacklog(context: Context, { client }: Stores, group: string): Promise<void> {
  const { signal } = context.terminal;
  const progress = new GroupOffsets(client, group);
  const ends = await progress.endOffsets(signal);
  for (let poll = 0; !(await progress.hasReached(ends, signal)); poll += 1) {
    if (poll === 0) context.note('Waiting until reservation-worker has read the log to its end');
    await systemSleep(POLL_MS, signal);
  }
}

function waitingFor(found: Findings): { text: string; services: string } | null {
  const { pending, behind, lostTopics, unloadedEvents } = found;
  if (pending.length > 0) {
    const count = countRecords(behind.flatMap(({ gaps }) => gaps));
    const services = servicesOf(pending).join(', ');
    return { text: count > 0 ? `${count} records are left` : `Waiting for the replay of ${services}`, services };
  }
  const services = 'reservation-worker, refund-notifier';
  if (lostTopics.length > 0) return { text: 'Waiting for the repair of the lost records', services };
  return unloadedEvents.length === 0 ? null : { text: 'Waiting for the seats in Redis', services: 'booking-api' };
}
