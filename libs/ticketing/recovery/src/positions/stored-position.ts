/**
 * The position of a consumer in the database (T15). The consumer moves it in the transaction that applies its records, and
 * commits the offsets to the broker afterwards. This class applies new records, and leaves replays to its `CatchUpLoop`.
 */
import { Patience, type RecordToPark, TARGET_BATCH_MS, withStatementTimeout } from '@seatlog/booking-database';
import type { AnyTopic, ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { abortable, systemSleep } from '@seatlog/runtime';
import { type Logger, placeOf } from '@seatlog/service';
import { CatchUpLoop, WAIT_MS } from './catch-up-loop.ts';
import { CheckedPosition, type MoveCondition, PositionMovedError } from './checked-position.ts';
import { ConsumerReplay, type ReplayOptions } from './consumer-replay.ts';
import { findUndecodable, parking } from './parking.ts';
import type { PositionRepository, Repositories } from './position-repository.ts';
import { stepOf } from './recovery-machine.ts';
import { type Applied, movesPast } from './replay.ts';
import { MAX_EVIDENCE_AGE_MS, type RestoreWatch } from './restore-watch.ts';

/** If the database slows down suddenly, the batch that is too large wastes this time before it is split. */
const BATCH_TIMEOUT_MS = 3 * TARGET_BATCH_MS;

export interface StoredPositionOptions<T extends AnyTopic> extends ReplayOptions<T> {
  /** Names the position. */
  readonly name: string;
  readonly group: string;
}

export class StoredPosition<T extends AnyTopic> {
  readonly #name: string;
  readonly #watch: RestoreWatch;
  readonly #logger: Logger;
  readonly #position: CheckedPosition;
  readonly #loop: CatchUpLoop<T>;
  readonly #patience = new Patience();
  #advancedAt = -Infinity;

  constructor(
    positions: PositionRepository,
    watch: RestoreWatch,
    client: KafkaClient,
    logger: Logger,
    options: StoredPositionOptions<T>,
  ) {
    const identity = { name: options.name, topic: options.topic.name, group: options.group };
    const context = { identity, positions, watch, client, logger };
    this.#name = options.name;
    this.#watch = watch;
    this.#logger = logger;
    this.#position = new CheckedPosition(context);
    this.#loop = new CatchUpLoop(context, this.#position, new ConsumerReplay(context, this.#position, options));
    watch.add(identity);
  }

  /** Number of records that are still to be replayed. */
  get remaining(): number {
    return this.#loop.remaining;
  }

  checkHealth(): void {
    this.#loop.checkHealth();
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#loop.stop();
  }

  /**
   * Runs `work`, and moves the position past `records` in the same transaction. Waits until the database is current.
   * The transaction also parks the records that cannot be decoded, so `work` must leave them out with `isDecodable`.
   */
  async advance<Result>(
    records: readonly ConsumedRecord<T>[],
    work: (repositories: Repositories) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const failures = findUndecodable(records);
    const result = await parking(failures, (all) => this.#movePast(records, all, signal))(work);
    const [first] = failures;
    if (first !== undefined) {
      const fields = { records: failures.length, first: placeOf(first.record), cause: first.message };
      this.#logger.error(fields, 'cannot process records, because they cannot be decoded');
    }
    return result;
  }

  async #movePast<Result>(
    records: readonly Applied[],
    work: (repositories: Repositories) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const firsts = new Map(records.toReversed().map(({ partition, offset }) => [partition, offset]));
    const allows: MoveCondition = (before, evidence, isSpotCheck) =>
      stepOf(this.#name, before, evidence) === 'apply' && this.#position.isContinuedBy(firsts, before, isSpotCheck);
    const aborted = AbortSignal.any([this.#loop.signal, ...(signal === undefined ? [] : [signal])]);
    const move = (): Promise<Result> => {
      signal?.throwIfAborted();
      return this.#position.move(movesPast(records), allows, work);
    };
    for (let attempt = 1; ; attempt += 1) {
      // The transactions of a busy consumer keep the evidence fresh, so it does not wait for the brokers.
      if (performance.now() - this.#advancedAt >= MAX_EVIDENCE_AGE_MS) await abortable(this.#watch.refresh(), aborted);
      try {
        const result = await (records.length === 1
          ? this.#patience.run(move)
          : withStatementTimeout(BATCH_TIMEOUT_MS, move));
        this.#advancedAt = performance.now();
        return result;
      } catch (error) {
        if (!(error instanceof PositionMovedError)) throw error;
      }
      if (attempt > 2) await systemSleep(WAIT_MS, aborted);
      await abortable(this.catchUp(firsts), aborted);
    }
  }

  /** Moves the position past a record that can never be applied, and stores it as a dead letter (T7). */
  park(failed: RecordToPark & { readonly record: Applied }): Promise<void> {
    return parking([failed], (work) => this.#movePast([failed.record], work))(async () => {});
  }

  /** See `CatchUpLoop.catchUp`. */
  catchUp(firsts?: ReadonlyMap<number, number>): Promise<boolean> {
    return this.#loop.catchUp(firsts);
  }
}
