/**
 * Returns how many connections the limit of open files allows, minus a reserve for log segments. Further connections
 * are closed immediately, so that segments can still be opened and connected clients are served (F10).
 */
const MAX_RESERVED_FILES = 1024;

export function maxConnectionsFor(openFilesLimit: number | null): number {
  if (openFilesLimit === null) return Number.MAX_SAFE_INTEGER;
  const reserve = Math.min(MAX_RESERVED_FILES, Math.ceil(openFilesLimit / 2));
  return Math.max(1, openFilesLimit - reserve);
}

/** Parses the soft limit from the text of `/proc/self/limits`. Returns null if it is unlimited or missing. */
export function parseOpenFilesLimit(limits: string): number | null {
  const match = /^Max open files\s+(\d+)/m.exec(limits);
  return match?.[1] === undefined ? null : Number(match[1]);
}
