/**
 * Makes Redis consistent with the database. The order of the steps makes this safe while seats are sold and cancelled:
 *
 * 1. Read the sold seats in Redis.
 * 2. Read the sold seats in the database.
 * 3. Repair the differences.
 *
 * A seat becomes sold in Redis only after the database has committed the sale. A seat that is sold in step 1 but not
 * in step 2 has therefore been cancelled, or a restore has taken its sale out of the database. So it is freed only if
 * the database has the end of its reservation (T19), and if its value has not changed since.
 *
 * In the other direction, a seat can be cancelled after step 2. If Redis learns of that before step 3, it remembers that
 * the reservation has ended, and step 3 skips it. Otherwise, the cancellation frees the seat after step 3.
 * If the database still has the reservation after Redis has learned of its end, a restore has taken that end back. Redis
 * then forgets it, and the steps are repeated.
 *
 * An event on sale has many seats but few differences, so only the differences are repaired. If Redis loses its data
 * during a run, the seats are no longer loaded. This run does not change that, and the next one restores all seats.
 */
import { eventIdOf, type ReservationStatus, type ReservedSeat, seatLabelOf } from '@seatlog/booking';
import { changesKey, endedKey, epochsKey, LOADED_FIELD, seatKey, tagOf, tagsOf } from './keys.ts';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import { rethrow, versionError } from './seat-lock-error.ts';
import { parseSeatValue, readSeatValues } from './seat-value.ts';
import type { ReconcileReport } from './types.ts';

/** Requests wait while a batch is compared, which would take a few hundred milliseconds for a whole stadium. */
export const SEATS_PER_BATCH = 500;
const SEATS_PER_REPAIR = 200;

type Statuses = ReadonlyMap<string, ReservationStatus>;

/** What the database knows about sales. `CatalogueRepository` implements it. */
export interface StoredSales {
  /** Returns those of the seats whose sale is committed at the time of the call. */
  readLiveReservations(seatIds: readonly string[]): Promise<readonly ReservedSeat[]>;
  /** Omits the reservations that the database does not have. */
  readReservationStatuses(reservationIds: readonly string[]): Promise<Statuses>;
}

/** For how long a basket and an order can hold their seats. */
export interface MaxHolds {
  readonly basketMs: number;
  readonly orderMs: number;
}

/** With `maxHolds`, it also shortens the holds that began while the clock of Redis was ahead (T34). */
export async function reconcile(
  redis: RedisClient,
  eventId: string,
  seatIds: readonly string[],
  database: StoredSales,
  maxHolds?: MaxHolds,
): Promise<ReconcileReport> {
  const notLoaded = await findNotLoaded(redis, eventId, seatIds);
  const total = { restored: 0, cleared: 0, unknown: 0, sold: 0 };
  for (let from = 0; from < seatIds.length; from += SEATS_PER_BATCH) {
    const batch = seatIds.slice(from, from + SEATS_PER_BATCH);
    const report = await reconcileBatch(redis, batch, database, notLoaded, maxHolds);
    total.restored += report.restored;
    total.cleared += report.cleared;
    total.unknown += report.unknown;
    total.sold += report.sold;
  }
  for (const tag of notLoaded) await runScript(redis, 'mark-loaded', [changesKey(tag), epochsKey(tag)], []);
  return total;
}

async function reconcileBatch(
  redis: RedisClient,
  seatIds: readonly string[],
  database: StoredSales,
  notLoaded: ReadonlySet<string>,
  maxHolds: MaxHolds | undefined,
  isRepeated = false,
): Promise<ReconcileReport> {
  const values = await readSeatValues(redis, seatIds);
  if (maxHolds !== undefined) await shortenHolds(redis, seatIds, values, maxHolds);
  const sold = await database.readLiveReservations(seatIds);
  const soldInDatabase = new Set(sold.map((seat) => seat.reservationId));
  const sales = salesIn(seatIds, values);
  const soldInRedis = new Set(sales.map((seat) => seat.reservationId));
  const unsold = sales.filter((seat) => !soldInDatabase.has(seat.reservationId));
  const statuses = await statusesOf(unsold, database);
  const stale = unsold.filter((seat) => (statuses.get(seat.reservationId) ?? 'CONFIRMED') !== 'CONFIRMED');
  const missing = sold.filter(
    (seat) => !soldInRedis.has(seat.reservationId) || notLoaded.has(tagOf(redis, seat.seatId)),
  );

  const cleared = await repair(redis, stale, (tag, batch) =>
    runScript(
      redis,
      'clear-sold',
      [changesKey(tag), ...batch.map((seat) => seatKey(tag, seat.seatId))],
      batch.map((seat) => seat.value),
    ),
  );
  const restored = await repair(redis, missing, (tag, batch) =>
    runScript(
      redis,
      'restore-sold',
      [changesKey(tag), epochsKey(tag), ...batch.map((seat) => seatKey(tag, seat.seatId))],
      batch.flatMap((seat) => [seatLabelOf(seat.seatId), seat.epoch, seat.orderId, seat.reservationId]),
    ),
  );
  const absent = missing.filter((seat) => !soldInRedis.has(seat.reservationId));
  if (!isRepeated && restored < absent.length && (await forgetLostEndings(redis, absent, database))) {
    const next = await reconcileBatch(redis, seatIds, database, notLoaded, maxHolds, true);
    return { ...next, restored: restored + next.restored, cleared: cleared + next.cleared };
  }
  return { restored, cleared, unknown: unsold.length - statuses.size, sold: sold.length };
}

/** The clock of this process only selects the candidates. The script decides by that of Redis. */
async function shortenHolds(
  redis: RedisClient,
  seatIds: readonly string[],
  values: readonly (string | null)[],
  { basketMs, orderMs }: MaxHolds,
): Promise<void> {
  const now = Date.now();
  const candidates = seatIds.flatMap((seatId, index) => {
    const seat = parseSeatValue(values[index] ?? null);
    return seat.state === 'HELD' && seat.lockedUntil > now + (seat.orderId === null ? basketMs : orderMs)
      ? { seatId }
      : [];
  });
  await repair(redis, candidates, (tag, batch) => {
    const keys = batch.map(({ seatId }) => seatKey(tag, seatId));
    return runScript(redis, 'shorten-holds', [changesKey(tag), ...keys], [basketMs, orderMs]);
  });
}

/** Returns whether Redis remembered the end of one of these sales, and the database does not have that end. */
async function forgetLostEndings(
  redis: RedisClient,
  sales: readonly ReservedSeat[],
  database: StoredSales,
): Promise<boolean> {
  const keyOf = ({ seatId, orderId }: ReservedSeat): string => endedKey(tagOf(redis, seatId), seatId, orderId);
  const exists = await Promise.all(sales.map((sale) => redis.exists(keyOf(sale)))).catch(rethrow);
  const ended = sales.filter((_, index) => exists[index] === 1);
  if (ended.length === 0) return false;
  const live = new Set((await database.readLiveReservations(ended.map(({ seatId }) => seatId))).map(keyOf));
  const lost = ended.map(keyOf).filter((key) => live.has(key));
  await Promise.all(lost.map((key) => redis.del(key))).catch(rethrow);
  return lost.length > 0;
}

/** Returns those of the seats that Redis has as sold to a reservation that the database does not have. */
export async function findUnknownSales(
  redis: RedisClient,
  seatIds: readonly string[],
  database: StoredSales,
): Promise<ReservedSeat[]> {
  const unknown: ReservedSeat[] = [];
  for (const ofEvent of Map.groupBy(seatIds, eventIdOf).values()) {
    for (let from = 0; from < ofEvent.length; from += SEATS_PER_BATCH) {
      const batch = ofEvent.slice(from, from + SEATS_PER_BATCH);
      const sales = salesIn(batch, await readSeatValues(redis, batch));
      const statuses = await statusesOf(sales, database);
      unknown.push(...sales.filter((seat) => !statuses.has(seat.reservationId)));
    }
  }
  return unknown;
}

function salesIn(seatIds: readonly string[], values: readonly (string | null)[]): (ReservedSeat & { value: string })[] {
  return seatIds.flatMap((seatId, index) => {
    const value = values[index] ?? null;
    const state = parseSeatValue(value);
    if (value === null || state.state !== 'SOLD') return [];
    return { seatId, value, epoch: state.epoch, orderId: state.orderId, reservationId: state.reservationId };
  });
}

async function statusesOf(seats: readonly ReservedSeat[], database: StoredSales): Promise<Statuses> {
  return seats.length === 0 ? new Map() : database.readReservationStatuses(seats.map((seat) => seat.reservationId));
}

async function repair<T extends { readonly seatId: string }>(
  redis: RedisClient,
  seats: readonly T[],
  run: (tag: string, batch: readonly T[]) => Promise<unknown>,
): Promise<number> {
  let changed = 0;
  for (const [tag, ofTag] of Map.groupBy(seats, ({ seatId }) => tagOf(redis, seatId))) {
    for (let from = 0; from < ofTag.length; from += SEATS_PER_REPAIR) {
      changed += Number(await run(tag, ofTag.slice(from, from + SEATS_PER_REPAIR)));
    }
  }
  return changed;
}

/** Returns the hash tags whose seats are not loaded, because the event is new or Redis has lost data. */
export async function findNotLoaded(
  redis: RedisClient,
  eventId: string,
  seatIds: Iterable<string>,
): Promise<ReadonlySet<string>> {
  const tags = tagsOf(redis, eventId, seatIds);
  const versions = await Promise.all(tags.map((tag) => redis.hget(epochsKey(tag), LOADED_FIELD))).catch(rethrow);
  const newer = versionError(Math.max(1, ...versions.map(Number)));
  if (newer !== null) throw newer;
  return new Set(tags.filter((_, index) => versions[index] === null));
}
