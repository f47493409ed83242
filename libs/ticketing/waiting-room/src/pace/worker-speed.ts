/** How many seats the workers can confirm per second, estimated from their batches before a backlog forms (L18). Pure. */
import { MAX_SPEED_AGE_MS, type WorkerReport } from '@seatlog/booking';

/** The estimate uses the latest batches: those of `workMs` of work, within these counts. */
const RECENT = { min: 6, max: 40, workMs: 10_000 };
/** A worker that has been busy for this long is slow, so it gives an estimate after fewer batches. */
const ENOUGH_WORK_MS = 2000;
/** A full batch has as many seats as take this long, but at most `maxGrowth` times those of the largest one so far. */
const FULL_BATCH = { ms: 1000, maxGrowth: 10 };
/** A little below the median, so that the noise of a busy machine does not make a quick worker look slow. */
const SEAT_TIME_QUANTILE = 0.4;
/** In this time, a seat loses about two thirds of its weight in a worker's share of the work. */
const SHARE_DECAY_MS = 8000;

export interface Batch {
  readonly seats: number;
  readonly ms: number;
}

/**
 * A batch takes a fixed time plus a time per seat. A quick worker spends nearly all of its time on the fixed part, so it
 * can look busy at a tenth of its capacity. Batches of different sizes tell the two parts apart.
 */
export class WorkerSpeed {
  readonly #maxBatchSeats: number;
  /** Oldest first. */
  readonly #batches: Batch[] = [];
  #share = { recentSeats: 0, at: 0 };

  constructor(maxBatchSeats: number) {
    this.#maxBatchSeats = maxBatchSeats;
  }

  add(batch: Batch, at: number): void {
    const batches = this.#batches;
    if (at - this.#share.at > MAX_SPEED_AGE_MS) batches.length = 0;
    batches.push(batch);
    while (batches.length > (this.#workMs > RECENT.workMs ? RECENT.min : RECENT.max)) batches.shift();
    this.#share = { recentSeats: weightAt(this.#share, at) + batch.seats, at };
  }

  /** Returns null until there are enough batches. */
  report(): WorkerReport | null {
    const batches = this.#batches;
    if (batches.length < RECENT.min && this.#workMs < ENOUGH_WORK_MS) return null;
    const seatMs = msPerSeat(batches);
    const fixedMs = Math.max(
      0,
      quantile(
        batches.map(({ seats, ms }) => ms - seats * seatMs),
        0.5,
      ),
    );
    const largest = Math.max(...batches.map(({ seats }) => seats));
    const full = Math.max(
      largest,
      Math.min(FULL_BATCH.ms / seatMs, FULL_BATCH.maxGrowth * largest, this.#maxBatchSeats),
    );
    return { seatsPerSecond: (1000 * full) / Math.max(1, fixedMs + full * seatMs), ...this.#share };
  }

  get #workMs(): number {
    return this.#batches.reduce((sum, { ms }) => sum + ms, 0);
  }
}

/**
 * Returns the seats per second at which the first worker is saturated, or null without a report. The partitions decide
 * which share of the seats each worker gets, so their speeds do not simply add up. A stopped worker loses its share.
 */
export function speedOfWorkers(reports: readonly WorkerReport[]): number | null {
  if (reports.length === 0) return null;
  const latest = Math.max(...reports.map(({ at }) => at));
  const total = reports.reduce((sum, report) => sum + weightAt(report, latest), 0);
  return Math.min(...reports.map((report) => (report.seatsPerSecond * total) / weightAt(report, latest)));
}

function weightAt({ recentSeats, at }: Omit<WorkerReport, 'seatsPerSecond'>, now: number): number {
  return recentSeats * Math.exp(-Math.max(0, now - at) / SHARE_DECAY_MS);
}

/** Compares all pairs of batches, as the Theil-Sen estimator does, so that a stall or a cold start decides nothing. */
function msPerSeat(batches: readonly Batch[]): number {
  const slopes = batches.flatMap((small) =>
    batches.filter(({ seats }) => seats > small.seats).map(({ seats, ms }) => (ms - small.ms) / (seats - small.seats)),
  );
  const withoutFixedTime = quantile(
    batches.map(({ seats, ms }) => ms / seats),
    0.5,
  );
  if (slopes.length === 0) return withoutFixedTime;
  return Math.min(withoutFixedTime, Math.max(0, quantile(slopes, SEAT_TIME_QUANTILE)));
}

function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(share * values.length)] ?? 0;
}
