import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readOrCreateClusterId } from './cluster/cluster-id.ts';
import { storedSecret } from './stored-secret.ts';
import { folderOfTest } from './testing.ts';

it.each([
  ['the secret of the tickets', (folder: string) => storedSecret(folder, 'token')],
  ['the id of the cluster', readOrCreateClusterId],
])('syncs %s, because a power cut must not lose it while the orders stay', (_, readOrCreate) => {
  const folder = folderOfTest();
  const write = vi.spyOn(fs, 'writeFileSync');
  syncBuiltinESMExports();
  onTestFinished(() => {
    write.mockRestore();
    syncBuiltinESMExports();
  });
  const value = readOrCreate(folder);
  const synced = expect.objectContaining({ flush: true });
  expect(write).toHaveBeenLastCalledWith(expect.any(String), expect.stringContaining(value), synced);
  expect(readOrCreate(folder)).toBe(value);
});
