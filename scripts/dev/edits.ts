import { EventEmitter, on } from 'node:events';
import { type FSWatcher, globSync, readdirSync, statSync, watch } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../steps.ts';

/** Editors save a file in several steps, and Git changes many at once. */
const SETTLE_MS = 40;
const SOURCE = /^[^.#].*(?<!\.test)\.(tsx?|[cm]?js|json|lua|sql)$/;

/** Yields the source files that have changed since the last time, until `signal` aborts. It starts to watch at once. */
export function followEdits(signal: AbortSignal): AsyncIterable<readonly string[]> {
  const changed = new Set<string>();
  const events = new EventEmitter();
  const edits = on(events, 'edit', { close: ['end'] });
  const watchers = new Map<string, FSWatcher>();

  // A watcher of a folder also notices a file that is replaced by another, which is how many editors save.
  const visit = (file: string): void => {
    watchers.get(file)?.close();
    watchers.delete(file);
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === true) {
      watchers.set(
        file,
        watch(file, (_, name) => name !== null && visitIfPresent(path.join(file, name))),
      );
      for (const name of readdirSync(file)) visitIfPresent(path.join(file, name));
    } else if (SOURCE.test(path.basename(file))) {
      if (changed.size === 0) events.emit('edit');
      changed.add(file);
    }
  };
  // Git may delete a folder while it is visited.
  const visitIfPresent = (file: string): void => {
    try {
      visit(file);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  };
  for (const folder of globSync(['apps/*/src', 'libs/*/*/src'], { cwd: root })) visit(path.join(root, folder));
  changed.clear();
  signal.addEventListener('abort', () => {
    for (const watcher of watchers.values()) watcher.close();
    events.emit('end');
  });

  return (async function* () {
    for await (const _ of edits) {
      await sleep(SETTLE_MS);
      const files = [...changed];
      changed.clear();
      if (files.length > 0 && !signal.aborted) yield files;
    }
  })();
}
