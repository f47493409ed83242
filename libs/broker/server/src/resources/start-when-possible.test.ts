import { FileSystemError } from '@seatlog/runtime';
import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { nodePorts } from '../broker-ports.ts';
import { loadConfig } from '../config/load.ts';
import type { RunningNode } from '../node-options.ts';
import { createLogger } from '../logger.ts';
import { startWhenPossible } from './start-when-possible.ts';

const NODE = {} as RunningNode;

function startAfter(codes: string[]): Promise<RunningNode> {
  const timers = {
    schedule(_delayMs: number, action: () => void) {
      setImmediate(action);
      return () => {};
    },
  };
  const log = createLogger(new ManualClock(), 'error', () => {});
  return startWhenPossible({ config: loadConfig({}).config, log, ports: { ...nodePorts, timers } }, () => {
    const code = codes.shift();
    return code === undefined ? Promise.resolve(NODE) : Promise.reject(new FileSystemError(code, 'open', '/logs', ''));
  });
}

it('F7, F10: repeats a start until there are disk space and open files', async () => {
  expect(await startAfter(['ENOSPC', 'EMFILE', 'EDQUOT', 'ENFILE'])).toBe(NODE);
});

it('does not repeat a start that fails for another reason', async () => {
  await expect(startAfter(['ENOSPC', 'EACCES'])).rejects.toMatchObject({ code: 'EACCES' });
});
