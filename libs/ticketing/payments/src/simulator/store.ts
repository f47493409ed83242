/**
 * The state of the simulated provider, in SQLite, so that its memory does not grow with the payments. Each commit is
 * synced, so it survives a power failure. The file grows by about 2 KB per order.
 */
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { setImmediate as nextTurn } from 'node:timers/promises';

const FORMAT_VERSION = 1;
const SCHEMA = `
  CREATE TABLE payments (
    id TEXT NOT NULL UNIQUE, createdAt INTEGER NOT NULL, attemptId TEXT, status TEXT NOT NULL, cardToken TEXT NOT NULL,
    amount INTEGER NOT NULL, currency TEXT NOT NULL, captured INTEGER NOT NULL, reason TEXT, returnUrl TEXT,
    metadata TEXT NOT NULL
  );
  CREATE INDEX payments_by_attempt ON payments (attemptId);
  CREATE INDEX open_payments ON payments (createdAt) WHERE status IN ('requires_action', 'requires_capture');
  CREATE TABLE refunds (
    id TEXT NOT NULL UNIQUE, createdAt INTEGER NOT NULL, paymentId TEXT NOT NULL, status TEXT NOT NULL,
    outcome TEXT NOT NULL, amount INTEGER NOT NULL, currency TEXT NOT NULL, metadata TEXT NOT NULL
  );
  CREATE INDEX refunds_by_payment ON refunds (paymentId);
  CREATE INDEX pending_refunds ON refunds (createdAt) WHERE status = 'pending';
  CREATE TABLE responses (
    key TEXT NOT NULL UNIQUE, createdAt INTEGER NOT NULL, request TEXT NOT NULL, status INTEGER NOT NULL,
    body TEXT NOT NULL
  );
  CREATE TABLE webhooks (
    id INTEGER PRIMARY KEY AUTOINCREMENT, createdAt INTEGER NOT NULL, dueAt INTEGER NOT NULL, tries INTEGER NOT NULL,
    body TEXT NOT NULL
  );
  CREATE INDEX due_webhooks ON webhooks (dueAt);
  PRAGMA user_version = ${FORMAT_VERSION};
`;
/** Missing in the files of earlier releases, which can still open a file that has them. */
const ADDITIONS = `
  CREATE TABLE IF NOT EXISTS used_tokens (token TEXT PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS disputes (
    id TEXT NOT NULL UNIQUE, createdAt INTEGER NOT NULL, paymentId TEXT NOT NULL UNIQUE, status TEXT NOT NULL,
    amount INTEGER NOT NULL, currency TEXT NOT NULL
  );
`;

export class Store {
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  #next: { readonly actions: (() => unknown)[]; readonly results: Promise<readonly unknown[]> } | null = null;

  constructor(file: string, syncs = true) {
    this.#database = new DatabaseSync(file);
    // Each commit is synced, because an order whose authorization is lost in a power cut could not be captured.
    this.#database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL');
    this.#database.exec(`PRAGMA synchronous = ${syncs ? 'FULL' : 'OFF'}`);
    // A checkpoint blocks all requests, so it runs every 32 MiB instead of every 4 MiB.
    this.#database.exec('PRAGMA wal_autocheckpoint = 8000');
    const version = this.all<{ user_version: number }>('PRAGMA user_version')[0]?.user_version ?? 0;
    if (version > FORMAT_VERSION) throw new Error(`${file} has format version ${version}. Upgrade Seatlog.`);
    if (version === 0) this.transaction(() => this.#database.exec(SCHEMA));
    this.#database.exec(ADDITIONS);
    if (this.all(`SELECT 1 FROM pragma_table_info('payments') WHERE name = 'description'`).length === 0) {
      this.#database.exec('ALTER TABLE payments ADD COLUMN description TEXT');
    }
  }

  all<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.#prepare(sql).all(...values) as Row[];
  }

  run(sql: string, ...values: SQLInputValue[]): void {
    this.#prepare(sql).run(...values);
  }

  /** Replaces a row with the same unique key. */
  insert<Row extends { [Column in keyof Row]: SQLInputValue }>(table: string, row: Row): void {
    const columns = Object.keys(row);
    const sql = `INSERT OR REPLACE INTO ${table} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`;
    this.run(sql, ...Object.values<SQLInputValue>(row));
  }

  transaction<T>(action: () => T): T {
    this.run('BEGIN');
    try {
      const result = action();
      this.run('COMMIT');
      return result;
    } catch (error) {
      if (this.#database.isTransaction) this.run('ROLLBACK');
      throw error;
    }
  }

  /**
   * Runs `action` at the end of this turn of the event loop, in one transaction with the other actions of the turn. They
   * then share the pages that a commit writes. If one of them throws, all are rolled back and reject.
   */
  async inNextTransaction<T>(action: () => T): Promise<T> {
    this.#next ??= { actions: [], results: nextTurn().then(() => this.#runNext()) };
    const { actions, results } = this.#next;
    const index = actions.push(action) - 1;
    return (await results)[index] as T;
  }

  close(): void {
    this.#database.close();
  }

  #runNext(): readonly unknown[] {
    const actions = this.#next?.actions ?? [];
    this.#next = null;
    return this.transaction(() => actions.map((action) => action()));
  }

  #prepare(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}
