/** Asks recovery-machine.ts for the next step of a consumer, periodically and on demand, and starts its replay. */
import { isDeepStrictEqual } from 'node:util';
import { REPLAY, ReplayBlockedError, waitForReplay } from '@seatlog/booking-database';
import type { AnyTopic } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';
import { BackgroundLoop, type Round, type RoundResult, STALL_MS, toReason } from '@seatlog/service';
import { type CheckedPosition, type PositionContext, PositionMovedError } from './checked-position.ts';
import type { ConsumerReplay } from './consumer-replay.ts';
import { servicesOf } from './consumers.ts';
import { countRecords, gapsToEnd } from './gaps.ts';
import { stepOf } from './recovery-machine.ts';

const CHECK_INTERVAL_MS = 2000;
/** While it waits for the other consumers, the shop is closed. */
export const WAIT_MS = 250;
/** A replay that cannot continue says why at this interval. */
const COMPLAINT_INTERVAL_MS = 30_000;

export class CatchUpLoop<T extends AnyTopic> {
  readonly #context: PositionContext;
  readonly #position: CheckedPosition;
  readonly #replay: ConsumerReplay<T>;
  readonly #loop = new BackgroundLoop();
  #catchingUp: Promise<boolean> | null = null;
  #complainedAt = -Infinity;
  #remaining = 0;
  /** The latest error of the steps that have failed in a row without progress, and the time of the first. */
  #failure: { readonly error: unknown; readonly since: number } | null = null;
  /** Receives the progress of a long replay, which would otherwise count as a stall. */
  #round: Round | null = null;

  constructor(context: PositionContext, position: CheckedPosition, replay: ConsumerReplay<T>) {
    this.#context = context;
    this.#position = position;
    this.#replay = replay;
  }

  /** Aborted by `stop`. */
  get signal(): AbortSignal {
    return this.#loop.signal;
  }

  /** Number of records that are still to be replayed. */
  get remaining(): number {
    return this.#remaining;
  }

  /** Throws if its replay keeps failing. */
  checkHealth(): void {
    if (this.#remaining === 0 || this.#failure === null || performance.now() - this.#failure.since < STALL_MS) return;
    throw new Error(toReason(errorMessage(this.#failure.error)));
  }

  /** Checks periodically, because a restore does not cause any record. */
  start(): void {
    const { name } = this.#context.identity;
    let seen: unknown;
    const run = async (_signal: AbortSignal, round: Round): Promise<RoundResult> => {
      this.#round = round;
      const { standing, stored, evidence } = await this.#context.watch.check();
      const state = [stored.replayId, stored.positions.get(name), evidence.logs.get(name)];
      const hasChanged = standing !== 'current' || !isDeepStrictEqual(state, seen);
      if (!hasChanged && !this.#position.isComparisonDue) return 'idle';
      seen = (await this.catchUp()) ? state : undefined;
      if (seen !== undefined || standing === 'current') return hasChanged ? undefined : 'idle';
      if (this.#failure !== null) throw this.#failure.error;
      waitForReplay(round, servicesOf(stored.pending).join(' and ') || 'all services');
      return WAIT_MS;
    };
    this.#loop.start({
      name: `replay of ${name}`,
      stallCode: REPLAY,
      run,
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.#complain(error),
    });
  }

  /** A replay ends after its current transaction, and continues from there at the next start. */
  stop(): void {
    void this.#loop.stop();
  }

  /**
   * Takes the consumer's next step, and returns whether it has found the database current. Never rejects. The group has
   * passed all records before the offsets in `firsts`, even if it has not committed them.
   */
  catchUp(firsts: ReadonlyMap<number, number> = new Map()): Promise<boolean> {
    this.#catchingUp ??= this.#catchUp(firsts)
      .catch((error: unknown) => (this.#fail(error), false))
      .finally(() => (this.#catchingUp = null));
    return this.#catchingUp;
  }

  async #catchUp(firsts: ReadonlyMap<number, number>): Promise<boolean> {
    const { name } = this.#context.identity;
    const log = await this.#position.compare();
    const partitions = log.partitions.map((each) => {
      const first = firsts.get(each.partition) ?? 0;
      return first > (each.committed ?? 0) ? { ...each, committed: first } : each;
    });
    const { stored, evidence } = await this.#context.watch.check(new Map([[name, { ...log, partitions }]]));
    const step = stepOf(name, stored, evidence);
    this.#remaining = stored.pending.includes(name)
      ? countRecords(gapsToEnd(stored.positions.get(name) ?? [], log))
      : 0;
    if (step === 'replay') {
      await this.#replay.run(stored.replayId, this.#loop.signal, (remaining) => {
        this.#remaining = remaining;
        this.#failure = null;
        this.#round?.advance();
      });
    }
    this.#failure = null;
    return step === 'apply';
  }

  #fail(error: unknown): void {
    const since = this.#failure?.since ?? performance.now();
    this.#failure = error instanceof PositionMovedError ? null : { error, since };
    this.#complain(error);
  }

  #complain(error: unknown): void {
    if (this.#loop.signal.aborted || error instanceof PositionMovedError) return;
    if (performance.now() - this.#complainedAt < COMPLAINT_INTERVAL_MS) return;
    const { name: consumer } = this.#context.identity;
    const { logger } = this.#context;
    if (error instanceof ReplayBlockedError) logger.error({ consumer }, error.message);
    else if (this.#remaining > 0) logger.warn({ error, consumer }, 'cannot replay the log, retrying');
    // The health checks report a database or brokers that are unavailable.
    else return logger.debug({ error, consumer }, 'cannot compare the database with the log');
    this.#complainedAt = performance.now();
  }
}
