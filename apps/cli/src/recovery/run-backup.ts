import { statSync } from 'node:fs';
import { fileIn, takeBackup } from '@seatlog/recovery/operations';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';
import { findShop, type Shop } from '../shop-database.ts';
import { deleteOldBackups, deleteUnfinishedBackups } from '../daily-backups.ts';
import { abridged } from './plan-text.ts';
import { whereSecretIs } from './shop-secrets.ts';

export async function runBackup(context: Context, path = '.', options: { readonly data?: string }): Promise<void> {
  const shop = findShop(context, options.data);
  await writeBackup(context, shop, path);
  context.note(`A new machine also needs these, so keep a copy of them elsewhere:
  - TOKEN_SECRET, without which no ticket opens the door. ${whereSecretIs(shop, context.terminal.env)}
  - your event files, and your other variables, such as FORMER_TOKEN_SECRETS and the keys of Stripe
\`seatlog restore --check\` tests the backup.`);
}

export async function runDailyBackup(
  context: Context,
  folder = '.',
  options: { readonly data?: string },
): Promise<void> {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`${folder} is not a folder`, '--daily needs a folder that exists');
  deleteUnfinishedBackups(folder, Date.now());
  const databaseCreatedAt = await writeBackup(context, findShop(context, options.data), fileIn(folder, 'daily'));
  for (const file of deleteOldBackups(folder, databaseCreatedAt, Date.now())) await context.write(`Deleted ${file}.\n`);
}

/** Returns the time at which the database was created. */
async function writeBackup(context: Context, shop: Shop, path: string): Promise<number> {
  await checkExternalServices({ databaseUrl: shop.databaseUrl });
  const { destination, size, otherTables, databaseCreatedAt } = await takeBackup(context, shop.databaseUrl, path);
  const kilobytes = Math.ceil(size / 1000);
  if (destination.isStdout) context.note(`Wrote ${kilobytes} kB to the standard output.`);
  else await context.write(`Wrote ${destination.name} (${kilobytes} kB).\n`);
  if (otherTables.length > 0)
    context.note(`The backup leaves out the other tables of the schema: ${abridged(otherTables).join(', ')}.`);
  return databaseCreatedAt;
}
