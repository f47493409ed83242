/** Compares the stored position of one consumer with the log, and moves it only if the stored state allows that. */
import { randomUUID } from 'node:crypto';
import type { KafkaClient } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import type { ConsumerIdentity } from './consumers.ts';
import { byPartition, canContinue, correctedPositions, hasLostRecords, type Position, type TopicLog } from './gaps.ts';
import type { Move, PositionRepository, Repositories } from './position-repository.ts';
import { compareWithLog } from './record-ids.ts';
import { begin, type Evidence, standingOf, type StoredRecovery } from './recovery-machine.ts';
import type { RestoreWatch } from './restore-watch.ts';
import { planCheck, SPOT_PARTITIONS, spotsOf } from './spot-check.ts';

/** Only a comparison shows that the brokers have lost records. */
const COMPARISON_INTERVAL_MS = 30_000;

/** The stored state does not allow the transaction. */
export class PositionMovedError extends Error {
  readonly code = 'POSITION_MOVED';
}

export interface PositionContext {
  readonly identity: ConsumerIdentity;
  readonly positions: PositionRepository;
  readonly watch: RestoreWatch;
  readonly client: KafkaClient;
  readonly logger: Logger;
}

export type MoveCondition = (before: StoredRecovery, evidence: Evidence, isSpotCheck: boolean) => boolean;

export class CheckedPosition {
  readonly #context: PositionContext;
  /** The log at the last comparison, and the positions whose records it had. */
  #compared: { readonly log: TopicLog; readonly positions: ReadonlyMap<number, Position> } | null = null;
  /** When a comparison last read the records of all positions. */
  #fullyComparedAt = -Infinity;
  /** The last move of each partition by this process. */
  readonly #moved = new Map<number, Move>();

  constructor(context: PositionContext) {
    this.#context = context;
  }

  get isComparisonDue(): boolean {
    return performance.now() - this.#fullyComparedAt >= COMPARISON_INTERVAL_MS;
  }

  /** Whether the records at the offsets in `firsts` continue the stored position, in the log that was last compared. */
  isContinuedBy(firsts: ReadonlyMap<number, number>, stored: StoredRecovery, isSpotCheck: boolean): boolean {
    if (this.#compared === null) return false;
    const known = [...firsts.keys()].flatMap((partition) => this.#knownIn(partition));
    const log = isSpotCheck ? spotsOf(this.#compared.log) : this.#compared.log;
    return canContinue(stored.positions.get(this.#context.identity.name) ?? [], log, firsts, known);
  }

  /** Sets the positions that no record moves. If the brokers have lost records, it reads their topic again (T17). */
  async compare(): Promise<TopicLog> {
    const { identity, positions: repository, logger } = this.#context;
    const { name, topic } = identity;
    const { positions, log } = await this.#compareWithLog();
    const corrected = correctedPositions(positions, log);
    const readAgain = (stored: StoredRecovery) => begin(stored, { replayId: randomUUID(), consumers: [name] });
    if (!hasLostRecords(positions, log)) await repository.replace(name, positions, corrected);
    else if (await repository.replaceAfterLoss(identity, positions, corrected, readAgain)) {
      logger.error({ consumer: name }, `the brokers have lost records of ${topic}; see \`seatlog recover\``);
    }
    const found = positions.filter(({ recordId }) => !log.lostRecordIds?.some((id) => id === recordId));
    this.#compared = { log, positions: byPartition(found) };
    return log;
  }

  /** Runs `work` in the transaction that moves the position. Throws a `PositionMovedError` unless `allows` holds there. */
  async move<Result>(
    moves: readonly Move[],
    allows: MoveCondition,
    work: (repositories: Repositories) => Promise<Result>,
  ): Promise<Result> {
    if (this.#context.watch.wasJustCurrent) {
      try {
        return await this.#move(moves, allows, work, true);
      } catch (error) {
        if (!(error instanceof PositionMovedError)) throw error;
      }
    }
    return this.#move(moves, allows, work, false);
  }

  async #move<Result>(
    moves: readonly Move[],
    allows: MoveCondition,
    work: (repositories: Repositories) => Promise<Result>,
    isSpotCheck: boolean,
  ): Promise<Result> {
    const { identity, positions, watch } = this.#context;
    const startedAt = performance.now();
    // The evidence must be older than the stored state with which it is compared.
    const { evidence, scope } = planCheck(watch.evidence, isSpotCheck);
    const check = (before: StoredRecovery): void => {
      watch.observe(before);
      if (isSpotCheck && !watch.wasJustCurrent) throw new PositionMovedError();
      watch.noteStanding(standingOf(before, evidence), startedAt);
      if (!allows(before, evidence, isSpotCheck)) throw new PositionMovedError();
    };
    const result = await positions.move(identity.name, moves, check, work, scope);
    for (const each of moves) if (each.recordId) this.#moved.set(each.partition, each);
    return result;
  }

  /**
   * Reading the record of a position costs a request. Between full comparisons, a record that this process has seen is
   * therefore not read again while it is the last one of its partition.
   */
  async #compareWithLog(): ReturnType<typeof compareWithLog> {
    const { identity, positions, client } = this.#context;
    if (!this.isComparisonDue) {
      const isKnown = (partition: number, recordId: string): boolean =>
        partition >= SPOT_PARTITIONS && this.#knownIn(partition).some((known) => known.recordId === recordId);
      const compared = await compareWithLog(positions, client, identity, isKnown);
      if (!hasLostRecords(compared.positions, compared.log)) return compared;
    }
    const compared = await compareWithLog(positions, client, identity);
    this.#fullyComparedAt = performance.now();
    return compared;
  }

  /** The positions of a partition whose records this process has seen in the log. */
  #knownIn(partition: number): Pick<Position, 'recordId'>[] {
    return [this.#compared?.positions.get(partition), this.#moved.get(partition)].filter((one) => one !== undefined);
  }
}
