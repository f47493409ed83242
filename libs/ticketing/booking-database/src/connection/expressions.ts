/**
 * Expressions for statements of the builder. Those statements are prepared, so two rules apply to them:
 *
 * - Compare with `anyOf` instead of `in`, which gives a statement another text for each length of its list.
 * - Write a constant with `sql.lit` if a partial index depends on it. A plan for any parameter cannot use that index.
 */
import { type Expression, type RawBuilder, sql } from 'kysely';

/** For `where(column, '=', anyOf(values))`. */
export function anyOf<T>(values: readonly T[]): RawBuilder<T> {
  return sql`ANY(${values})`;
}

/** For `where(column, '<>', allOf(values))`. */
export function allOf<T>(values: readonly T[]): RawBuilder<T> {
  return sql`ALL(${values})`;
}

/** The rows of a subquery with one column. */
export function arrayOf<T>(subquery: Expression<Record<string, T>>): RawBuilder<T[]> {
  return sql`ARRAY${subquery}`;
}

/** Like `anyOf`, for the rows of a subquery with one column. The subquery runs first, whereas `in` could become a join. */
export function anyRowOf<T>(subquery: Expression<Record<string, T>>): RawBuilder<T> {
  return sql`ANY(${arrayOf(subquery)})`;
}

/** Where a row is stored. A statement that has locked the row finds it again there, without an index. */
export const rowAddress: RawBuilder<string> = sql`ctid`;

/** For `doUpdateSet`: gives these columns the values of the row that could not be inserted. */
export function excluded<Column extends string>(columns: readonly Column[]): Record<Column, RawBuilder<never>> {
  const entries = columns.map((column) => [column, sql.ref(`excluded.${column}`)]);
  return Object.fromEntries(entries) as Record<Column, RawBuilder<never>>;
}

/** The start of the transaction. */
export const databaseNow: RawBuilder<Date> = sql`now()`;

/** A time by the clock of the database. */
export function fromNow(ms: number | Expression<number | null>): RawBuilder<Date> {
  return sql`now() + (${ms}) * interval '1 millisecond'`;
}

/** The time that is so many milliseconds after the epoch. */
export function fromEpochMs(ms: Expression<number | null>): RawBuilder<Date> {
  return sql`to_timestamp(${ms} / 1000.0)`;
}

export function toEpochMs(time: Expression<Date | null>): RawBuilder<number> {
  return sql`(extract(epoch FROM ${time}) * 1000)::float8`;
}

/** Milliseconds since a time. 0 if it is null, or in the future. */
export function ageMs(time: Expression<Date | null>): RawBuilder<number> {
  return sql`greatest(extract(epoch FROM now() - ${time}) * 1000, 0)::float8`;
}

/**
 * Turns off the triggers that raise revisions, until the end of the transaction. One that writes a whole event sets the
 * revision itself, so that a replay arrives at the same number.
 */
export const setsRevisions = sql`set_config('seatlog.sets_revisions', 'on', true)`;
