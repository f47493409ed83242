// Runs a test of a mutated copy, whose folder is the `--root`.
import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { endWithParent } from '../end-with-parent.ts';

endWithParent();

export default defineConfig({
  test: {
    // Threads end with this process, even if a mutant has sent one into an endless loop.
    pool: 'threads',
    // The tests have deadlines in virtual time, so a slow machine cannot kill a mutant.
    testTimeout: 0,
    tags: [{ name: 'long' }],
    setupFiles: [path.join(import.meta.dirname, '..', '..', 'property-seed.ts')],
    server: { deps: { external: [/\/libs\/.*(?<!\.test)\.ts$/] } },
  },
});
