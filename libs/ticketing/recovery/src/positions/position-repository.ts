import {
  anyOf,
  applyShopChanges,
  type BookingDatabase,
  CancellationRepository,
  ContactRepository,
  DatabaseBehindError,
  databaseNow,
  databaseTime,
  DeadLetterRepository,
  inTransaction,
  isReplaying,
  MailRepository,
  OrderRepository,
  PaymentRepository,
  repositoryOf,
} from '@seatlog/booking-database';
import { type RawBuilder, sql } from 'kysely';
import type { Position } from './gaps.ts';
import type { RecoveryState, StoredRecovery } from './recovery-machine.ts';
import { type Scope, SPOT_PARTITIONS } from './spot-check.ts';

const OUTCOMES_PER_STATEMENT = 5000;

class ChangeRepository extends repositoryOf({ applyShopChanges }) {}

/** Repositories whose statements all run in the transaction that moves the position. */
export interface Repositories {
  readonly orders: OrderRepository;
  readonly cancellations: CancellationRepository;
  readonly payments: PaymentRepository;
  readonly deadLetters: DeadLetterRepository;
  readonly contacts: ContactRepository;
  readonly mails: MailRepository;
  readonly changes: ChangeRepository;
  readonly positions: PositionRepository;
}

export interface Move {
  readonly partition: number;
  /** The offset after the last record of the transaction. */
  readonly offset: number;
  /** Of that record. Missing if the position only passes offsets without records. */
  readonly recordId?: string;
}

/** A row of `log_losses`. */
export interface LogLoss {
  readonly id: number;
  readonly topic: string;
  readonly noticedAt: Date;
  readonly repairedAt: Date | null;
  readonly rejectedOrders: number;
}

const columns = sql`partition, topic_id AS "topicId", next_offset AS "offset", record_id AS "recordId"`;

/** Returns the row of `recovery`, with the positions that `rows` selects. */
function selectRecovery(rows: RawBuilder<unknown>): RawBuilder<RecoveryRow> {
  return sql`
    SELECT published_until AS "publishedUntil", replay_id AS "replayId", pending,
           to_json(ARRAY(SELECT p FROM (SELECT consumer, ${columns} FROM ${rows} ORDER BY partition) AS p)) AS positions
    FROM recovery`;
}

/** Selects all positions if there is no scope. */
function positionsIn(scope: Scope | undefined): RawBuilder<unknown> {
  if (scope === undefined) return sql`log_positions`;
  const ofPartitions = scope.isSpotCheck ? sql`AND partition < ${sql.lit(SPOT_PARTITIONS)}` : sql``;
  return sql`(SELECT * FROM log_positions WHERE consumer = ANY(${scope.consumers}::text[]) ${ofPartitions}) AS scoped`;
}

type RecoveryRow = RecoveryState & { readonly positions: readonly (Position & { readonly consumer: string })[] };

function toRecovery([row]: readonly RecoveryRow[]): StoredRecovery {
  if (row === undefined) throw new DatabaseBehindError('the table recovery is empty, so a restore is not complete');
  return { ...row, positions: Map.groupBy(row.positions, ({ consumer }) => consumer) };
}

/** The tables `recovery`, `log_positions` and `log_losses`. */
export class PositionRepository {
  readonly #database: BookingDatabase;

  constructor(database: BookingDatabase) {
    this.#database = database;
  }

  read(consumer: string): Promise<Position[]> {
    return this.#database
      .selectFrom('log_positions')
      .select(['partition', 'topic_id as topicId', 'next_offset as offset', 'record_id as recordId'])
      .where('consumer', '=', consumer)
      .orderBy('partition')
      .execute();
  }

  async readRecovery(scope?: Scope): Promise<StoredRecovery> {
    return toRecovery((await selectRecovery(positionsIn(scope)).execute(this.#database)).rows);
  }

  /** Stores the state that `next` returns. `now` is the time of the database. Transitions wait for each other. */
  transition(next: (stored: StoredRecovery, now: number) => RecoveryState): Promise<void> {
    return inTransaction(this.#database, async (transaction) => {
      const lock = transaction.selectFrom('recovery').select(databaseTime.as('now')).forNoKeyUpdate();
      const now = (await lock.executeTakeFirst())?.now ?? 0;
      const { publishedUntil, replayId, pending } = next(await new PositionRepository(transaction).readRecovery(), now);
      const isCurrent = sql`${pending.length === 0}::boolean`;
      await sql`
        UPDATE recovery SET published_until = ${publishedUntil}, replay_id = ${replayId}, pending = ${pending}::text[],
          began_at = CASE WHEN NOT ${isCurrent} THEN coalesce(began_at, now()) END,
          replays = CASE WHEN ${isCurrent} AND began_at IS NOT NULL
                         THEN replays || tstzrange(began_at, greatest(began_at, now()), '[]') ELSE replays END`.execute(
        transaction,
      );
    });
  }

  /** Deletes some of the outcomes that a finished replay has collected. Returns false if there were none. */
  async forgetOutcomes(): Promise<boolean> {
    const { numAffectedRows } = await sql`
      DELETE FROM published_outcomes
      WHERE NOT ${isReplaying} AND ctid = ANY(ARRAY(SELECT ctid FROM published_outcomes LIMIT ${OUTCOMES_PER_STATEMENT}))`.execute(
      this.#database,
    );
    return Number(numAffectedRows) > 0;
  }

  /** Skips each position that another process has changed since `before` was read. Returns whether it has set any. */
  async replace(consumer: string, before: readonly Position[], after: readonly Position[]): Promise<boolean> {
    if (after.length === 0) return false;
    const { rows } = await sql`
      INSERT INTO log_positions AS stored (consumer, partition, topic_id, next_offset)
      SELECT ${consumer}, * FROM jsonb_to_recordset(${JSON.stringify(after)}::jsonb)
        AS changed (partition integer, "topicId" text, "offset" bigint)
      ORDER BY partition
      ON CONFLICT (consumer, partition) DO UPDATE
      SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, record_id = NULL
      WHERE ${JSON.stringify(before)}::jsonb @> jsonb_build_array(jsonb_build_object(
        'partition', stored.partition, 'topicId', stored.topic_id, 'offset', stored.next_offset))
      RETURNING partition`.execute(this.#database);
    return rows.length > 0;
  }

  /** Like `replace`, and records in the same transaction that the log lacks records, and makes the transition. */
  replaceAfterLoss(
    { name, topic }: { readonly name: string; readonly topic: string },
    before: readonly Position[],
    after: readonly Position[],
    next?: (stored: StoredRecovery) => RecoveryState,
  ): Promise<boolean> {
    return inTransaction(this.#database, async (transaction) => {
      if (!(await new PositionRepository(transaction).replace(name, before, after))) return false;
      // The former topic may have had more partitions.
      const topicId = after[0]?.topicId ?? null;
      await transaction
        .deleteFrom('log_positions')
        .where('consumer', '=', name)
        .where('topic_id', '<>', topicId)
        .execute();
      await new PositionRepository(transaction).addLoss(topic);
      if (next !== undefined) await new PositionRepository(transaction).transition(next);
      return true;
    });
  }

  /** Makes a worker repair what the lost records were to cause. */
  async addLoss(topic: string): Promise<void> {
    await this.#database.insertInto('log_losses').values({ topic }).execute();
  }

  /** Oldest first. */
  readLosses(): Promise<LogLoss[]> {
    return this.#database
      .selectFrom('log_losses')
      .select([
        'id',
        'topic',
        'noticed_at as noticedAt',
        'repaired_at as repairedAt',
        'rejected_orders as rejectedOrders',
      ])
      .orderBy('id')
      .execute();
  }

  /** Adds the rejected orders to the first of these losses. */
  async markRepaired(ids: readonly number[], rejectedOrders: number): Promise<void> {
    await this.#database
      .updateTable('log_losses')
      .set('repaired_at', databaseNow)
      .set('rejected_orders', (eb) =>
        eb
          .case()
          .when('id', '=', ids[0] ?? 0)
          .then(eb('rejected_orders', '+', rejectedOrders))
          .elseRef('rejected_orders')
          .end(),
      )
      .where('id', '=', anyOf(ids))
      .execute();
  }

  /**
   * Moves positions forward and runs `work`, in one transaction. `check` gets the state before, with the positions that are
   * moved or in the `scope`, and throws to prevent both.
   */
  move<T>(
    consumer: string,
    moves: readonly Move[],
    check: (before: StoredRecovery) => void,
    work: (repositories: Repositories) => Promise<T>,
    scope?: Scope,
  ): Promise<T> {
    return inTransaction(this.#database, async (transaction) => {
      // The outer query does not see the update. For the rows that it moves, it sees the locked, latest version.
      const { rows } = await sql<RecoveryRow>`
        WITH wanted AS (
          SELECT * FROM jsonb_to_recordset(${JSON.stringify(moves)}::jsonb)
            AS move (partition integer, "offset" bigint, "recordId" text)
        ), locked AS MATERIALIZED (
          SELECT * FROM log_positions WHERE consumer = ${consumer} AND partition IN (SELECT partition FROM wanted)
          ORDER BY partition FOR NO KEY UPDATE
        ), moved AS (
          UPDATE log_positions AS stored SET next_offset = wanted."offset", record_id = coalesce("recordId", locked.record_id)
          FROM locked JOIN wanted USING (partition)
          WHERE stored.consumer = ${consumer} AND stored.partition = locked.partition AND wanted."offset" >= locked.next_offset
        )
        ${selectRecovery(sql`(
          TABLE locked UNION ALL
          SELECT * FROM ${positionsIn(scope)} WHERE consumer <> ${consumer} OR partition NOT IN (SELECT partition FROM wanted)
        ) AS before`)}`.execute(transaction);
      check(toRecovery(rows));
      return work({
        orders: new OrderRepository(transaction),
        cancellations: new CancellationRepository(transaction),
        payments: new PaymentRepository(transaction),
        deadLetters: new DeadLetterRepository(transaction),
        contacts: new ContactRepository(transaction),
        mails: new MailRepository(transaction),
        changes: new ChangeRepository(transaction),
        positions: new PositionRepository(transaction),
      });
    });
  }
}
