/** What the batches of the workers show about their pace, their pauses and their shares of the orders. Pure. */
import { type PartitionKeyType, partitionKey } from '@seatlog/booking';
import { sum } from '../../../engine/statistics/sum.ts';
import { type MeasuredSale, offeredRate } from './measured-sale.ts';
import { MIN_COMPUTING_CORES, STALL, WORKER } from './thresholds.ts';
import { type Batch, durationOf, type Seat, seatsOf } from './worker-batches.ts';

export type WorkerFacts = ReturnType<typeof workerFacts> & ReturnType<typeof capacityFacts>;

export function workerFacts(sale: MeasuredSale, workers: readonly Batch[][]) {
  const { workersInDatabase, longestQueryMs = 0, maxLag = Infinity, peakCores } = sale;
  const busy = busyShares(sale, workers);
  const stallMs = stallOf(workers);
  const pace = paceOf(sale, workers);
  const databaseShare = Math.min(1, (workersInDatabase ?? 0) / sum(busy));
  const cores = [...peakCores].flatMap(([name, used]) => (name.startsWith('reservation-worker') ? used : []));
  const coresInDatabase = (databaseShare * (peakCores.get('postgres') ?? 0)) / Math.max(1, cores.length);
  const batches = workers.flat();
  return {
    /** Share of the selling in which the busiest worker had a batch. */
    busiestTimeShare: Math.max(0, ...busy),
    meanBatchMs: sum(batches.map(durationOf)) / batches.length,
    /** Seats per second of the busiest workers while they had a batch. It is their capacity only if they had a backlog. */
    pace,
    /** The longest time in which a worker stood still, or 0. */
    stallMs,
    /** During the stall, the workers had nothing to read. */
    didOrdersStayAway: maxLag < (STALL.minLagShare * (sale.orders.length / sale.seconds) * stallMs) / 1000,
    /** One query was long enough to be the stall. A share of the whole sale would hide that. */
    didDatabaseStall: longestQueryMs >= Math.min(STALL.query.share * stallMs, STALL.query.nearTimeoutMs),
    /** Share of their busy time that they spent in transactions. */
    databaseShare,
    waitForDatabase: databaseShare >= WORKER.databaseShare,
    areComputing:
      pace > WORKER.minComputingPace &&
      (cores.length === 0 || Math.max(...cores) + coresInDatabase > MIN_COMPUTING_CORES),
  };
}

/** Rates are in orders per second. */
export function capacityFacts(sale: MeasuredSale, workers: readonly Batch[][], pace: number) {
  const { owners = [], workers: count = 0 } = sale;
  const loads = workers.map((batches) => seatsOf(batches).filter(({ order }) => order.acceptedAt >= sale.beganAt));
  const seats = loads.flat();
  const shares = loads.map(({ length }) => length / seats.length);
  const offered = offeredRate(sale);
  const busiestShare = Math.max(...shares);
  const perWorker = (pace * new Set(seats.map(({ order }) => order)).size) / seats.length;
  const peak = offered * peakFactorOf(sale, seats);
  const owned = [...Map.groupBy(owners, (owner) => owner).values()].map(({ length }) => length);
  const isSkewed = owners.length > 0 && busiestShare > (WORKER.uneven * Math.max(...owned)) / owners.length;
  return {
    count,
    partitions: owners.length,
    areKnown: sale.owners !== undefined && sale.workers !== undefined,
    idle: count - shares.filter((share) => share > 0).length,
    havePartitionsUnevenly: Math.max(...owned) > Math.min(...owned),
    hotKey: isSkewed ? hotKeyOf(seats) : null,
    /** Of the orders. */
    busiestShare,
    perWorker,
    /** The offered rate in the busiest third of the sale. */
    peak,
    confirmed: sum(shares.map((share) => Math.min(share * offered, perWorker))),
    isBusiestSaturated: peak * busiestShare > WORKER.usableShare * perWorker,
    /** Even with equal shares. */
    areAllSaturated: peak > WORKER.usableShare * count * perWorker,
  };
}

function busyShares({ beganAt, sellingMs }: MeasuredSale, workers: readonly Batch[][]): number[] {
  const within = ({ from, to }: Batch): number =>
    Math.max(0, Math.min(to, beganAt + sellingMs) - Math.max(from, beganAt));
  return workers.map((batches) => sum(batches.map(within)) / sellingMs);
}

/** After a stall a worker catches up, unlike a slow one. */
function stallOf(workers: readonly Batch[][]): number {
  const oldestOf = (batch: Batch): number => batch.seats[0]?.order.acceptedAt ?? 0;
  const isStall = (batch: Batch, index: number, all: readonly Batch[]): boolean => {
    const ms = durationOf(batch);
    const neighbours = [all[index - 1], all[index + 1]].filter((one) => one !== undefined);
    if (ms < STALL.minMs || neighbours.some((one) => STALL.factor * durationOf(one) > ms)) return false;
    // A pause does not explain a backlog that was there before it.
    if (index > 0 && batch.isDecided && batch.from - oldestOf(batch) > ms) return false;
    return all.slice(index + 1).every((later) => later.to - oldestOf(later) < STALL.recoveryFactor * ms);
  };
  const stalls = workers.flatMap((all) => all.filter((batch, index) => batch.isExact && isStall(batch, index, all)));
  return Math.max(0, ...stalls.map(durationOf));
}

function paceOf(sale: MeasuredSale, workers: readonly Batch[][]): number {
  const counts = workers.map((batches) => seatsOf(batches).length);
  const decided = workers
    .flatMap((own, index) => ((counts[index] ?? 0) >= WORKER.busiestShare * Math.max(...counts) ? own : []))
    .filter(({ isDecided }) => isDecided);
  // An experiment ends its simulated work after the selling.
  const inTime = decided.filter(({ from, to }) => from > sale.beganAt && to <= sale.beganAt + sale.sellingMs);
  const batches = inTime.length > 0 ? inTime : decided;
  return (1000 * seatsOf(batches).length) / Math.max(1, sum(batches.map(durationOf)));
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
  return factor > WORKER.uneven ? factor : 1;
}

interface HotKey {
  readonly type: PartitionKeyType;
  readonly key: string;
  /** Of the seats. */
  readonly share: number;
  readonly partition: number;
}

/** The key is the coarsest one whose seats always share their partition. */
function hotKeyOf(seats: readonly Seat[]): HotKey | null {
  for (const type of ['event', 'section'] as const) {
    const keys = [...Map.groupBy(seats, ({ seatId }) => partitionKey(type, { seatId, userId: '' }))];
    if (keys.some(([, same]) => same.some(({ partition }) => partition !== same[0]?.partition))) continue;
    const [key = '', same = []] = keys.sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
    return { type, key, share: same.length / seats.length, partition: same[0]?.partition ?? -1 };
  }
  return null;
}
