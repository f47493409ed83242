/** The step `replay` of recovery-machine.ts: finds the records that the database lacks, has them applied, and finishes. */
import { isDeepStrictEqual } from 'node:util';
import { ReplayBlockedError } from '@seatlog/booking-database';
import type { AnyTopic } from '@seatlog/kafka-client';
import type { CheckedPosition, MoveCondition, PositionContext } from './checked-position.ts';
import { countDeleted, countRecords, gapsToEnd, type Position } from './gaps.ts';
import { finish, mayContinue } from './recovery-machine.ts';
import { type Replay, replayGaps } from './replay.ts';

const REPORT_INTERVAL_MS = 2000;

export interface ReplayOptions<T extends AnyTopic> extends Pick<Replay<T>, 'topic' | 'replay'> {
  /**
   * What happens if retention has deleted records that the database lacks. `skip` is for consumers whose results follow from
   * other tables as well.
   */
  readonly onDeleted: 'stop' | 'skip';
}

export class ConsumerReplay<T extends AnyTopic> {
  readonly #context: PositionContext;
  readonly #position: CheckedPosition;
  readonly #options: ReplayOptions<T>;

  constructor(context: PositionContext, position: CheckedPosition, options: ReplayOptions<T>) {
    this.#context = context;
    this.#position = position;
    this.#options = options;
  }

  /** `onProgress` receives the number of remaining records after each transaction. */
  async run(replayId: string | null, signal: AbortSignal, onProgress: (remaining: number) => void): Promise<void> {
    const { identity, positions, client, logger } = this.#context;
    const { topic, replay, onDeleted } = this.#options;
    const consumer = identity.name;
    // Only an end that is read after the id covers all that was published before the restore.
    const log = await this.#position.compare();
    const start = await positions.read(consumer);
    const gaps = gapsToEnd(start, log);
    const total = countRecords(gaps);
    const deleted = countDeleted(gaps);
    if (deleted > 0 && onDeleted === 'stop') {
      throw new ReplayBlockedError(
        `the database lacks ${deleted} records that retention has deleted from ${topic.name}, so the shop stays closed; restore a newer backup, or see \`seatlog recover --dry-run\``,
      );
    }
    const storeUntil = this.#storeFrom(start, replayId);
    await replayGaps(client, gaps, { topic, replay, storeUntil, onApplied: this.#reporter(total, onProgress), signal });
    await storeUntil(gaps.map(({ partition, until }) => ({ partition, offset: until })))((repositories) =>
      repositories.positions.transition((stored) => (stored.replayId === replayId ? finish(stored, consumer) : stored)),
    );
    onProgress(0);
    logger.warn({ consumer, total, deleted }, 'database has caught up with the log');
    while (await positions.forgetOutcomes()) signal.throwIfAborted();
  }

  /**
   * Several instances may replay at the same time. Only the first one to store a batch continues. A backup that was made
   * during this replay has the same id, and may have earlier positions or none.
   */
  #storeFrom(start: readonly Position[], replayId: string | null): Replay<T>['storeUntil'] {
    const { name } = this.#context.identity;
    const at = offsetsOf(start);
    const allows: MoveCondition = (before, evidence) =>
      mayContinue(name, replayId, before, evidence) &&
      isDeepStrictEqual(offsetsOf(before.positions.get(name) ?? []), at);
    return (moves) => async (work) => {
      const result = await this.#position.move(moves, allows, work);
      for (const { partition, offset } of moves) at.set(partition, offset);
      return result;
    };
  }

  #reporter(total: number, onProgress: (remaining: number) => void): Replay<T>['onApplied'] {
    const { identity, logger } = this.#context;
    let replayed = 0;
    let reportedAt = -Infinity;
    return (count) => {
      replayed += count;
      onProgress(total - replayed);
      if (performance.now() - reportedAt < REPORT_INTERVAL_MS) return;
      reportedAt = performance.now();
      logger.warn({ consumer: identity.name, replayed, total }, 'database is behind the log, replaying');
    };
  }
}

function offsetsOf(positions: readonly Position[]): Map<number, number> {
  return new Map(positions.map(({ partition, offset }) => [partition, offset]));
}
