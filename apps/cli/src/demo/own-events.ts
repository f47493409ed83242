import { existsSync } from 'node:fs';
import { DatabaseBehindError, refuseDuringReplay } from '@seatlog/booking-database';
import { demoFolders } from '@seatlog/demo';
import { type EventFile, formatProblem, readEventFiles } from '@seatlog/event-files';
import { applyEventDefinitions } from '@seatlog/provisioning';
import type { TicketingOptions } from '@seatlog/ticketing-stack';
import type { Context } from '../context.ts';
import { canAsk, confirmChanges } from '../events/confirm-changes.ts';
import { OperationError } from '../failures.ts';
import { withDatabase } from '../shop-database.ts';

/** Reads the files of `--event`. One that cannot be read stops a new demo at once. An earlier demo starts without it. */
export function readOwnEvents(
  context: Context,
  paths: readonly string[],
  { data, fresh, smoke }: { readonly data?: string; readonly fresh?: boolean; readonly smoke?: boolean },
): Pick<TicketingOptions, 'ownEvents' | 'editEvents'> {
  const warn: Parameters<typeof readEventFiles>[1] = (warning) => context.note(`warning: ${formatProblem(warning)}`);
  const isNew = fresh || smoke || !(data === undefined ? demoFolders() : [data]).some((folder) => existsSync(folder));
  const ownEvents = readEventFiles(paths, warn, isNew ? undefined : (message) => context.note(`warning: ${message}`));
  return { ownEvents, editEvents: canAsk(context) ? (url) => offerChanges(context, url, ownEvents) : undefined };
}

/** Asks as `events apply` does. The demo starts with any answer, and then names the files that still differ. */
async function offerChanges(context: Context, databaseUrl: string, files: readonly EventFile[]): Promise<void> {
  await withDatabase({ databaseUrl }, async (database) => {
    try {
      await refuseDuringReplay(database);
      const plan = await applyEventDefinitions(database, files, { dryRun: true });
      await applyEventDefinitions(database, await confirmChanges(context, files, plan));
    } catch (error) {
      if (!(error instanceof OperationError || error instanceof DatabaseBehindError)) throw error;
    }
  });
}
