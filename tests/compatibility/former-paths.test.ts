// @module-tag long
// Requires built apps (npm run build).
import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

it('apps/refund-notifier/dist/main.js starts the program of apps/fulfilment', () => {
  const options = { cwd: repositoryRoot, env: { SEND_MAIL: 'perhaps' }, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(process.execPath, ['apps/refund-notifier/dist/main.js'], options);
  expect(stdout + stderr).toMatch(/CONFIGURATION_INVALID.*SEND_MAIL/);
});

it.each(['ticketing', 'monitoring'])('infra/kafka/%s leads to its folder in infra/kubernetes', (name) => {
  const folderIn = (parent: string): string => realpathSync(join(repositoryRoot, 'infra', parent, name));
  expect(folderIn('kafka')).toBe(folderIn('kubernetes'));
});
