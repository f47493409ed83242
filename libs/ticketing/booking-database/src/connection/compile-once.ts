import type { Compilable, CompiledQuery } from 'kysely';
import type { BookingDatabase } from './database.ts';

/**
 * For a statement that runs for every batch of orders, where building it would cost about as much as sending it.
 * `build` runs once, with placeholders for its values. It may pass them to the builder, but must not look at them.
 */
export function compileOnce<Values extends unknown[], Row>(
  build: (database: BookingDatabase, ...values: Values) => Compilable<Row>,
): (database: BookingDatabase, ...values: Values) => CompiledQuery<Row> {
  let placeholders: unknown[] = [];
  let compiled: CompiledQuery<Row> | undefined;
  return (database, ...values) => {
    if (compiled === undefined) {
      placeholders = values.map(() => Symbol('placeholder'));
      compiled = build(database, ...(placeholders as Values)).compile();
    }
    const parameters = compiled.parameters.map((parameter) =>
      typeof parameter === 'symbol' ? values[placeholders.indexOf(parameter)] : parameter,
    );
    return { ...compiled, parameters };
  };
}
