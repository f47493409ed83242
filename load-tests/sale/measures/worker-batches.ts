/**
 * Reconstructs what each worker did, from the times of the decisions alone. A worker handles one batch at a time, and
 * decides all its seats at once. So a seat waits in its partition until the previous batch ends. Pure.
 */
import { sum } from '../../run/statistics/sum.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { lengthOf, overlap, type Span } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';

interface Seat {
  readonly order: OrderTimes;
  /** -1 if the shop does not name it. */
  readonly partition: number;
  /** Infinity without a decision. */
  decidedAt: number;
}

/** The seats without a decision are a last batch, which lasts until the end of the observation. */
export interface Batch extends Span {
  readonly seats: readonly Seat[];
  readonly isDecided: boolean;
}

/** By worker. If the workers are unknown, each partition counts as one, and its key is a string. */
export type Batches = ReadonlyMap<number | string, readonly Batch[]>;

/** Returns null if no seat was decided. */
export function msPerSeatOf(batches: readonly Batch[]): number | null {
  const decided = sum(batches.map(({ seats, isDecided }) => (isDecided ? seats.length : 0)));
  return decided === 0 ? null : sum(batches.map(lengthOf)) / decided;
}

export function batchesByWorker(sale: MeasuredSale): Batches {
  const { orders, decisions, owners } = sale;
  const seats = orders
    .toSorted((a, b) => b.acceptedAt - a.acceptedAt)
    .flatMap((order) => {
      const decidedAt = decisions.get(order.orderId)?.at ?? Infinity;
      return (order.seatIds ?? ['']).map(
        (_, index): Seat => ({ order, partition: order.partitions?.[index] ?? -1, decidedAt }),
      );
    });
  // An order is decided with its last seat. Its other seats were decided no later than those behind them in their partition.
  const next = new Map<number, number>();
  for (const seat of seats) {
    if (seat.order.partitions?.length !== 1)
      seat.decidedAt = Math.min(seat.decidedAt, next.get(seat.partition) ?? Infinity);
    next.set(seat.partition, seat.decidedAt);
  }
  const byWorker = Map.groupBy(seats, ({ partition }) => owners?.[partition] ?? `${partition}`);
  return new Map([...byWorker].map(([worker, own]) => [worker, batchesOf(own, sale)]));
}

/** `seats` are those of one worker, the newest first. */
function batchesOf(seats: readonly Seat[], { beganAt, observedUntil, decisions, outages = [] }: MeasuredSale): Batch[] {
  // What a worker did before the period is unknown.
  let previousEnd = beganAt;
  return [...Map.groupBy(seats, ({ decidedAt }) => decidedAt)]
    .sort(([a], [b]) => a - b)
    .map(([decidedAt, batch]) => {
      const oldest = batch.at(-1)?.order;
      const from = Math.max(previousEnd, oldest?.acceptedAt ?? 0);
      const to = (previousEnd = Math.max(from, Math.min(decidedAt, observedUntil)));
      // During an outage of the brokers, a record stays in its partition although its worker is idle.
      const readBy = Math.min(to, decisions.get(oldest?.orderId ?? '')?.rowAt ?? to);
      const ends = outages.flatMap((one) => (overlap(one, { from, to: readBy }) ? Math.min(one.to, readBy) : []));
      return { seats: batch, from: Math.max(from, ...ends), to, isDecided: decidedAt < Infinity };
    });
}
