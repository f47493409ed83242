import type { HistoryEntry } from './history.ts';

export function formatEntry(entry: HistoryEntry): string {
  if (entry.type === 'repositioning') return JSON.stringify(entry);
  const { type, process, began, ended, outcome, actions } = entry;
  return JSON.stringify({ type, process, began, ended, outcome, actions });
}

/** Parses a line written by `formatEntry`. An operation that never finished gets `ended: Infinity`. */
export function parseEntry(line: string): HistoryEntry {
  const entry = JSON.parse(line) as HistoryEntry & { readonly ended?: number | null };
  return entry.type === 'operation' ? { ...entry, ended: entry.ended ?? Number.POSITIVE_INFINITY } : entry;
}
