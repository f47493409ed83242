import type { ReservationOutcome } from '@seatlog/audit';
import { LatencyHistogram } from '../../engine/generator/latency-histogram.ts';
import type { Counts, Latency, SeriesPoint } from '../../engine/run-folder/attempt.ts';

/** Maximum number of distinct codes, in case a broken server returns arbitrary ones. */
const MAX_CODES = 40;

export type TallySecond = Pick<SeriesPoint, 'second' | 'offered' | 'acked' | 'p99Ms'>;

export interface TallyResult {
  readonly counts: Omit<Counts, 'delivered'>;
  readonly fromSchedule: Latency;
  readonly fromSend: Latency;
  /** From the scheduled time. Separate, because refusals are fast and would improve the other latencies. */
  readonly ofRefusals: Latency;
  readonly generatorDelay: Latency;
  /** From the scheduled time to the request. */
  readonly startDelay: Latency;
  readonly generatorDelayP99Ms: number;
  readonly otherRequests: Tally['otherRequests'];
}

export function latencyOf(histogram: LatencyHistogram): Latency {
  return { ...histogram.figures(), histogram: histogram.encode() };
}

/** Counts the arrivals and responses of one period of load. */
export class Tally {
  readonly counts = { offered: 0, started: 0, acked: 0, undecided: 0, dropped: 0 };
  readonly otherRequests = { cancellations: 0, abandonedHolds: 0, seatListReads: 0, queuePolls: 0, otherFailures: 0 };
  readonly #refused = new Map<string, number>();
  readonly #fromSchedule = LatencyHistogram.empty();
  readonly #fromSend = LatencyHistogram.empty();
  readonly #ofRefusals = LatencyHistogram.empty();
  readonly #ofSecond = LatencyHistogram.empty();
  readonly #delays = LatencyHistogram.empty();
  readonly #startDelays = LatencyHistogram.empty();
  #previous = { second: 0, offered: 0, acked: 0 };

  due(delayMs: number): void {
    this.counts.offered += 1;
    this.#delays.record(delayMs);
  }

  started(delayMs: number): void {
    this.counts.started += 1;
    this.#startDelays.record(delayMs);
  }

  responded(outcome: ReservationOutcome, fromScheduleMs: number, fromSendMs: number): void {
    if (outcome.type === 'accepted') {
      this.counts.acked += 1;
      this.#fromSchedule.record(fromScheduleMs);
      this.#ofSecond.record(fromScheduleMs);
      this.#fromSend.record(fromSendMs);
    } else if (outcome.type === 'refused') {
      const code = this.#refused.has(outcome.code) || this.#refused.size < MAX_CODES ? outcome.code : 'others';
      this.#refused.set(code, (this.#refused.get(code) ?? 0) + 1);
      this.#ofRefusals.record(fromScheduleMs);
    } else {
      this.counts.undecided += 1;
    }
  }

  otherResponse(name: keyof Tally['otherRequests'], hasSucceeded: boolean): void {
    this.otherRequests[hasSucceeded ? name : 'otherFailures'] += 1;
  }

  /** Returns what has happened since the previous call. */
  endSecond(): TallySecond {
    const { offered, acked } = this.counts;
    const previous = this.#previous;
    const second = previous.second + 1;
    const p99Ms = acked === previous.acked ? null : this.#ofSecond.percentile(99);
    this.#ofSecond.clear();
    this.#previous = { second, offered, acked };
    return { second, offered: offered - previous.offered, acked: acked - previous.acked, p99Ms };
  }

  result(): TallyResult {
    return {
      counts: { ...this.counts, refused: Object.fromEntries(this.#refused) },
      fromSchedule: latencyOf(this.#fromSchedule),
      fromSend: latencyOf(this.#fromSend),
      ofRefusals: this.#ofRefusals.figures(),
      generatorDelay: this.#delays.figures(),
      startDelay: this.#startDelays.figures(),
      generatorDelayP99Ms: this.#delays.percentile(99),
      otherRequests: this.otherRequests,
    };
  }
}
