/**
 * Turns the text of a migration into SQL that runs within a transaction of the caller. A start has one transaction for
 * each file. A restore has one for everything, so no file may end it, or leave settings behind.
 */
import pg from 'pg';
import { splitStatements } from './split-statements.ts';

/** Notes what the session has set before a file runs. pg_settings lists neither the role nor the notes of a restore. */
export const NOTE_SETTINGS = `
  DO $$ BEGIN
    PERFORM set_config('seatlog.settings', json_object_agg(name, current_setting(name, true))::text, false) FROM (
      VALUES ('role'), ('seatlog.access'), ('seatlog.owner') UNION ALL
      SELECT name FROM pg_settings WHERE source = 'session' AND name !~ '^transaction_(isolation|read_only|deferrable)'
    ) AS kept (name);
  END $$`;

/** Ends all settings of a file. The note is empty if the file has run RESET ALL itself. */
export const RESET_SETTINGS = `
  DO $$ DECLARE noted text := current_setting('seatlog.settings'); BEGIN
    RESET ALL;
    PERFORM set_config(key, value, false) FROM json_each_text(nullif(noted, '')::json);
    PERFORM set_config('seatlog.settings', noted, false);
  END $$`;

/**
 * Leaves out the BEGIN of the file's first transaction and a COMMIT at its end, so that the file and its row in
 * `schema_migrations` are committed together. The statements stay at the top level, where each gets its own
 * `statement_timeout`.
 */
export function sqlAtStart(text: string): string {
  const parts = splitStatements(text);
  const first = parts.findIndex(({ code }) => /^(BEGIN|START|COMMIT|END|ROLLBACK|ABORT)\b/.test(code));
  if (/^(BEGIN|START TRANSACTION)\b[\w ,]*$/.test(parts[first]?.code ?? '')) parts.splice(first, 1);
  if (/^(COMMIT|END)( WORK| TRANSACTION)?$/.test(parts.at(-1)?.code ?? '')) parts.pop();
  // Each semicolon is on a new line, because a statement can end with a comment.
  return parts.map(({ sql }) => `${sql}\n;`).join('');
}

/**
 * EXECUTE hides the file from psql and its rows from the output, and refuses a command that would end the transaction. The
 * file's `statement_timeout` does not apply: a restore has locked all tables anyway, and must not fail because it is slower
 * than the start was.
 */
export function sqlInRestore(text: string): string {
  // EXECUTE refuses SELECT INTO as its last statement, so the SET must stay within it.
  const executed = pg.escapeLiteral(`${sqlAtStart(text)} SET LOCAL statement_timeout = 0`);
  return `${NOTE_SETTINGS}; DO ${pg.escapeLiteral(`BEGIN EXECUTE ${executed}; END`)}; DISCARD TEMP; ${RESET_SETTINGS};`;
}
