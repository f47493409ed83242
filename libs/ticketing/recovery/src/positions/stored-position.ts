/**
 * The position of a consumer in the database (T15). The consumer moves it in the transaction that applies its records, and
 * commits the offsets to the broker afterwards. This class applies new records, and leaves replays to its `CatchUpLoop`.
 */
import { Patience, TARGET_BATCH_MS, withStatementTimeout } from '@seatlog/booking-database';
import type { AnyTopic, ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { abortable, systemSleep } from '@seatlog/runtime';
import { type Logger, placeOf } from '@seatlog/service';
import { CatchUpLoop, WAIT_MS } from './catch-up-loop.ts';
import { CheckedPosition, type MoveCondition, type PositionContext, PositionMovedError } from './checked-position.ts';
import { ConsumerReplay, type ReplayOptions } from './consumer-replay.ts';
import { applyOrPark, type BatchHandler, type CallContext } from './parking.ts';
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
  readonly #context: PositionContext;
  readonly #position: CheckedPosition;
  readonly #loop: CatchUpLoop<T>;
  readonly #patience = new Patience();
  #advancedAt = -Infinity;
  #isWaitingForReplay = false;

  constructor(
    positions: PositionRepository,
    watch: RestoreWatch,
    client: KafkaClient,
    logger: Logger,
    options: StoredPositionOptions<T>,
  ) {
    const identity = { name: options.name, topic: options.topic.name, group: options.group };
    const context = { identity, positions, watch, client, logger };
    this.#context = context;
    this.#position = new CheckedPosition(context);
    this.#loop = new CatchUpLoop(context, this.#position, new ConsumerReplay(context, this.#position, options));
    watch.add(identity);
  }

  /** Number of records that are still to be replayed. */
  get remaining(): number {
    return this.#loop.remaining;
  }

  /** Whether the latest batch has found the database behind the log, and has not been applied since. */
  get isWaitingForReplay(): boolean {
    return this.#isWaitingForReplay;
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
   * Has the handler apply `records`, in a transaction that also moves the position past them, and that waits until the
   * database is current. Call it in a `@KafkaBatch` method with `databaseHandlerOptions`.
   */
  async consume(records: readonly ConsumedRecord<T>[], context: CallContext, handler: BatchHandler<T>): Promise<void> {
    const parked = await applyOrPark(records, context, handler, (work) =>
      this.#movePast(records, work, context.signal),
    );
    const [first] = parked;
    if (first === undefined) return;
    const { record, code, error } = first;
    const { identity, logger } = this.#context;
    const fields = { consumer: identity.name, records: parked.length, first: placeOf(record), code, error };
    logger.error(fields, 'cannot process records, so they are parked');
  }

  async #movePast<Result>(
    records: readonly Applied[],
    work: (repositories: Repositories) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const { identity, watch } = this.#context;
    const firsts = new Map(records.toReversed().map(({ partition, offset }) => [partition, offset]));
    const allows: MoveCondition = (before, evidence, isSpotCheck) =>
      stepOf(identity.name, before, evidence) === 'apply' && this.#position.isContinuedBy(firsts, before, isSpotCheck);
    const aborted = AbortSignal.any([this.#loop.signal, ...(signal === undefined ? [] : [signal])]);
    const move = (): Promise<Result> => {
      aborted.throwIfAborted();
      return this.#position.move(movesPast(records), allows, work);
    };
    for (let attempt = 1; ; attempt += 1) {
      // The transactions of a busy consumer keep the evidence fresh, so it does not wait for the brokers.
      if (performance.now() - this.#advancedAt >= MAX_EVIDENCE_AGE_MS) await abortable(watch.refresh(), aborted);
      try {
        const result = await (records.length === 1
          ? this.#patience.run(move)
          : withStatementTimeout(BATCH_TIMEOUT_MS, move));
        this.#advancedAt = performance.now();
        this.#isWaitingForReplay = false;
        return result;
      } catch (error) {
        if (!(error instanceof PositionMovedError)) throw error;
      }
      this.#isWaitingForReplay = true;
      if (attempt > 2) await systemSleep(WAIT_MS, aborted);
      await abortable(this.catchUp(firsts), aborted);
    }
  }

  /** See `CatchUpLoop.catchUp`. */
  catchUp(firsts?: ReadonlyMap<number, number>): Promise<boolean> {
    return this.#loop.catchUp(firsts);
  }
}
