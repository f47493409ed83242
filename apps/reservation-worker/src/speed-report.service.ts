import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { WorkerSpeed } from '@seatlog/waiting-room';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';

const MIN_INTERVAL_MS = 500;
/** Committing a batch and fetching the next one take at most this long. A longer gap is a pause, such as a rebalance. */
const MAX_HANDOVER_MS = 500;

/** Tells the waiting room how fast this worker is, so that buyers wait in the queue and not after paying (L18). */
@Injectable()
export class SpeedReportService {
  readonly #worker = randomUUID();
  readonly #speed: WorkerSpeed;
  /** Both times are by `performance.now()`. */
  #finishedAt = 0;
  /** Infinity while a report is in flight. */
  #nextReportAt = 0;

  constructor(
    private readonly seatLock: SeatLock,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'BATCH_MAX_RECORDS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#speed = new WorkerSpeed(configuration.BATCH_MAX_RECORDS);
  }

  /** Takes a batch that has just been stored, and its start by `performance.now()`. It never waits for Redis. */
  add(records: readonly { readonly timestamp: number }[], startedAt: number): void {
    const now = performance.now();
    const writtenAt = now - (Date.now() - (records[0]?.timestamp ?? 0));
    // The time counts from when the worker could have begun, so that it includes the commit and the fetch.
    const readyAt = Math.max(this.#finishedAt, writtenAt, startedAt - MAX_HANDOVER_MS);
    this.#speed.add({ seats: records.length, ms: now - Math.min(startedAt, readyAt) }, now);
    this.#finishedAt = now;
    const report = now >= this.#nextReportAt ? this.#speed.report() : null;
    if (report === null) return;
    this.#nextReportAt = Infinity;
    void this.seatLock.workerReports
      .save(this.#worker, { ...report, at: Date.now() })
      .catch((error: unknown) => this.logger.debug({ error }, 'cannot report the speed'))
      .finally(() => (this.#nextReportAt = now + MIN_INTERVAL_MS));
  }
}
