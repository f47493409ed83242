/** Fits the script of pg_restore to the database that runs it. */
import { escapeIdentifier } from 'pg';
import type { DumpFile } from '../backup/dump-file.ts';

/** The comment that pg_restore writes before each object, and after the last one. */
const HEADING = /^-- (?:(?:Data for )?Name: (.*); Type: ([A-Z ]+); Schema: |PostgreSQL database dump complete)/;
/** An operator can add such objects to the shop's tables, and they can use a function, table or role outside the dump. */
const MAY_USE_OTHERS = /^(TRIGGER|POLICY|INDEX|FK CONSTRAINT|STATISTICS|COMMENT|PUBLICATION TABLE)$/;
/** The entries that statements refer to by a name with a schema. */
const HAS_NAME = /\d (TABLE|SEQUENCE|INDEX|STATISTICS|(MATERIALIZED )?VIEW|TYPE|DOMAIN|FUNCTION|PROCEDURE) /;
const COLUMN_OPTIONS = /^(ALTER .* ALTER COLUMN .* SET) \(([^()]*)\);$/;
const BEGIN_OPTIONAL = 'DO $optional$ BEGIN';

function endOptional(what: string): string {
  return `EXCEPTION WHEN undefined_object OR undefined_function OR undefined_table OR invalid_schema_name THEN
    RAISE WARNING '% is left out: %', '${what.replaceAll("'", "''")}', SQLERRM; END $optional$;`;
}

/** Moves the objects of the dump into `schema`, and leaves its rows as they are. Each character is one byte of the script. */
export async function* fitScript(
  script: AsyncIterable<string>,
  dump: DumpFile,
  schema: string,
): AsyncGenerator<string> {
  const move = mover(dump, schema);
  let rest = '';
  let endOfObject = '';
  let isInRows = false;
  const fit = (line: string): string => {
    if (isInRows) {
      isInRows = line !== '\\.';
      return line;
    }
    isInRows = /^COPY .* FROM stdin;$/.test(line);
    const [heading, name, type = ''] = HEADING.exec(line) ?? [];
    if (heading !== undefined) {
      const endOfPrevious = endOfObject;
      endOfObject = MAY_USE_OTHERS.test(type) ? endOptional(`the ${type.toLowerCase()} "${name}"`) : '';
      return `${endOfPrevious} ${endOfObject && BEGIN_OPTIONAL}`;
    }
    // Clients from version 17 on set this, and older servers do not know it.
    if (line.startsWith('SET transaction_timeout')) return '';
    if (/^(GRANT|REVOKE) /.test(line)) return `${BEGIN_OPTIONAL} ${move(line)} ${endOptional('a grant')}`;
    return move(withoutColumnVersion(line));
  };
  for await (const chunk of script) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    yield lines.map((line) => `${fit(line)}\n`).join('');
  }
}

/**
 * From 18.7 on, a server gives each column the internal option `pg_attver`. An older pg_dump writes it into the dump, and
 * an older server refuses it. The other options of the column are the operator's, and stay.
 */
function withoutColumnVersion(line: string): string {
  const [, statement, options] = COLUMN_OPTIONS.exec(line) ?? [];
  if (options === undefined) return line;
  const kept = options.split(', ').filter((option) => !option.startsWith('pg_attver='));
  return kept.length === 0 ? '' : `${statement} (${kept.join(', ')});`;
}

/** Names that the dump only uses, such as the function of a trigger, keep their schema. */
function mover(dump: DumpFile, schema: string): (line: string) => string {
  const asBytes = (text: string): string => Buffer.from(text).toString('latin1');
  const source = asBytes(dump.schema);
  const target = escapeIdentifier(asBytes(schema));
  const created = asBytes(
    dump.entries
      .filter((entry) => HAS_NAME.test(entry))
      .join('\n')
      .replaceAll('(', ' '),
  );
  const qualified = new RegExp(
    `(?<![\\w"])(?:${RegExp.escape(escapeIdentifier(source))}|${RegExp.escape(source)})\\.(\\w+|"[^"]+")`,
    'g',
  );
  return (line) =>
    line.replace(qualified, (whole, name: string) =>
      created.includes(` ${source} ${name.replaceAll('"', '')} `) ? `${target}.${name}` : whole,
    );
}
