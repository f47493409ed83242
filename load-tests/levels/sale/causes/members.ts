/** Compares the members of a group, because the mean of a group hides one that is sick. Pure. */
import { sum } from '../../../engine/statistics/sum.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import type { BrokerSigns, MeasuredSale } from './measured-sale.ts';
import type { Way } from './order-stages.ts';
import { MEMBER, NOTABLE_MS } from './thresholds.ts';
import { type Batch, durationOf, seatsOf } from './worker-batches.ts';

/** The members that differ from the rest of their group. `names` is empty if none does. */
export interface Outliers<Name = number> {
  readonly names: readonly Name[];
  readonly groupSize: number;
  /** Of the best outlier, and of the worst other member. */
  readonly value: number;
  readonly othersValue: number;
}

const NONE = { names: [], groupSize: 0, value: 0, othersValue: 0 };

/** At most half of a group can differ from it. */
function outliersOf<Name>(values: readonly (readonly [Name, number])[], minValue: number): Outliers<Name> {
  const sorted = values.toSorted(([, a], [, b]) => b - a);
  for (let count = 1; 2 * count <= sorted.length; count += 1) {
    const value = sorted[count - 1]?.[1] ?? 0;
    const othersValue = sorted[count]?.[1] ?? 0;
    if (value >= Math.max(minValue, MEMBER.factor * othersValue))
      return { names: sorted.slice(0, count).map(([name]) => name), groupSize: sorted.length, value, othersValue };
  }
  return NONE;
}

export function slowMeanOf(samples: readonly number[]): number {
  const slow = samples.toSorted((a, b) => b - a).slice(0, Math.ceil(MEMBER.slowShare * samples.length));
  return sum(slow) / Math.max(1, slow.length);
}

/** An order without a member is left out. */
function slowMembers<Name>(
  ways: readonly Way[],
  memberOf: (order: OrderTimes) => Name | undefined,
  timeOf: (way: Way) => number,
  minMs: number,
): Outliers<Name> {
  const members = [...Map.groupBy(ways, ({ order }) => memberOf(order))].flatMap(([name, own]) =>
    name === undefined || own.length < MEMBER.minSamples ? [] : [[name, slowMeanOf(own.map(timeOf))] as const],
  );
  return outliersOf(members, minMs);
}

const onlyOne = (values: readonly (number | undefined)[] = []): number | undefined =>
  values.every((value) => value === values[0]) ? values[0] : undefined;

/** By the time that they take to respond to the test's own requests. */
export function silentBrokers(brokers: readonly BrokerSigns[] = []): Outliers {
  return outliersOf(
    brokers.map(({ id, slowResponseMs }) => [id, slowResponseMs] as const),
    NOTABLE_MS,
  );
}

/** By how often they alone lack the newest records. Followers that are equally far away lack them together. */
export function distantBrokers({ brokers = [], replicasBehind = 0 }: MeasuredSale): Outliers {
  const counts = brokers.map(({ id, timesBehindAlone }) => [id, timesBehindAlone] as const);
  return outliersOf(counts, Math.max(MEMBER.minSamples, MEMBER.minAloneShare * replicasBehind));
}

/** By the time until their leader acknowledges an order. */
export function slowPartitions(ways: readonly Way[]): Outliers {
  return slowMembers(
    ways,
    ({ partitions }) => onlyOne(partitions),
    ({ publish }) => publish,
    NOTABLE_MS,
  );
}

/** Only while all of them were serving, because an API that has restarted has a new name. */
export function slowApis(ways: readonly Way[]): Outliers<string> {
  const periods = [...Map.groupBy(ways, ({ order }) => order.api).values()].map((own) => ({
    from: own.reduce((first, { order }) => Math.min(first, order.orderedAt), Infinity),
    to: own.reduce((last, { order }) => Math.max(last, order.orderedAt), -Infinity),
  }));
  return slowMembers(
    ways.filter(({ order: { orderedAt } }) => periods.every(({ from, to }) => orderedAt >= from && orderedAt <= to)),
    ({ api }) => api,
    ({ response, generator }) => response - generator,
    NOTABLE_MS,
  );
}

/**
 * By the time until they confirm an order, unless their share of the orders explains that. If the workers are unknown,
 * the members are the partitions.
 */
export function slowWorkers({ owners }: MeasuredSale, ways: readonly Way[], workers: readonly Batch[][]): Outliers {
  const ownerOf = (partition: number): number | undefined => (owners === undefined ? partition : owners[partition]);
  const found = slowMembers(
    ways,
    ({ partitions }) => onlyOne(partitions?.map(ownerOf)),
    ({ wait }) => wait,
    MEMBER.minWaitMs,
  );
  const loads = workers.map((batches) => {
    const seats = seatsOf(batches);
    const isSlow = found.names.includes(ownerOf(seats[0]?.partition ?? -1) ?? -1);
    return { isSlow, seats: seats.length, msPerSeat: sum(batches.map(durationOf)) / seats.length };
  });
  const ofOthers = (name: 'seats' | 'msPerSeat'): number =>
    Math.max(...loads.flatMap((load) => (load.isSlow ? [] : load[name])));
  const isJustBusy = loads.some(
    ({ isSlow, seats, msPerSeat }) =>
      isSlow && seats > MEMBER.similarLoad * ofOthers('seats') && msPerSeat < MEMBER.slowPace * ofOthers('msPerSeat'),
  );
  return isJustBusy ? NONE : found;
}
