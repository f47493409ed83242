/**
 * Makes every commit in PostgreSQL wait, by asking for a synchronous standby that does not exist. Such a transaction is on
 * the disk, so it survives the crash of its client. Other sessions see it only after the release.
 */
import { query, until } from '@seatlog/local-stack';

/** It changes no table, but writes to the WAL, so its commit waits. */
const CANARY = `SELECT pg_logical_emit_message(true, 'seatlog', '')`;
const WAITING = `SELECT query FROM pg_stat_activity WHERE wait_event = 'SyncRep'`;
const TIMEOUT_MS = 10_000;

export interface HeldCommits extends AsyncDisposable {
  /** Returns the number of commits that wait. */
  count(): Promise<number>;
}

/** Resolves when the hold has taken effect. Disposing of the result releases the commits. */
export async function holdCommits(databaseUrl: string, signal: AbortSignal): Promise<HeldCommits> {
  const alter = async (change: string): Promise<void> => {
    await query(databaseUrl, `ALTER SYSTEM ${change}`);
    await query(databaseUrl, 'SELECT pg_reload_conf()');
  };
  await using hold = new AsyncDisposableStack();
  hold.defer(() => alter('RESET synchronous_standby_names'));
  await alter(`SET synchronous_standby_names = 'nobody'`);
  const waiting = async (): Promise<unknown[]> => (await query(databaseUrl, WAITING)).rows.map((row) => row['query']);
  let canary: Promise<unknown> | null = null;
  const isHeld = async (): Promise<boolean> => {
    canary ??= query(databaseUrl, CANARY)
      .catch(() => undefined)
      .then(() => (canary = null));
    return (await waiting()).includes(CANARY);
  };
  await until('PostgreSQL holds the commits', isHeld, { timeoutMs: TIMEOUT_MS, signal });
  const release = hold.move();
  return {
    count: async () => (await waiting()).filter((text) => text !== CANARY).length,
    [Symbol.asyncDispose]: () => release.disposeAsync(),
  };
}
