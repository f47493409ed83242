/** Reports the worker's decisions in its metrics, its log and the traces of their orders. */
import type { Decision, reservationEvents } from '@seatlog/booking';
import type { AppliedEvents } from '@seatlog/booking-database';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { traceContextOf, traceIdOf, traceUntilNow } from '@seatlog/service/tracing';
import type { ReservationMetrics } from './reservation-metrics.ts';

export type ReservationRecord = ConsumedRecord<typeof reservationEvents>;

const SLOW_ORDER_MS = 5000;
/** Behind a backlog every order is slow, so each message has a limit of lines per window. */
const MAX_LINES = 100;
const WINDOW_MS = 10_000;

interface LineWindow {
  readonly startedAt: number;
  lines: number;
  /** Lines that were left out since the last one. */
  omitted: number;
}

export class DecisionReporter {
  readonly #metrics: ReservationMetrics;
  readonly #logger: Logger;
  readonly #windows = new Map<string, LineWindow>();

  constructor(metrics: ReservationMetrics, logger: Logger) {
    this.#metrics = metrics;
    this.#logger = logger;
  }

  /** Call it when the transaction has committed, with the current time. */
  report(records: readonly ReservationRecord[], { decisions, confirmedOrderIds }: AppliedEvents, now: number): void {
    const confirmed = new Set(confirmedOrderIds);
    for (const [index, record] of records.entries()) {
      const decision = decisions[index];
      if (decision === undefined) continue;
      this.#reportSeat(record, decision, now);
      if (decision.type === 'confirm' && confirmed.delete(record.value.orderId)) this.#reportConfirmation(record, now);
    }
  }

  #reportSeat(record: ReservationRecord, decision: Decision, now: number): void {
    this.#metrics.decisions.inc({ kind: decision.type });
    if (decision.type === 'reject') this.#metrics.lateRejections.inc();
    const { type, reservationId, seatId } = record.value;
    const fields = { ...idsOf(record), reservationId, seatId, type, decision };
    // A seat that is not in its order leaves the order as it is.
    if (decision.type === 'reject' && decision.reason !== 'NOT_IN_ORDER') {
      traceWait(record, 'reject order');
      this.#logWithinLimit({ ...fields, waitMs: waitOf(record, now) }, 'order rejected', now);
      return;
    }
    const isRoutine = decision.type === 'confirm' || decision.type === 'duplicate';
    this.#logger[isRoutine ? 'debug' : 'info'](fields, 'event processed');
  }

  #reportConfirmation(record: ReservationRecord, now: number): void {
    const waitMs = waitOf(record, now);
    this.#metrics.confirmationSeconds.observe(waitMs / 1000);
    traceWait(record, 'confirm order');
    if (waitMs >= SLOW_ORDER_MS) this.#logWithinLimit({ ...idsOf(record), waitMs }, 'slow order confirmed', now);
  }

  #logWithinLimit(fields: object, message: string, now: number): void {
    let window = this.#windows.get(message);
    if (window === undefined || Math.abs(now - window.startedAt) >= WINDOW_MS) {
      window = { startedAt: now, lines: 0, omitted: window?.omitted ?? 0 };
      this.#windows.set(message, window);
    }
    window.lines += 1;
    if (window.lines > MAX_LINES) {
      window.omitted += 1;
      return;
    }
    this.#logger.info({ ...fields, omitted: window.omitted || undefined }, message);
    window.omitted = 0;
  }
}

function idsOf(record: ReservationRecord): object {
  const { value, partition, offset } = record;
  return { orderId: value.orderId, traceId: traceIdOf(traceContextOf(record)), partition, offset };
}

/** The time of the record is from the API's clock, which can be ahead. */
function waitOf({ value }: ReservationRecord, now: number): number {
  return Math.max(0, now - value.occurredAt);
}

/** The span begins at the acceptance, so it includes the wait in the partition. */
function traceWait(record: ReservationRecord, name: string): void {
  const { orderId, occurredAt } = record.value;
  traceUntilNow(record, { name, startTime: new Date(occurredAt), attributes: { 'seatlog.order.id': orderId } });
}
