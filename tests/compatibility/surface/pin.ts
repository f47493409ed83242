/**
 * Compares a part of the public surface with its committed file. CONTRIBUTING.md explains the rules.
 *
 * Pins do not detect a new required option in a TypeScript interface, or a change of behaviour under the same name.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const UPDATE_COMMAND = 'UPDATE_SURFACE=true npx vitest run tests/compatibility/surface';

export interface Surface {
  /** New content of the file. */
  readonly text: string;
  /** Default: each line is an entry. */
  readonly entriesOf?: (text: string) => readonly string[];
}

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '');
const read = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
const list = (entries: readonly string[]): string => entries.map((entry) => `  ${entry}\n`).join('');

export const pinPath = (name: string): string => join(import.meta.dirname, 'pins', name);
export const pinnedLines = (name: string): string[] => linesOf(read(pinPath(name)));

export function surfaceOf(entries: Iterable<string>): Surface {
  return { text: `${[...new Set(entries)].sort().join('\n')}\n` };
}

/** Throws if a pinned entry is gone, or if an entry is not pinned. An update writes only additions. */
export function checkPin(file: string, surface: Surface, update = process.env['UPDATE_SURFACE'] === 'true'): void {
  const { text, entriesOf = linesOf } = surface;
  const pinned = new Set(entriesOf(read(file)));
  const current = new Set(entriesOf(text));
  const removed = [...pinned.difference(current)];
  const added = [...current.difference(pinned)];
  if (removed.length > 0) {
    throw new Error(
      `These entries of ${file} were removed or changed, which breaks programs:\n${list(removed)}` +
        `Keep them as deprecated aliases.${added.length > 0 ? ` New entries:\n${list(added)}` : ''}`,
    );
  }
  if (update) writeFileSync(file, text);
  else if (added.length > 0) throw new Error(`These entries are new:\n${list(added)}Pin them with ${UPDATE_COMMAND}`);
}
