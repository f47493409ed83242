// @module-tag long
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { describe, it, expect } from 'vitest';
import { processesOf } from '../processes-of.ts';
import { runSeeds } from './seed-pool.ts';

describe('a worker in a seed that never ends', { tags: 'linux' }, () => {
  const folder = folderOfSuite();

  function endlessRun(name: string) {
    const library = join(folder, `${name}.mjs`);
    const marker = JSON.stringify(`${library}.started`);
    const simulate = `() => { process.getBuiltinModule('fs').writeFileSync(${marker}, ''); for (;;); }`;
    writeFileSync(library, `export const simulate = ${simulate};`);
    return {
      options: { from: 1, seeds: 1, jobs: 1, library },
      started: () => until('the start of the seed', () => existsSync(`${library}.started`)),
      ended: () => until('the end of the worker', () => processesOf(library).length === 0),
    };
  }

  it('ends when its test times out', async () => {
    const { options, started, ended } = endlessRun('aborted');
    const timeout = new AbortController();
    const running = runSeeds({ ...options, signal: timeout.signal });
    await started();
    expect(processesOf(options.library)).toHaveLength(1);
    timeout.abort();
    await expect(running).rejects.toThrow('aborted');
    await ended();
  });

  it('ends when its parent is killed', async () => {
    const { options, started, ended } = endlessRun('orphaned');
    const pool = JSON.stringify(join(import.meta.dirname, 'seed-pool.ts'));
    const parent = spawn(process.execPath, ['-e', `require(${pool}).runSeeds(${JSON.stringify(options)})`]);
    await started();
    parent.kill('SIGKILL');
    await ended();
  });
});
