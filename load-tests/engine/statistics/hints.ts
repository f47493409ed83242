/** The sentences of arithmetic that the report of a load test and the control room share. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import type { Members } from '../run-folder/sale-facts.ts';
import { formatMs, formatNumber, formatPercent, plural } from './numbers.ts';
import { sum } from './sum.ts';

/** The workers have kept up if `backlogGrowthShare` is below this. Less is the difference between two batches. */
export const MAX_BACKLOG_GROWTH = 0.05;
/** A partition is named from this multiple of an even share on. With fewer records, chance often gives it that. */
const UNEVEN = { factor: 2, minRecords: 20 };

type Figures = Readonly<Record<string, number>>;

export function hintsOf({ workers, partitions }: Members, figures: Figures, isBehind: boolean): string[] {
  return [
    ...workersWithoutPartition(workers, partitions.length),
    ...busiestPartition(partitions),
    ...(isBehind ? neededWorkers(figures) : []),
  ];
}

function workersWithoutPartition(workers: Members['workers'], partitions: number): string[] {
  const { length } = workers.filter((worker) => worker.partitions.length === 0);
  if (length === 0) return [];
  const shop = `${plural(workers.length, 'worker')} and ${plural(partitions, 'partition')}`;
  return [`${shop}: ${plural(length, 'worker')} had no partition.`];
}

function busiestPartition(partitions: Members['partitions']): string[] {
  const [busiest] = partitions.toSorted((a, b) => b.records - a.records);
  const even = 1 / partitions.length;
  if (busiest === undefined || busiest.records < UNEVEN.minRecords || busiest.share < UNEVEN.factor * even) return [];
  const shares = `${formatPercent(busiest.share)} of the records, and an even share is ${formatNumber(100 * even)} %`;
  return [`Partition ${busiest.name} got ${shares}.`];
}

/** Multiplies the figures as they are printed, so that a reader gets the same result. */
function neededWorkers({ seatsPerSecond, workerMsPerSeat }: Figures): string[] {
  if (!seatsPerSecond || !workerMsPerSeat) return [];
  const [seats = 0, ms = 0] = [seatsPerSecond, workerMsPerSeat].map((value) => Number(value.toPrecision(3)));
  const measured = `The shop accepted ${plural(seats, 'seat')} per second, and a worker took ${formatMs(ms)} per seat.`;
  return [`${measured} That is full-time work for ${plural((seats * ms) / 1000, 'worker')}.`];
}

/** Returns a sentence for the typical order, and one for the slowest ones. */
export function largestStages(stages: readonly OrderStage[]): string[] {
  const orders = { typicalMs: 'a typical order', slowMs: 'the slowest 5 %' } as const;
  return (['typicalMs', 'slowMs'] as const).flatMap((column) => {
    const [largest] = stages.toSorted((a, b) => b[column] - a[column]);
    if (largest === undefined) return [];
    const total = sum(stages.map((stage) => stage[column]));
    return `The largest stage of ${orders[column]} is "${largest.name}", with ${formatMs(largest[column])} of ${formatMs(total)}.`;
  });
}
