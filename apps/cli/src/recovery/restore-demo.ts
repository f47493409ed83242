/** `seatlog demo --restore`. It runs when the stores are ready, and before any service starts. */
import { writeFileSync } from 'node:fs';
import { openDatabase, setPublicMark } from '@seatlog/booking-database';
import { readContents } from '@seatlog/recovery/operations';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import type { Shop } from '../shop-database.ts';
import { restoreInto } from './run-restore.ts';
import { demoSecretFile, secretIn } from './shop-secrets.ts';

export async function restoreDemo(
  context: Context,
  demo: Shop & { readonly dataDirectory: string },
  file: string,
  accept: readonly string[] | undefined,
): Promise<void> {
  // Otherwise each repetition of the same command line would take the shop back to the backup.
  if ((await readContents(demo.databaseUrl)).reservations.length > 0) {
    throw new OperationError(
      `the demo in ${demo.dataDirectory} has orders already, so nothing was restored`,
      'start it without --restore, or name a new folder with --data',
    );
  }
  await restoreInto(context, demo, file, { yes: true, accept, workerGroup: 'db-writer' });
  // The backup of a public shop brings its mark, with which the next start would refuse the demo's own database.
  await using database = openDatabase({ url: demo.databaseUrl, applicationName: 'seatlog-restore' });
  await setPublicMark(database, false);
  // Later starts must accept the tickets also without the variable.
  const secret = secretIn(context.terminal.env, 'TOKEN_SECRET');
  if (secret !== undefined) writeFileSync(demoSecretFile(demo.dataDirectory), secret, { mode: 0o600, flush: true });
}
