import { mkdirSync, mkdtempDisposableSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { bundleFolder, currentBundles } from './bundles.ts';

it('finds the bundles only as long as no source has changed', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'seatlog-bundles-'));
  const write = (file: string, text = '') => {
    mkdirSync(dirname(join(root.path, file)), { recursive: true });
    writeFileSync(join(root.path, file), text);
  };
  const survives = (change: () => void) => {
    mkdirSync(bundleFolder(root.path), { recursive: true });
    change();
    return currentBundles(root.path) !== null;
  };
  write('libs/a/src/a.ts');
  write('load-tests/index.ts');
  expect(currentBundles(root.path)).toBeNull();
  for (const file of ['libs/a/src/a.test.ts', 'libs/a/README.de.md', 'load-tests/experiments/a/report.html'])
    expect(survives(() => write(file))).toBe(true);
  for (const file of ['libs/a/src/a.ts', 'apps/b/src/new.ts', 'package-lock.json'])
    expect(survives(() => write(file, 'changed'))).toBe(false);
  expect(survives(() => write('apps/b/dist/main.js'))).toBe(true);
  expect(survives(() => renameSync(join(root.path, 'apps/b'), join(root.path, 'apps/c')))).toBe(false);
});
