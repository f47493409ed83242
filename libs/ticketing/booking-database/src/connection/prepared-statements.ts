import { randomBytes } from 'node:crypto';

/** Each prepared statement takes memory on the server for as long as its connection is open. */
export const MAX_PREPARED = 100;
/** More parameters suggest a list, whose statement has another text for each length. */
const MAX_PARAMETERS = 32;
/** One statement that has a plan. A text with several statements cannot be prepared. */
const PLANNED = /^\s*(?:select|insert|update|delete|with)\b[^;]*$/i;
/** Planning again costs a few milliseconds, which is little beside this. */
export const REPLAN_AFTER_MS = 250;

/** SQLSTATE codes: a migration has changed a result or the type of a column, or the server has other statements than we think. */
const OUTDATED = new Set<unknown>(['0A000', '42883', '42804', '26000', '42P05']);

/** The prepared statements of one connection. Parsing and planning a short statement costs more than executing it. */
export class PreparedStatements {
  readonly #names = new Map<string, string>();
  /** A pooler can hand over a server connection that still has the statements of an earlier client. */
  readonly #prefix = randomBytes(8).toString('hex');
  #busyMs = 0;

  /** Returns undefined for a statement that is not to be prepared. */
  nameOf(text: string, parameterCount: number): string | undefined {
    const known = this.#names.get(text);
    if (known !== undefined) return known;
    if (this.#names.size >= MAX_PREPARED || parameterCount > MAX_PARAMETERS || !PLANNED.test(text)) return undefined;
    const name = `${this.#prefix}_${this.#names.size}`;
    this.#names.set(text, name);
    return name;
  }

  addTime(ms: number): void {
    this.#busyMs += ms;
  }

  /**
   * Returns whether the server should forget its plans, and starts counting again if so. A plan for an empty table scans
   * that table, and PostgreSQL would keep it until the next ANALYZE, through the first minute of a sale. The time of
   * the statements decides, so the slower a plan becomes, the sooner it is replaced.
   */
  takeReplan(): boolean {
    if (this.#busyMs < REPLAN_AFTER_MS) return false;
    this.#busyMs = 0;
    return true;
  }
}

/** Such a statement would fail on this connection for ever, and works on a new one. */
export function isOutdatedStatement(error: unknown): boolean {
  return error instanceof Error && 'code' in error && OUTDATED.has(error.code);
}
