/** A recovery (T15, T17). The services do most of the work, and it can be interrupted and repeated. */
import { reservationEvents } from '@seatlog/booking';
import { CatalogueRepository, type ServiceStall, StuckWorkRepository } from '@seatlog/booking-database';
import { systemSleep } from '@seatlog/runtime';
import { GroupOffsets } from '../group-offsets.ts';
import { workersOf } from '../positions/consumers.ts';
import { countDeleted } from '../positions/gaps.ts';
import { PositionRepository } from '../positions/position-repository.ts';
import { skipMissingRecords } from '../positions/skip-records.ts';
import { type Findings, findUnknownSales, readFindings, type Stores, type UnknownSale } from './recovery-findings.ts';

export interface RecoverOptions {
  readonly dryRun?: true;
  readonly acceptLoss?: true;
  readonly workerGroup: string;
}

/** What a recovery tells the operator. */
export interface RecoverReport {
  findings(found: Findings): Promise<void>;
  /** Retention has deleted these records of orders, which the database lacks. */
  deletedRecords(count: number): Promise<void>;
  unknownSales(sales: readonly UnknownSale[]): Promise<void>;
  repairedRedis(seats: number): Promise<void>;
  repairedLog(losses: Findings['repaired']): Promise<void>;
  /** Begins a wait for the services. The returned function gets the result of each poll that finds work left. */
  waitingForServices(): (found: Findings, stalls: readonly ServiceStall[]) => void;
  waitingForBacklog(): void;
}

const POLL_MS = 1000;

/** Returns false if orders are lost, and the operator has not accepted that. */
export async function recoverShop(
  stores: Stores,
  options: RecoverOptions,
  report: RecoverReport,
  signal: AbortSignal,
): Promise<boolean> {
  const { acceptLoss = false, dryRun = false } = options;
  const workers = workersOf(options.workerGroup);
  const found = await readFindings(stores);
  await report.findings(found);
  const deleted = countDeleted(found.behind.find(({ name }) => name === workers.name)?.gaps ?? []);
  if (deleted > 0) await report.deletedRecords(deleted);
  if (deleted > 0 && !acceptLoss) return false;
  // Only the replay shows which of the sold seats the log lacks too.
  if (dryRun && found.pending.length > 0) return true;
  const positions = new PositionRepository(stores.database);
  if (deleted > 0) await skipMissingRecords(positions, stores.client, workers);
  if (!dryRun) await follow(stores, report, signal);
  if (!dryRun && (await findUnknownSales(stores)).length > 0)
    await followBacklog(stores, workers.group, report, signal);
  if (!dryRun) await repairRedis(stores, report);
  const unknown = await findUnknownSales(stores);
  if (unknown.length > 0) await report.unknownSales(unknown);
  if (unknown.length > 0 && !acceptLoss) return false;
  if (dryRun) return true;
  if (unknown.length > 0) await giveUp(stores, unknown);
  const repaired = (await follow(stores, report, signal)).repaired.slice(found.repaired.length);
  if (repaired.length > 0) await report.repairedLog(repaired);
  return true;
}

/** Gives Redis the sales and cancellations that it has lost. The database must be current. */
async function repairRedis({ database, seatLock }: Stores, report: RecoverReport): Promise<void> {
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
  if (seats > 0) await report.repairedRedis(seats);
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

/** Waits until the services have nothing left to replay, repair or load. */
async function follow(stores: Stores, report: RecoverReport, signal: AbortSignal): Promise<Findings> {
  const show = report.waitingForServices();
  for (;;) {
    const found = await readFindings(stores);
    if (found.pending.length + found.lostTopics.length + found.unloadedEvents.length === 0) return found;
    show(found, await new StuckWorkRepository(stores.database).readStalls());
    await systemSleep(POLL_MS, signal);
  }
}

/** If the offsets of the workers have expired, the records that a restored database lacks look like a backlog. */
async function followBacklog(
  { client }: Stores,
  group: string,
  report: RecoverReport,
  signal: AbortSignal,
): Promise<void> {
  const progress = new GroupOffsets(client, group);
  const ends = await progress.endOffsets(signal);
  for (let poll = 0; !(await progress.hasReached(ends, signal)); poll += 1) {
    if (poll === 0) report.waitingForBacklog();
    await systemSleep(POLL_MS, signal);
  }
}
