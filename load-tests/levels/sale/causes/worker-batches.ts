/**
 * Reconstructs what each worker did, from the times of the decisions alone. A worker handles one batch at a time, and
 * decides all its seats at once. So a seat waits in its partition until the previous batch ends. Pure.
 */
import type { OrderTimes } from '../outcomes/confirmations.ts';
import type { MeasuredSale } from './measured-sale.ts';

export interface Seat {
  readonly order: OrderTimes;
  readonly seatId: string;
  /** -1 if the shop does not name it. */
  readonly partition: number;
  /** Infinity without a decision. */
  decidedAt: number;
}

export interface Batch {
  readonly seats: readonly Seat[];
  readonly from: number;
  /** The seats without a decision are a last batch, which lasts until the end of the observation. */
  readonly to: number;
  readonly isDecided: boolean;
  /** False if each of its orders also has a seat with another worker, so that it may have waited for that one. */
  readonly isExact: boolean;
}

export const durationOf = ({ from, to }: Batch): number => to - from;
export const seatsOf = (batches: readonly Batch[]): Seat[] => batches.flatMap(({ seats }) => seats);

/** Returns the batches of each worker that had any. If the workers are unknown, each partition counts as one. */
export function batchesByWorker({ orders, decisions, owners, beganAt, observedUntil }: MeasuredSale): Batch[][] {
  const seats = orders
    .toSorted((a, b) => b.acceptedAt - a.acceptedAt)
    .flatMap((order) => {
      const decidedAt = decisions.get(order.orderId)?.at ?? Infinity;
      return (order.seatIds ?? ['']).map(
        (seatId, index): Seat => ({ order, seatId, partition: order.partitions?.[index] ?? -1, decidedAt }),
      );
    });
  // An order is decided with its last seat. Its other seats were decided no later than those behind them in their partition.
  const next = new Map<number, number>();
  for (const seat of seats) {
    if (seat.order.partitions?.length !== 1)
      seat.decidedAt = Math.min(seat.decidedAt, next.get(seat.partition) ?? Infinity);
    next.set(seat.partition, seat.decidedAt);
  }
  const ownerOf = (partition: number) => owners?.[partition] ?? `${partition}`;
  const hasOneWorker = ({ order }: Seat): boolean => new Set(order.partitions?.map(ownerOf)).size <= 1;
  return [...Map.groupBy(seats, ({ partition }) => ownerOf(partition)).values()].map((own) => {
    // What a worker did before the period is unknown.
    let to = beganAt;
    return [...Map.groupBy(own, ({ decidedAt }) => decidedAt)]
      .sort(([a], [b]) => a - b)
      .map(([decidedAt, batch]) => {
        const from = Math.max(to, batch.at(-1)?.order.acceptedAt ?? 0);
        to = Math.max(from, Math.min(decidedAt, observedUntil));
        return { seats: batch, from, to, isDecided: decidedAt < Infinity, isExact: batch.some(hasOneWorker) };
      });
  });
}
