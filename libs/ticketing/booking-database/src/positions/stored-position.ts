/**
 * The position of a consumer in the database (T15). The consumer moves it in the transaction that applies its records, and
 * commits the offsets to the broker afterwards. This class executes the consumer's steps of recovery-machine.ts.
 */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { AnyTopic, KafkaClient } from '@seatlog/kafka-client';
import { abortable, systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, type Logger, type Round, type RoundResult } from '@seatlog/service';
import { TARGET_BATCH_MS } from '../database-batches.ts';
import { ReplayBlockedError } from '../database-error.ts';
import { Patience } from '../patience.ts';
import { withStatementTimeout } from '../statement-timeout.ts';
import type { ConsumerIdentity } from './consumers.ts';
import {
  canContinue,
  correctedPositions,
  countDeleted,
  countRecords,
  gapsToEnd,
  hasLostRecords,
  type Position,
  type TopicLog,
} from './gaps.ts';
import type { Move, PositionRepository, Repositories } from './position-repository.ts';
import { compareWithLog } from './record-ids.ts';
import { begin, finish, mayContinue, type StoredRecovery, stepOf } from './recovery-machine.ts';
import { type Applied, movesPast, type Replay, replayGaps, type Store } from './replay.ts';
import { MAX_EVIDENCE_AGE_MS, type RestoreWatch } from './restore-watch.ts';

const CHECK_INTERVAL_MS = 2000;
/** While it waits for the other consumers, the shop is closed. */
const WAIT_MS = 250;
/** Only a comparison shows that the brokers have lost records. */
const COMPARISON_INTERVAL_MS = 30_000;
const REPORT_INTERVAL_MS = 2000;
/** A replay that cannot continue says why at this interval. */
const COMPLAINT_INTERVAL_MS = 30_000;
/** If the database slows down suddenly, the batch that is too large wastes this time before it is split. */
const BATCH_TIMEOUT_MS = 3 * TARGET_BATCH_MS;

export interface StoredPositionOptions<T extends AnyTopic> extends Pick<Replay<T>, 'topic' | 'replay'> {
  /** Names the position. */
  readonly name: string;
  readonly group: string;
  /**
   * What happens if retention has deleted records that the database lacks. `skip` is for consumers whose results follow from
   * other tables as well.
   */
  readonly onDeleted: 'stop' | 'skip';
}

/** The stored state does not allow the transaction. */
class PositionMovedError extends Error {
  readonly code = 'POSITION_MOVED';
}

export class StoredPosition<T extends AnyTopic> {
  readonly #positions: PositionRepository;
  readonly #watch: RestoreWatch;
  readonly #client: KafkaClient;
  readonly #logger: Logger;
  readonly #options: StoredPositionOptions<T>;
  readonly #identity: ConsumerIdentity;
  readonly #patience = new Patience();
  readonly #loop = new BackgroundLoop();
  /** The log at the last comparison, and the positions whose records it had. */
  #compared: { readonly log: TopicLog; readonly positions: readonly Position[]; readonly at: number } | null = null;
  /** The last move of each partition by this process. */
  readonly #moved = new Map<number, Move>();
  #advancedAt = -Infinity;
  #catchingUp: Promise<boolean> | null = null;
  #complainedAt = -Infinity;
  #remaining = 0;
  /** Receives the progress of a long replay, which would otherwise count as a stall. */
  #round: Round | null = null;

  constructor(
    positions: PositionRepository,
    watch: RestoreWatch,
    client: KafkaClient,
    logger: Logger,
    options: StoredPositionOptions<T>,
  ) {
    this.#positions = positions;
    this.#watch = watch;
    this.#client = client;
    this.#logger = logger;
    this.#options = options;
    this.#identity = { name: options.name, topic: options.topic.name, group: options.group };
    watch.add(this.#identity);
  }

  /** Number of records that are still to be replayed. */
  get remaining(): number {
    return this.#remaining;
  }

  /** Checks periodically, because a restore does not cause any record. */
  start(): void {
    const { name } = this.#options;
    let seen: unknown;
    const run = async (_signal: AbortSignal, round: Round): Promise<RoundResult> => {
      this.#round = round;
      const { standing, stored, evidence } = await this.#watch.check();
      const state = [stored.replayId, stored.positions.get(name), evidence.logs.get(name)];
      const isRecent = performance.now() - (this.#compared?.at ?? -Infinity) < COMPARISON_INTERVAL_MS;
      const hasChanged = standing !== 'current' || !isDeepStrictEqual(state, seen);
      if (!hasChanged && isRecent) return 'idle';
      seen = (await this.catchUp()) ? state : undefined;
      if (seen !== undefined || standing === 'current') return hasChanged ? undefined : 'idle';
      round.waitFor('the replay of the log');
      return WAIT_MS;
    };
    this.#loop.start({
      name: `replay of ${name}`,
      run,
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.#complain(error),
    });
  }

  /** A replay ends after its current transaction, and continues from there at the next start. */
  stop(): void {
    void this.#loop.stop();
  }

  /** Runs `work`, and moves the position past `records` in the same transaction. Waits until the database is current. */
  async advance<Result>(
    records: readonly Applied[],
    work: (repositories: Repositories) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const firsts = new Map(records.toReversed().map(({ partition, offset }) => [partition, offset]));
    const { name } = this.#options;
    const move = (): Promise<Result> => {
      const { evidence } = this.#watch;
      const allows = (before: StoredRecovery): boolean => {
        if (this.#compared === null || stepOf(name, before, evidence) !== 'apply') return false;
        const known = [...this.#compared.positions, ...this.#moved.values()];
        return canContinue(before.positions.get(name) ?? [], this.#compared.log, firsts, known);
      };
      return this.#move(movesPast(records), allows, work);
    };
    const aborted = AbortSignal.any([this.#loop.signal, ...(signal === undefined ? [] : [signal])]);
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

  /**
   * Takes the consumer's next step, and returns whether it has found the database current. Never rejects. The group has
   * passed all records before the offsets in `firsts`, even if it has not committed them.
   */
  catchUp(firsts: ReadonlyMap<number, number> = new Map()): Promise<boolean> {
    this.#catchingUp ??= this.#catchUp(firsts)
      .catch((error: unknown) => (this.#complain(error), false))
      .finally(() => (this.#catchingUp = null));
    return this.#catchingUp;
  }

  async #catchUp(firsts: ReadonlyMap<number, number>): Promise<boolean> {
    const { name } = this.#options;
    const log = await this.#compare();
    const partitions = log.partitions.map((each) => {
      const first = firsts.get(each.partition) ?? 0;
      return first > (each.committed ?? 0) ? { ...each, committed: first } : each;
    });
    const { stored, evidence } = await this.#watch.check(new Map([[name, { ...log, partitions }]]));
    const step = stepOf(name, stored, evidence);
    this.#remaining = stored.pending.includes(name)
      ? countRecords(gapsToEnd(stored.positions.get(name) ?? [], log))
      : 0;
    if (step === 'replay') await this.#replay(stored.replayId);
    return step === 'apply';
  }

  /** Sets the positions that no record moves. If the brokers have lost records, it reads their topic again (T17). */
  async #compare(): Promise<TopicLog> {
    const { name, topic } = this.#identity;
    const { positions, log } = await compareWithLog(this.#positions, this.#client, this.#identity);
    const corrected = correctedPositions(positions, log);
    const readAgain = (stored: StoredRecovery) => begin(stored, { replayId: randomUUID(), consumers: [name] });
    if (!hasLostRecords(positions, log)) await this.#positions.replace(name, positions, corrected);
    else if (await this.#positions.replaceAfterLoss(this.#identity, positions, corrected, readAgain)) {
      this.#logger.error({ consumer: name }, `the brokers have lost records of ${topic}; see \`seatlog recover\``);
    }
    const found = positions.filter(({ recordId }) => !log.lostRecordIds?.some((id) => id === recordId));
    this.#compared = { log, positions: found, at: performance.now() };
    return log;
  }

  async #replay(replayId: string | null): Promise<void> {
    const { name: consumer, topic, replay, onDeleted } = this.#options;
    // Only an end that is read after the id covers all that was published before the restore.
    const log = await this.#compare();
    const positions = await this.#positions.read(consumer);
    const gaps = gapsToEnd(positions, log);
    const [total, deleted] = [countRecords(gaps), countDeleted(gaps)];
    if (deleted > 0 && onDeleted === 'stop') {
      throw new ReplayBlockedError(
        `the database lacks ${deleted} records that retention has deleted from ${topic.name}, so the shop stays closed; restore a newer backup, or see \`seatlog recover --dry-run\``,
      );
    }
    const at = offsetsOf(positions);
    // Several instances may replay at the same time. Only the first one to store a batch continues. A backup that was made
    // during this replay has the same id, and may have earlier positions or none.
    const storeUntil =
      (moves: readonly Move[]): Store =>
      async (work) => {
        const { evidence } = this.#watch;
        const allows = (before: StoredRecovery): boolean =>
          mayContinue(consumer, replayId, before, evidence) &&
          isDeepStrictEqual(offsetsOf(before.positions.get(consumer) ?? []), at);
        const result = await this.#move(moves, allows, work);
        for (const { partition, offset } of moves) at.set(partition, offset);
        return result;
      };
    let reportedAt = -Infinity;
    const onApplied = (count: number): void => {
      this.#remaining -= count;
      this.#round?.advance();
      if (performance.now() - reportedAt < REPORT_INTERVAL_MS) return;
      reportedAt = performance.now();
      this.#logger.warn(
        { consumer, replayed: total - this.#remaining, total },
        'database is behind the log, replaying',
      );
    };
    this.#remaining = total;
    await replayGaps(this.#client, gaps, { topic, replay, storeUntil, onApplied, signal: this.#loop.signal });
    await storeUntil(gaps.map(({ partition, until }) => ({ partition, offset: until })))((repositories) =>
      repositories.positions.transition((stored) => (stored.replayId === replayId ? finish(stored, consumer) : stored)),
    );
    this.#remaining = 0;
    this.#logger.warn({ consumer, total, deleted }, 'database has caught up with the log');
    while (await this.#positions.forgetOutcomes()) this.#loop.signal.throwIfAborted();
  }

  async #move<Result>(
    moves: readonly Move[],
    allows: (before: StoredRecovery) => boolean,
    work: (repositories: Repositories) => Promise<Result>,
  ): Promise<Result> {
    const check = (before: StoredRecovery): void => {
      this.#watch.observe(before);
      if (!allows(before)) throw new PositionMovedError();
    };
    const result = await this.#positions.move(this.#options.name, moves, check, work);
    for (const each of moves) if (each.recordId) this.#moved.set(each.partition, each);
    return result;
  }

  #complain(error: unknown): void {
    if (this.#loop.signal.aborted || error instanceof PositionMovedError) return;
    if (performance.now() - this.#complainedAt < COMPLAINT_INTERVAL_MS) return;
    const { name: consumer } = this.#options;
    if (error instanceof ReplayBlockedError) this.#logger.error({ consumer }, error.message);
    else if (this.#remaining > 0) this.#logger.warn({ error, consumer }, 'cannot replay the log, retrying');
    // The health checks report a database or brokers that are unavailable.
    else return this.#logger.debug({ error, consumer }, 'cannot compare the database with the log');
    this.#complainedAt = performance.now();
  }
}

function offsetsOf(positions: readonly Position[]): Map<number, number> {
  return new Map(positions.map(({ partition, offset }) => [partition, offset]));
}
