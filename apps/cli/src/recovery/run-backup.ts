import { takeBackup } from '@seatlog/recovery/operations';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import type { Context } from '../context.ts';
import { findShop } from '../shop-database.ts';
import { abridged } from './plan-text.ts';
import { whereSecretIs } from './shop-secrets.ts';

export async function runBackup(context: Context, path = '.', options: { readonly data?: string }): Promise<void> {
  const shop = findShop(context, options.data);
  await checkExternalServices({ databaseUrl: shop.databaseUrl });
  const { destination, size, otherTables } = await takeBackup(context, shop.databaseUrl, path);
  const kilobytes = Math.ceil(size / 1000);
  if (destination.isStdout) context.note(`Wrote ${kilobytes} kB to the standard output.`);
  else await context.write(`Wrote ${destination.name} (${kilobytes} kB).\n`);
  if (otherTables.length > 0)
    context.note(`The backup leaves out the other tables of the schema: ${abridged(otherTables).join(', ')}.`);
  context.note(`A new machine also needs these, so keep a copy of them elsewhere:
  - TOKEN_SECRET, without which no ticket opens the door. ${whereSecretIs(shop, context.terminal.env)}
  - your event files, and your other variables, such as FORMER_TOKEN_SECRETS and the keys of Stripe
\`seatlog restore --check\` tests the backup.`);
}
