/** Reads the migrations: those of Seatlog's releases in `migrations/`, and those of a fork in `migrations/own/`. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface Migration {
  /** The number of its file, plus `OWN_VERSIONS` for a file in `own/`. */
  readonly version: number;
  readonly name: string;
  readonly sql: string;
  readonly checksum: string;
}

export class MigrationError extends Error {
  override readonly name = 'MigrationError';
  readonly code: 'MIGRATION_CHANGED' | 'SCHEMA_NEWER' | 'MIGRATION_FAILED' | 'OTHER_TABLES';

  constructor(code: MigrationError['code'], message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

const FOLDER = join(import.meta.dirname, 'migrations');
export const OWN_FOLDER = 'libs/ticketing/booking-database/src/migrations/own';

/** A file's number has four digits, so no release reaches this version. */
const OWN_VERSIONS = 10_000;
const FILE_NAME = /^(own\/)?(\d{4})-([a-z0-9-]+)\.sql$/;
/** Hidden files, the temporary files of editors, and notes. */
const NO_MIGRATION = /(^|\/)[.#]|~$|\.md$/;

export function isOwnMigration({ version }: Pick<Migration, 'version'>): boolean {
  return version >= OWN_VERSIONS;
}

/** Returns its path within `migrations/`. */
export function fileOf({ version, name }: Pick<Migration, 'version' | 'name'>): string {
  return `${isOwnMigration({ version }) ? 'own/' : ''}${String(version % OWN_VERSIONS).padStart(4, '0')}-${name}.sql`;
}

/** Returns the migrations sorted by version. Throws a `MigrationError` if a file in the folder would not run. */
export function readMigrations(folder: string = FOLDER): Migration[] {
  const migrations = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => !NO_MIGRATION.test(file) && statSync(join(folder, file)).isFile())
    .sort()
    .map((file) => readMigration(folder, file));
  for (const [version, files] of Map.groupBy(migrations, (migration) => migration.version)) {
    if (files.length === 1) continue;
    const remedy = isOwnMigration({ version }) ? 'Give one of them a free number' : `Move yours to ${OWN_FOLDER}`;
    throw new MigrationError(
      'MIGRATION_FAILED',
      `The migrations ${files.map(fileOf).join(' and ')} have the same number. ${remedy}, and leave its text as it is. If it has been applied, it will not run again.`,
    );
  }
  return migrations;
}

function readMigration(folder: string, file: string): Migration {
  const [, own, number, name] = FILE_NAME.exec(file) ?? [];
  if (number === undefined || name === undefined) {
    throw new MigrationError(
      'MIGRATION_FAILED',
      `The file migrations/${file} would not run. A migration of yours belongs in ${OWN_FOLDER}, with a name such as 0001-gift-wrap.sql: four digits, then lower-case words with hyphens.`,
    );
  }
  const text = readFileSync(join(folder, file), 'utf8');
  return {
    version: Number(number) + (own === undefined ? 0 : OWN_VERSIONS),
    name,
    // Some editors begin a file with a byte order mark, which PostgreSQL refuses.
    sql: text.trim(),
    checksum: createHash('sha256').update(text).digest('hex'),
  };
}
