/** Compares the stored position of one consumer with the log, and moves it only if the stored state allows that. */
import { randomUUID } from 'node:crypto';
import type { KafkaClient } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import type { ConsumerIdentity } from './consumers.ts';
import { canContinue, correctedPositions, hasLostRecords, type Position, type TopicLog } from './gaps.ts';
import type { Move, PositionRepository, Repositories } from './position-repository.ts';
import { compareWithLog } from './record-ids.ts';
import { begin, type Evidence, type StoredRecovery } from './recovery-machine.ts';
import type { RestoreWatch } from './restore-watch.ts';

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

export type MoveCondition = (before: StoredRecovery, evidence: Evidence) => boolean;

export class CheckedPosition {
  readonly #context: PositionContext;
  /** The log at the last comparison, and the positions whose records it had. */
  #compared: { readonly log: TopicLog; readonly positions: readonly Position[]; readonly at: number } | null = null;
  /** The last move of each partition by this process. */
  readonly #moved = new Map<number, Move>();

  constructor(context: PositionContext) {
    this.#context = context;
  }

  get isComparisonDue(): boolean {
    return performance.now() - (this.#compared?.at ?? -Infinity) >= COMPARISON_INTERVAL_MS;
  }

  /** Whether the records at the offsets in `firsts` continue the stored position, in the log that was last compared. */
  isContinuedBy(firsts: ReadonlyMap<number, number>, stored: StoredRecovery): boolean {
    if (this.#compared === null) return false;
    const known = [...this.#compared.positions, ...this.#moved.values()];
    return canContinue(stored.positions.get(this.#context.identity.name) ?? [], this.#compared.log, firsts, known);
  }

  /** Sets the positions that no record moves. If the brokers have lost records, it reads their topic again (T17). */
  async compare(): Promise<TopicLog> {
    const { identity, positions: repository, client, logger } = this.#context;
    const { name, topic } = identity;
    const { positions, log } = await compareWithLog(repository, client, identity);
    const corrected = correctedPositions(positions, log);
    const readAgain = (stored: StoredRecovery) => begin(stored, { replayId: randomUUID(), consumers: [name] });
    if (!hasLostRecords(positions, log)) await repository.replace(name, positions, corrected);
    else if (await repository.replaceAfterLoss(identity, positions, corrected, readAgain)) {
      logger.error({ consumer: name }, `the brokers have lost records of ${topic}; see \`seatlog recover\``);
    }
    const found = positions.filter(({ recordId }) => !log.lostRecordIds?.some((id) => id === recordId));
    this.#compared = { log, positions: found, at: performance.now() };
    return log;
  }

  /** Runs `work` in the transaction that moves the position. Throws a `PositionMovedError` unless `allows` holds there. */
  async move<Result>(
    moves: readonly Move[],
    allows: MoveCondition,
    work: (repositories: Repositories) => Promise<Result>,
  ): Promise<Result> {
    const { identity, positions, watch } = this.#context;
    // The evidence must be older than the stored state with which it is compared.
    const { evidence } = watch;
    const check = (before: StoredRecovery): void => {
      watch.observe(before);
      if (!allows(before, evidence)) throw new PositionMovedError();
    };
    const result = await positions.move(identity.name, moves, check, work);
    for (const each of moves) if (each.recordId) this.#moved.set(each.partition, each);
    return result;
  }
}
