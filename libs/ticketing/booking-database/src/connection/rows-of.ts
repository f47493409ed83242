/** Batches as tables, so that one statement of the builder reads or writes all their rows. */
import { type AliasedRawBuilder, type SelectQueryBuilder, sql } from 'kysely';

type SqlType = 'uuid' | 'text' | 'integer' | 'bigint' | 'float8' | 'boolean' | 'bytea' | 'jsonb' | 'timestamptz';

/** The type of each column, and how to get its value from an item. */
type Columns<Item> = Readonly<
  Record<string, readonly [type: SqlType, valueOf: (item: Item, index: number) => unknown]>
>;

type RowOf<Of extends Columns<never>> = { [Name in keyof Of]: ReturnType<Of[Name][1]> };

export interface Rows<Row> {
  readonly columns: readonly (keyof Row & string)[];
  as<Alias extends string>(alias: Alias): AliasedRawBuilder<Row, Alias>;
}

/** Each column is sent as one array, so the text of the statement is the same for any number of items. */
export function rowsOf<Item, Of extends Columns<Item>>(items: readonly Item[], definitions: Of): Rows<RowOf<Of>> {
  const columns = Object.keys(definitions);
  const arrays = Object.values(definitions).map(([type, valueOf]) => sql`${items.map(valueOf)}::${sql.raw(type)}[]`);
  const names = sql.raw(columns.map((name) => `"${name}"`).join());
  const table = sql<RowOf<Of>>`(SELECT * FROM unnest(${sql.join(arrays)}) AS batch (${names}))`;
  return { columns, as: (alias) => table.as(alias) };
}

/** A table `requested` with the column `id`. It does not look at the ids, so it also works in `compileOnce`. */
export function requestedIds<Id>(ids: readonly Id[], type: SqlType): AliasedRawBuilder<{ id: Id }, 'requested'> {
  return sql<{ id: Id }>`(SELECT * FROM unnest(${ids}::${sql.raw(type)}[]) AS batch (id))`.as('requested');
}

/**
 * Makes a lateral subquery run once for each outer row, as a probe of its index. Without `OFFSET 0`, the planner turns it
 * into a join, and scans the whole table until it has statistics. It lacks those when a sale starts on an empty table.
 */
export function probeEach<Schema, Table extends keyof Schema, Row>(
  lookup: SelectQueryBuilder<Schema, Table, Row>,
): SelectQueryBuilder<Schema, Table, Row> {
  return lookup.offset(sql.lit(0));
}
