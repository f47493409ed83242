/** Turns the orders of a sale, and what the test has seen of the shop, into the tables of a report. Pure. */
import type { Measurement } from '../../run/run-folder/attempt.ts';
import { lengthOf } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { membersOf } from './members.ts';
import { stagesOf, waysOf } from './order-stages.ts';
import { captureStallsOf, timelineOf } from './timeline.ts';
import { batchesByWorker } from './worker-batches.ts';

export function measureSale(
  sale: MeasuredSale,
): Required<Pick<Measurement, 'stages' | 'members' | 'timeline' | 'figures' | 'recordsByPartition'>> {
  const { isWithoutLog, workersInDatabase, longestQueryMs, limitedPayments } = sale;
  const batches = batchesByWorker(sale);
  const ways = waysOf(sale, batches);
  const publishName = isWithoutLog ? 'insert during the request' : sale.acks === '0' && 'sending to the brokers';
  const members = membersOf(sale, ways, batches);
  const [longestCaptureStall] = captureStallsOf(sale);
  const figures = {
    noCaptureMs: longestCaptureStall && Math.round(lengthOf(longestCaptureStall)),
    limitedPayments,
    machineShare: sale.machineShare,
    ...(!isWithoutLog && { workersInDatabase, longestQueryMs }),
  };
  return {
    stages: stagesOf(ways).map((stage) =>
      publishName && stage.id === 'publish' ? { ...stage, name: publishName } : stage,
    ),
    members,
    recordsByPartition: members.partitions.map(({ records }) => records),
    timeline: timelineOf(sale),
    figures: Object.fromEntries(
      Object.entries(figures).filter((entry): entry is [string, number] => typeof entry[1] === 'number'),
    ),
  };
}
