/** Makes the worker as slow as an experiment asks for. A shop needs nothing in this folder. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { StoredPosition } from '@seatlog/recovery';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { ReservationPosition } from '../reservation-position.ts';

/** A longer time between two calls is a pause, such as a rebalance, and the worker does not make up for it. */
const MAX_OVERLAP_MS = 500;

type LabConfiguration = Pick<Configuration, 'SIMULATED_FILE'>;

/** Waits for each record before the transaction that stores it. To the worker, this looks like a slow database. */
@Injectable()
export class WorkPerSeat implements OnModuleInit {
  constructor(
    @Inject(StoredPosition) private readonly position: ReservationPosition,
    @Inject(CONFIGURATION) private readonly configuration: LabConfiguration,
  ) {}

  onModuleInit(): void {
    const { SIMULATED_FILE: file } = this.configuration;
    if (file === undefined) return;
    const consume = this.position.consume.bind(this.position);
    const readMs = (): number => (JSON.parse(readFileSync(file, 'utf8')) as { workPerSeatMs: number }).workPerSeatMs;
    const work = new Work(readMs);
    this.position.consume = (records, context, handler) =>
      consume(records, context, {
        ...handler,
        apply: (decoded, transaction) =>
          handler.apply(decoded, (statements) => work.waitFor(records).then(() => transaction(statements))),
      });
  }
}

/**
 * The work for a record begins when the record exists and the one before it is done. The time that the worker spends in its
 * real transaction and commit counts as a part of it, so that its rate does not depend on the machine.
 */
class Work {
  readonly #readMs: () => number;
  #doneAt = 0;

  constructor(readMs: () => number) {
    this.#readMs = readMs;
  }

  /** Reads the time for each record, so that a change also shortens a long batch. */
  async waitFor(records: readonly { readonly offset: number; readonly timestamp?: number }[]): Promise<void> {
    const [now, wallClock] = [performance.now(), Date.now()];
    for (const { timestamp = wallClock } of records) {
      const workMs = this.#readMs();
      if (workMs === 0) return;
      this.#doneAt = Math.max(this.#doneAt, now - MAX_OVERLAP_MS, now - Math.max(0, wallClock - timestamp)) + workMs;
      if (this.#doneAt > performance.now()) await sleep(this.#doneAt - performance.now());
    }
  }
}
