import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { fromNow } from '../connection/expressions.ts';

/** Takes the place of the service in the row of a secret that nothing accepts any more. Payments still name it. */
const RETIRED = 'retired';

/** Secrets are named by their fingerprints. */
export interface SecretUse {
  readonly service: string;
  readonly signs: string;
  /** Empty for a service that checks no signature. */
  readonly accepts: readonly string[];
}

export async function announceSecrets(database: BookingDatabase, use: SecretUse, forMs: number): Promise<void> {
  const lease = { used_until: fromNow(forMs) };
  await database
    .insertInto('token_secrets')
    .values({ service: use.service, signs: use.signs, accepts: [...use.accepts], ...lease })
    .onConflict((conflict) => conflict.columns(['service', 'signs', 'accepts']).doUpdateSet(lease))
    .execute();
}

/** Returns the running services that refuse what this one signs, or sign what it refuses. */
export async function findOtherSecrets(database: BookingDatabase, { signs, accepts }: SecretUse): Promise<SecretUse[]> {
  const { rows } = await sql<SecretUse>`
    SELECT service, signs, accepts FROM token_secrets WHERE used_until > now()
      AND (accepts <> '{}' AND ${signs} <> ALL(accepts) OR ${accepts.length > 0} AND signs <> ALL(${accepts}::text[]))
    ORDER BY 1, 2`.execute(database);
  return rows;
}

/** Returns each secret once that a stopped service has signed with, and that is no longer accepted. */
export async function takeRetiredSecrets(database: BookingDatabase, { accepts }: SecretUse): Promise<string[]> {
  const { rows } = await sql<{ signs: string }>`
    WITH retired AS (
      DELETE FROM token_secrets WHERE service <> ${RETIRED} AND used_until <= now() AND signs <> ALL(${accepts}::text[])
      RETURNING signs
    ), kept AS (
      INSERT INTO token_secrets SELECT DISTINCT ${RETIRED}::text, signs, '{}'::text[], to_timestamp(0) FROM retired
      ON CONFLICT DO NOTHING
    )
    SELECT DISTINCT signs FROM retired`.execute(database);
  return rows.map(({ signs }) => signs);
}

/**
 * The ids that this shop's payments can have, which are the fingerprints of all secrets that it has had. A backup contains
 * them, and the services announce the present ones to a rebuilt database. Until they have, the list is empty.
 */
export async function readShopIds(database: BookingDatabase): Promise<string[]> {
  const rows = await database.selectFrom('token_secrets').select(['accepts', 'signs']).execute();
  return [...new Set(rows.flatMap(({ accepts, signs }) => [...accepts, signs]))];
}
