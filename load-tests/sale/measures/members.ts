/** Measures each worker, partition, broker and API, because the mean of a group hides one that is slow. Pure. */
import type { Api, Broker, Members, Partition, Worker } from '../../run/run-folder/sale-facts.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { timesOf, type Way } from './order-stages.ts';
import { type Batches, msPerSeatOf } from './worker-batches.ts';

/** One seat of an order. */
interface OrderRecord {
  readonly partition: number;
  readonly way: Way;
}

export function membersOf(sale: MeasuredSale, ways: readonly Way[], batches: Batches): Members {
  const apis = apisOf(sale, ways);
  if (sale.isWithoutLog) return { workers: [], partitions: [], brokers: [], apis };
  const records = ways.flatMap((way) => (way.order.partitions ?? []).map((partition) => ({ partition, way })));
  return {
    workers: workersOf(sale, records, batches),
    partitions: partitionsOf(sale, records),
    brokers: brokersOf(sale, records),
    apis,
  };
}

const shareOf = (some: readonly unknown[], all: readonly unknown[]): number => some.length / Math.max(1, all.length);
const acknowledgementOf = (records: readonly OrderRecord[]) => timesOf(records.map(({ way }) => way.publish));
const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  a.name.localeCompare(b.name, 'en', { numeric: true });

/** An order is decided with its last seat, so it shows the wait at one member only if all its seats went there. */
function waitOf(records: readonly OrderRecord[], isOwn: (partition: number) => boolean) {
  const whole = records.filter(({ way }) => way.order.partitions?.every(isOwn));
  return timesOf((whole.length > 0 ? whole : records).map(({ way }) => way.wait));
}

function processesOf({ pids }: MeasuredSale, service: string): string[] {
  return [...(pids?.keys() ?? [])].filter((name) => name.startsWith(service));
}

function workersOf(sale: MeasuredSale, records: readonly OrderRecord[], batches: Batches): Worker[] {
  const { owners, workers: count = 0, beganAt, sellingMs } = sale;
  if (owners === undefined) return [];
  const numbers = [...new Set([...Array.from({ length: count }).keys(), ...owners])];
  const names = workerNamesOf(sale, numbers, owners);
  const byOwner = Map.groupBy(records, ({ partition }) => owners[partition]);
  const workers = numbers.map((number, index): Worker => {
    const own = byOwner.get(number) ?? [];
    const ownBatches = batches.get(number) ?? [];
    const busyMs = sum(ownBatches.map(({ from, to }) => Math.max(0, Math.min(to, beganAt + sellingMs) - from)));
    return {
      name: names[index] ?? '',
      partitions: [...owners.keys()].filter((partition) => owners[partition] === number),
      share: shareOf(own, records),
      busyShare: busyMs / sellingMs,
      msPerSeat: msPerSeatOf(ownBatches),
      wait: waitOf(own, (partition) => owners[partition] === number),
    };
  });
  return workers.sort(byName);
}

/** The group names the workers by their partitions. Those without one are the remaining processes, if these are known. */
function workerNamesOf(sale: MeasuredSale, numbers: readonly number[], owners: readonly number[]): string[] {
  const named = numbers.map((number) => sale.workerNames?.[owners.indexOf(number)]);
  const remaining = processesOf(sale, 'reservation-worker').filter((name) => !named.includes(name));
  const areIdle = remaining.length === numbers.filter((number) => !owners.includes(number)).length;
  const names = named.map((name) => name ?? (areIdle || numbers.length === 1 ? remaining.shift() : undefined));
  const isUnique = (name: string | undefined): name is string =>
    name !== undefined && names.indexOf(name) === names.lastIndexOf(name);
  return names.map((name, index) => (isUnique(name) ? name : `worker ${index + 1}`));
}

/** Returns the id of the broker that led a partition at a time, if the test knows it. */
function leaderAt({ states = [] }: MeasuredSale, partition: number, time: number): number | null {
  const known = (state: (typeof states)[number]): boolean => state.partitions[partition] !== undefined;
  const state = states.findLast((one) => one.at <= time && known(one)) ?? states.find(known);
  return state?.partitions[partition]?.leader ?? null;
}

function partitionsOf(sale: MeasuredSale, records: readonly OrderRecord[]): Partition[] {
  const byPartition = Map.groupBy(records, ({ partition }) => partition);
  const numbers = new Set([...(sale.owners?.keys() ?? []), ...byPartition.keys()]);
  return [...numbers]
    .sort((a, b) => a - b)
    .map((partition) => {
      const own = byPartition.get(partition) ?? [];
      const leader = leaderAt(sale, partition, sale.beganAt);
      return {
        name: String(partition),
        records: own.length,
        share: shareOf(own, records),
        leader: leader === null ? null : `broker-${leader}`,
        acknowledgement: acknowledgementOf(own),
        wait: waitOf(own, (other) => other === partition),
      };
    });
}

function brokersOf(sale: MeasuredSale, records: readonly OrderRecord[]): Broker[] {
  const { brokers = [], states = [] } = sale;
  const byLeader = Map.groupBy(records, ({ partition, way }) => leaderAt(sale, partition, way.order.acceptedAt));
  // A broker that is away is never seen to be behind, while the healthy ones wait for it.
  const wasAway = states.some(({ silent }) => silent.length > 0);
  const inSync = states.flatMap(({ partitions }) => partitions.flatMap(({ isr }) => isr));
  return [...new Set([...brokers.map(({ id }) => id), ...inSync])]
    .map((id): Broker => {
      const own = byLeader.get(id) ?? [];
      const { response = null, behindShare = null } = brokers.find((broker) => broker.id === id) ?? {};
      return {
        name: `broker-${id}`,
        share: shareOf(own, records),
        response,
        behindShare: wasAway ? null : behindShare,
      };
    })
    .sort(byName);
}

/** The name that an API gives itself begins with the id of its process. */
function apisOf(sale: MeasuredSale, ways: readonly Way[]): Api[] {
  const processes = processesOf(sale, 'booking-api');
  const nameOf = ({ order: { api } }: Way): string | undefined =>
    processes.find((name) => processes.length === 1 || api?.startsWith(`${sale.pids?.get(name)}-`)) ?? api;
  const byApi = Map.groupBy(ways, nameOf);
  return [...new Set([...processes, ...byApi.keys()])]
    .filter((name) => name !== undefined)
    .map((name): Api => {
      const own = byApi.get(name) ?? [];
      const response = timesOf(own.map((way) => way.response - way.generator));
      return { name, share: shareOf(own, ways), response };
    })
    .sort(byName);
}
