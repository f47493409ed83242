/**
 * Turns the text of a migration into SQL that runs within a transaction of the caller. A start has one transaction for
 * each file. A restore has one for everything, so no file may end it, or leave settings behind.
 */
import pg from 'pg';
import { withEndOfLocalSettings } from './local-settings.ts';
import { type Part, splitStatements } from './split-statements.ts';

/** A statement to run. */
interface Statement {
  /** `start-only` is a command that the transaction of a restore does not allow. */
  readonly type: 'plain' | 'savepoint' | 'start-only';
  readonly sql: string;
}

const REAL_COMMIT = 'COMMIT AND CHAIN';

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
 * Runs the checks that wait for the commit, because a table cannot be altered while it has any. It names each constraint,
 * because ALL would also apply to those that are created later.
 */
const CHECK_DEFERRED = `
  DO $$ DECLARE one record; BEGIN
    FOR one IN
      SELECT format('%s.%I', connamespace::regnamespace, conname) AS name, bool_or(condeferred) AS is_deferred
      FROM pg_constraint WHERE has_schema_privilege(connamespace, 'USAGE') GROUP BY 1 HAVING bool_and(condeferrable)
    LOOP
      EXECUTE format('SET CONSTRAINTS %s IMMEDIATE', one.name);
      IF one.is_deferred THEN EXECUTE format('SET CONSTRAINTS %s DEFERRED', one.name); END IF;
    END LOOP;
  END $$`;

/** The statements stay at the top level, because only there does each of them get its own `statement_timeout`. */
export function sqlAtStart(text: string, beforeCommit: string): string {
  return toScript(translate(text).map(({ sql }) => (sql === REAL_COMMIT ? beforeCommit + sql : sql)));
}

/**
 * EXECUTE hides a statement from psql, and its rows from the output. The file's `statement_timeout` does not apply: a
 * restore has locked all tables anyway, and must not fail because it is slower than the start was.
 */
export function sqlInRestore(text: string): string {
  const statements = translate(text).flatMap(({ type, sql }) => {
    if (type === 'start-only') return [];
    if (type === 'savepoint') return [sql];
    // EXECUTE refuses SELECT INTO as its last statement, so the SET must stay within it.
    const executed = pg.escapeLiteral(toScript([sql, 'SET LOCAL statement_timeout = 0']));
    return [`DO ${pg.escapeLiteral(`BEGIN EXECUTE ${executed}; END`)}`];
  });
  const temporaryTables = /\bON\s+COMMIT\s+DROP\b/i.test(text) ? ['DISCARD TEMP'] : [];
  return toScript([NOTE_SETTINGS, ...statements, CHECK_DEFERRED, ...temporaryTables, RESET_SETTINGS]);
}

/** Each semicolon is on a new line, because a statement can end with a comment. */
function toScript(statements: readonly string[]): string {
  return statements.map((sql) => `${sql}\n;`).join('');
}

/** Removes BEGIN and COMMIT, and lets a ROLLBACK undo only the statements since the previous COMMIT or ROLLBACK. */
function translate(text: string): Statement[] {
  const parts = splitStatements(text).filter(({ code }) => !/^(BEGIN|START TRANSACTION)\b[\w ,]*$/.test(code));
  const statements: Statement[][] = [];
  let transaction: Part[] = [];
  for (const [index, part] of parts.entries()) {
    if (/^(COMMIT|END)( WORK| TRANSACTION)?( AND( NO)? CHAIN)?$/.test(part.code)) {
      statements.push(index < parts.length - 1 ? withEffectsOfCommit(transaction) : toStatements(transaction));
      transaction = [];
    } else if (/^(ROLLBACK|ABORT)( WORK| TRANSACTION)?( AND( NO)? CHAIN)?$/.test(part.code)) {
      statements.push(inSavepoint([...toStatements(transaction), { type: 'savepoint', sql: 'ROLLBACK TO seatlog' }]));
      transaction = [];
    } else if (/^SET TRANSACTION\b/.test(part.code)) {
      // PostgreSQL accepts it only before the first query.
      if (index === 0) statements.push([{ type: 'start-only', sql: part.sql }]);
    } else {
      transaction.push(part);
    }
  }
  return [...statements.flat(), ...toStatements(transaction)];
}

/** Lets the rest of the file run as it would after a commit of these statements. */
function withEffectsOfCommit(transaction: readonly Part[]): Statement[] {
  const has = (pattern: RegExp): boolean => transaction.some(({ code }) => pattern.test(code));
  const statements = toStatements(withEndOfLocalSettings([...transaction, { sql: CHECK_DEFERRED, code: 'DO' }]));
  // A new value of an enum is usable only after a commit. If a restore fails without it, it migrates a copy instead.
  if (has(/^ALTER TYPE .* ADD VALUE\b/)) statements.push({ type: 'start-only', sql: REAL_COMMIT });
  return statements;
}

/** Ends the savepoints that the transaction leaves open, as its commit would. */
function toStatements(transaction: readonly Part[]): Statement[] {
  const statements = transaction.map(
    ({ sql, code }): Statement => ({ type: /^(SAVEPOINT|RELEASE|ROLLBACK)\b/.test(code) ? 'savepoint' : 'plain', sql }),
  );
  const first = statements.findIndex(({ type }) => type === 'savepoint');
  return first < 0 ? statements : [...statements.slice(0, first), ...inSavepoint(statements.slice(first))];
}

function inSavepoint(statements: readonly Statement[]): Statement[] {
  return [
    { type: 'savepoint', sql: 'SAVEPOINT seatlog' },
    ...statements,
    { type: 'savepoint', sql: 'RELEASE seatlog' },
  ];
}
