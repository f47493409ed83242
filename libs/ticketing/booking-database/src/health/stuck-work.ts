/** What an operator must know about background work: the loops that have stalled (T20), and the items that keep failing (T21). */
import type { Round, Stall } from '@seatlog/service';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs, databaseNow } from '../connection/expressions.ts';

/** One or two failures in a row are routine. */
export const STUCK_AFTER_ATTEMPTS = 3;
const MAX_GROUPS = 20;

export interface ServiceStall extends Stall {
  readonly service: string;
}

/** The items of one kind that fail with the same code. */
export interface FailingGroup {
  readonly kind: 'outbox' | 'payment' | 'mail';
  /** Has few values, so that it can be the label of a metric. */
  readonly code: string;
  readonly count: number;
  /** The age of the oldest item, which the other fields describe. */
  readonly sinceMs: number;
  /** The id of a message in the outbox, or else of the order. */
  readonly id: string;
  /** That of a mail can contain its address. */
  readonly error: string;
}

export const FAILING_REMEDIES: Readonly<Record<FailingGroup['kind'], string>> = {
  outbox: 'Only later messages with the same key wait. Correct the cause, and the relay publishes them within seconds.',
  payment: 'Other payments continue. Correct the cause, or close the payment in the sale of its event.',
  mail: 'Other mails continue. Correct the cause, or the address of the order, and the next attempt sends it.',
};

/** The codes of the stalls of a replay, and of the work that waits for one. */
export const REPLAY = 'REPLAY';
const AWAITS_REPLAY = 'AWAITS_REPLAY';

/** The code of a row that reports no stall, but the clock of a service. Its name is that of the machine. */
export const WRONG_CLOCK = 'WRONG_CLOCK';

const isReplay = ({ code }: Stall): boolean => code === REPLAY;

/** `services` names those that have not finished it. */
export function waitForReplay(round: Pick<Round, 'waitFor'>, services?: string): void {
  round.waitFor(`the replay of the log${services === undefined ? '' : ` by ${services}`}`, AWAITS_REPLAY);
}

export function remedyOf(stall: ServiceStall): string {
  const remedy = `It continues by itself once the cause is gone. The log of ${stall.service} has the details.`;
  if (!isReplay(stall)) return remedy;
  return `The shop is closed until the replay ends, and seatlog recover shows what is left. ${remedy}`;
}

export async function announceStalls(
  database: BookingDatabase,
  service: string,
  stalls: readonly Stall[],
  forMs: number,
): Promise<void> {
  await sql`
    INSERT INTO stalls (service, name, since, reason, code, valid_until)
    SELECT DISTINCT ON (name) ${service}, name, now() - "sinceMs" * interval '1 millisecond', reason, coalesce(code, ''),
           now() + ${forMs} * interval '1 millisecond'
    FROM jsonb_to_recordset(${JSON.stringify(stalls)}::jsonb) AS stall (name text, "sinceMs" float8, reason text, code text)
    ORDER BY name
    ON CONFLICT (service, name) DO UPDATE
    SET since = excluded.since, reason = excluded.reason, code = excluded.code, valid_until = excluded.valid_until`.execute(
    database,
  );
}

/** A replay that fails comes first. The loops that only wait for it are left out, because they would hide the cause. */
export async function readStalls(database: BookingDatabase): Promise<ServiceStall[]> {
  const rows = await database
    .selectFrom('stalls')
    .select(({ ref }) => ['service', 'name', 'reason', 'code', ageMs(ref('since')).as('sinceMs')])
    .where('valid_until', '>', databaseNow)
    .where('code', '<>', WRONG_CLOCK)
    .orderBy('since')
    .execute();
  const causes = rows.filter(({ code }) => code !== AWAITS_REPLAY);
  return causes.some(isReplay) ? [...causes.filter(isReplay), ...causes.filter((stall) => !isReplay(stall))] : rows;
}

/** Returns a sentence for each service and machine whose clock differs from that of the database (T34). */
export async function readWrongClocks(database: BookingDatabase): Promise<string[]> {
  const rows = await database
    .selectFrom('stalls')
    .select('reason')
    .where('valid_until', '>', databaseNow)
    .where('code', '=', WRONG_CLOCK)
    .orderBy('name')
    .orderBy('service')
    .execute();
  return rows.map(({ reason }) => reason);
}

const FAILING = {
  outbox: sql`
    SELECT message_id AS id, created_at AS since, error, error_code AS code FROM outbox
    WHERE error IS NOT NULL AND attempts >= ${STUCK_AFTER_ATTEMPTS}`,
  payment: sql`
    SELECT order_id AS id, due_since AS since, error, error_code AS code FROM payments
    WHERE error IS NOT NULL AND attempts >= ${STUCK_AFTER_ATTEMPTS}`,
  mail: sql`
    SELECT order_id AS id, created_at AS since, error, 'SMTP_' || substring(error FROM ': ([45][0-9][0-9])[ -]') AS code
    FROM mails WHERE status = 'DUE' AND error IS NOT NULL AND attempts >= ${STUCK_AFTER_ATTEMPTS}`,
};

/** Returns the oldest groups first. */
export async function readFailing(
  database: BookingDatabase,
  kinds: readonly FailingGroup['kind'][],
): Promise<FailingGroup[]> {
  const items = kinds.map((kind) => sql`SELECT ${kind}::text AS kind, * FROM (${FAILING[kind]}) AS failing`);
  const { rows } = await sql<FailingGroup>`
    SELECT * FROM (
      SELECT DISTINCT ON (kind, item.code) kind, coalesce(item.code, 'OTHER') AS code, id, error,
             count(*) OVER (PARTITION BY kind, item.code), (extract(epoch FROM now() - since) * 1000)::float8 AS "sinceMs"
      FROM (${sql.join(items, sql` UNION ALL `)}) AS item ORDER BY kind, item.code, since
    ) AS groups ORDER BY "sinceMs" DESC LIMIT ${MAX_GROUPS}`.execute(database);
  return rows;
}
