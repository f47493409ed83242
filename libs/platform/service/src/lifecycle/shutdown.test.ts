import { beforeEach, expect, it } from 'vitest';
import { createLogger } from '../logging/logger.ts';
import { Shutdown } from './shutdown.ts';

const BUDGET_MS = 20;
const shutdown = new Shutdown(createLogger({ service: 'test', level: 'silent' }), BUDGET_MS);

// Test files share a process, and a shutdown in an earlier file may have set its exit code.
beforeEach(() => {
  const reset = () => void (process.exitCode = undefined);
  reset();
  return reset;
});

it('a step that fails or hangs does not stop the shutdown, but sets the exit code', async () => {
  await shutdown.step('works', BUDGET_MS, () => {});
  expect(process.exitCode).toBeUndefined();
  await shutdown.step('fails', BUDGET_MS, () => Promise.reject(new Error('broken')));
  expect(process.exitCode).toBe(1);
  // The time for the whole shutdown limits the time for a step.
  await shutdown.step('hangs', 60_000, () => new Promise(() => {}));
});
