import { existsSync } from 'node:fs';
import { demoFolders } from '@seatlog/demo';
import { formatProblem, readEventFiles, readStartFiles } from '@seatlog/event-files';
import type { TicketingOptions } from '@seatlog/ticketing-stack';
import type { Context } from '../context.ts';

/** Reads the files of `--event`. One that cannot be read stops a new demo at once. An earlier demo starts without it. */
export function readOwnEvents(
  context: Context,
  paths: readonly string[],
  { data, fresh, smoke }: { readonly data?: string; readonly fresh?: boolean; readonly smoke?: boolean },
): Pick<TicketingOptions, 'ownEvents' | 'unreadableEvents'> {
  const warn: Parameters<typeof readStartFiles>[1] = (warning) => context.note(`warning: ${formatProblem(warning)}`);
  const isNew = fresh || smoke || !(data === undefined ? demoFolders() : [data]).some((folder) => existsSync(folder));
  if (isNew) return { ownEvents: readEventFiles(paths, warn) };
  const { events, unreadable } = readStartFiles(paths, warn);
  return { ownEvents: events, unreadableEvents: unreadable };
}
