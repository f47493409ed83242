/** Finds out why accepted orders waited for their confirmation, and how many workers and partitions they need. Pure. */
import { partitionKey } from '@seatlog/booking';
import type { Cause, Remedy } from '../../../engine/run-folder/attempt.ts';
import { formatNumber, formatPercent, formatValue, plural } from '../../../engine/statistics/numbers.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { workersFor } from '../../../engine/statistics/worker-theory.ts';
import { causeOf, FULL, type MeasuredSale, offeredRate, perSecond, remedyOf } from './measured-sale.ts';
import type { Batch, Seat } from './worker-batches.ts';

/** A batch is a stall if it takes this long, and this many times as long as its neighbours. */
const STALL = { ms: 1500, factor: 4 };
/** Above this multiple of an even share, a worker has more than chance gives it. */
const UNEVEN = 1.2;
/** A worker that confirms fewer seats per second does not compute all the time, but waits. */
const MIN_CPU_BOUND_RATE = 100;
/** The same on a machine that is so busy that it also delays the responses. */
const MIN_STARVED_RATE = 40;
/** With fewer cores, a worker and its part of the database mostly wait, even if they share the machine with others. */
const MIN_COMPUTING_CORES = 0.3;
const MAX_WORKERS = 64;

const durationOf = ({ from, to }: Batch): number => to - from;
const seatsOf = (batches: readonly Batch[]): Seat[] => batches.flatMap(({ seats }) => seats);

/** Returns the share of the selling in which each worker had a batch. */
export function busyShares({ beganAt, sellingMs }: MeasuredSale, workers: readonly Batch[][]): number[] {
  const within = ({ from, to }: Batch): number =>
    Math.max(0, Math.min(to, beganAt + sellingMs) - Math.max(from, beganAt));
  return workers.map((batches) => sum(batches.map(within)) / sellingMs);
}

/** Returns the longest time in which a worker stood still, or 0. After a stall it catches up, unlike a slow worker. */
export function stallOf(workers: readonly Batch[][]): number {
  const isStall = (batch: Batch, index: number, all: readonly Batch[]): boolean => {
    const ms = durationOf(batch);
    if (ms < STALL.ms || all.slice(Math.max(0, index - 1), index).some((one) => STALL.factor * durationOf(one) > ms))
      return false;
    // A pause does not explain a backlog that was there before it.
    if (index > 0 && batch.isDecided && batch.from - (batch.seats[0]?.order.acceptedAt ?? 0) > ms) return false;
    return all
      .slice(index + 1)
      .every(
        (later, next) =>
          (next > 0 || STALL.factor * durationOf(later) < ms) &&
          later.to - (later.seats[0]?.order.acceptedAt ?? 0) < 1.5 * ms,
      );
  };
  return Math.max(
    0,
    ...workers.flatMap((batches) =>
      batches.filter((batch, index) => batch.isExact && isStall(batch, index, batches)).map(durationOf),
    ),
  );
}

/** Seats per second of the busiest workers while they had a batch. It is their capacity only if they had a backlog. */
function paceOf(sale: MeasuredSale, workers: readonly Batch[][]): number {
  // A worker with few seats seems busy while its orders wait for their other seats.
  const shares = workers.map((batches) => seatsOf(batches).length);
  const decided = workers
    .flatMap((own, index) => ((shares[index] ?? 0) >= 0.9 * Math.max(...shares) ? own : []))
    .filter(({ isDecided }) => isDecided);
  // An experiment ends its simulated work after the selling.
  const inTime = decided.filter(({ from, to }) => from > sale.beganAt && to <= sale.beganAt + sale.sellingMs);
  const batches = inTime.length > 0 ? inTime : decided;
  return (1000 * seatsOf(batches).length) / Math.max(1, sum(batches.map(durationOf)));
}

interface Backlog {
  /** Whether orders arrived faster than the workers confirmed them. */
  readonly isOverloaded: boolean;
  /** Whether the requests were slow too, in a way that only a lack of CPU time explains. */
  readonly isStarved: boolean;
  /** Whether the wait is no longer than a few of the round trips that all requests had at that time. */
  readonly isHeldUp: boolean;
}

/** Returns null if the machine explains the backlog. */
export function workerCause(sale: MeasuredSale, workers: readonly Batch[][], backlog: Backlog): Cause | null {
  const [stallMs, pace] = [stallOf(workers), paceOf(sale, workers)];
  const { notConfirmed, lastLag = 0, machineShare = 0, workersInDatabase } = sale;
  if (sale.wasDatabaseDown)
    return causeOf('database', 'database-down', 'PostgreSQL, which did not respond for a while');
  if (notConfirmed > lastLag) return causeOf('failure', 'unseen', 'unknown, because this check cannot see the log');
  if (machineShare >= FULL && backlog.isHeldUp) return null;
  const inDatabase = Math.min(1, (workersInDatabase ?? 0) / sum(busyShares(sale, workers)));
  const who: Cause =
    inDatabase >= 0.5
      ? {
          type: 'database',
          text: `the database, in which the workers spent ${formatPercent(inDatabase)} of their time`,
        }
      : {
          type: 'worker',
          text: `the reservation workers${workersInDatabase === undefined ? ' or their database' : ''}`,
        };
  if (stallMs > 0) {
    if ((sale.maxLag ?? Infinity) < perSecond(sale, sale.orders.length) * (stallMs / 8000))
      return causeOf('slow', 'brokers', 'the brokers, from which accepted orders did not reach the workers');
    return { ...who, cause: 'stall', text: `${who.text}: one confirmed no order for ${formatValue('Ms', stallMs)}` };
  }
  const cores = [...sale.peakCores].flatMap(([name, used]) => (name.startsWith('reservation-worker') ? used : []));
  const ofDatabase = (inDatabase * (sale.peakCores.get('postgres') ?? 0)) / Math.max(1, cores.length);
  const isComputing =
    pace > MIN_CPU_BOUND_RATE && (cores.length === 0 || Math.max(...cores) + ofDatabase > MIN_COMPUTING_CORES);
  if (machineShare >= FULL && ((backlog.isStarved && pace > MIN_STARVED_RATE) || isComputing)) return null;
  if (backlog.isOverloaded) return overloadCause(sale, workers, pace, who);
  const batches = workers.flat();
  const batchMs = formatValue('Ms', sum(batches.map(durationOf)) / batches.length);
  return { ...who, cause: 'slow-batches', text: `${who.text}: they keep up, but a batch takes ${batchMs}` };
}

function overloadCause(sale: MeasuredSale, workers: readonly Batch[][], pace: number, who: Cause): Cause {
  const loads = workers.map((batches) => seatsOf(batches).filter(({ order }) => order.acceptedAt >= sale.beganAt));
  const seats = loads.flat();
  const offered = offeredRate(sale);
  const perWorker = (pace * new Set(seats.map(({ order }) => order)).size) / seats.length;
  const speed = `a worker confirms ${plural(perWorker, 'order')} per second`;
  const shares = loads.map(({ length }) => length / seats.length);
  const busiest = Math.max(...shares);
  const peak = offered * peakFactorOf(sale, seats);
  if (!(peak * busiest > 0.9 * perWorker))
    return { ...who, cause: 'catching-up', text: 'an earlier backlog, which the workers are clearing' };
  const { owners, workers: count } = sale;
  if (owners === undefined || count === undefined)
    return { ...who, cause: 'few-workers', text: `${who.text}: ${speed}, and ${formatNumber(offered)} arrive` };

  const owned = [...Map.groupBy(owners, (owner) => owner).values()].map(({ length }) => length);
  const hot = busiest > (UNEVEN * Math.max(...owned)) / owners.length ? hotKeyOf(seats) : null;
  const confirmed = sum(shares.map((share) => Math.min(share * offered, perWorker)));
  const remedy = remedyFor(sale, { offered, peak, perWorker, confirmed }, hot !== null);
  const ofDatabase =
    who.type === 'database' || sale.workersInDatabase === undefined ? `. That is the pace of ${who.text}` : '';
  const cause = (name: string, text: string): Cause =>
    causeOf(who.type, name, `${text}, and ${speed}${ofDatabase}`, remedy);
  const idle = count - shares.filter((share) => share > 0).length;
  if (hot !== null)
    return cause('hot-key', `the hot key ${hot}${idle > 0 ? `, so ${idle} of ${count} workers are idle` : ''}`);
  if (count > owners.length)
    return cause(
      'idle-workers',
      `too few partitions: with ${owners.length}, ${count - owners.length} of ${count} workers are idle without a partition`,
    );
  if (Math.max(...owned) > Math.min(...owned) && peak <= count * perWorker)
    return cause(
      'uneven-partitions',
      `${owners.length} partitions that do not divide evenly among ${count} workers: the busiest gets ${formatPercent(busiest)} of the orders`,
    );
  const arrivals = `${plural(Math.round(peak), 'order')} per second arrive for ${plural(count, 'worker')}`;
  return who.type === 'database'
    ? { ...who, cause: 'few-workers', text: `${who.text}: ${arrivals}, and ${speed}`, remedy }
    : cause('few-workers', `too few workers: ${arrivals}`);
}

/** By how much the busiest third of the sale exceeds its mean. The workers must be enough for that. */
function peakFactorOf({ beganAt, sellingMs }: MeasuredSale, seats: readonly Seat[]): number {
  const orders = [...new Set(seats.map(({ order }) => order))];
  const busiestBy = (time: 'orderedAt' | 'acceptedAt'): number => {
    const thirds = Map.groupBy(orders, (order) => Math.floor((3 * (order[time] - beganAt)) / sellingMs));
    return Math.max(...thirds.values().map(({ length }) => length));
  };
  // Slow responses bunch one of these times, and a real peak bunches both.
  const factor = (3 * Math.min(busiestBy('orderedAt'), busiestBy('acceptedAt'))) / orders.length;
  return factor > UNEVEN ? factor : 1;
}

/** The key is the coarsest one whose seats always share their partition. */
function hotKeyOf(seats: readonly Seat[]): string | null {
  for (const type of ['event', 'section'] as const) {
    const keys = [...Map.groupBy(seats, ({ seatId }) => partitionKey(type, { seatId, userId: '' }))];
    if (keys.some(([, same]) => same.some(({ partition }) => partition !== same[0]?.partition))) continue;
    const [key, same = []] = keys.sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
    return `"${key}" (the ${type}): it sends ${formatPercent(same.length / seats.length)} of the orders to partition ${same[0]?.partition}`;
  }
  return null;
}

/** In orders per second. */
type Rates = Readonly<Record<'offered' | 'peak' | 'perWorker' | 'confirmed', number>>;

function remedyFor(
  sale: MeasuredSale,
  { offered, peak, perWorker, confirmed }: Rates,
  isKeyHot: boolean,
): Remedy | undefined {
  const [workers, partitions] = [sale.workers ?? 1, sale.owners?.length ?? 1];
  // The measured pace is a little low, because it includes the start of the sale.
  const needed = Math.min(MAX_WORKERS, Math.max(workers, workersFor(peak, 1.1 * perWorker).planned));
  const divisible = Math.ceil(partitions / needed) * needed;
  const changes = [
    isKeyHot && (['key', 'seat', 'the seat as the key'] as const),
    needed > workers && (['workers', needed, plural(needed, 'worker')] as const),
    divisible > partitions && (['partitions', divisible, plural(divisible, 'partition')] as const),
  ].filter((change) => change !== false);
  if (changes.length === 0) return undefined;
  const value = Math.min(offered, needed * perWorker);
  const outcome = `${formatNumber(Math.round(value))} instead of ${plural(Math.round(confirmed), 'order')} per second`;
  return remedyOf(sale, changes, outcome, { figure: 'confirmedPerSecond', value });
}
