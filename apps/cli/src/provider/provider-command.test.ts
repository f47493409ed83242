import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startSimulator } from '@seatlog/payments/simulator';
import { expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

it('prints the address and the key of the provider, and keeps its payments in --data', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'provider-'));
  const data = join(folder.path, 'new');
  const { code, stdout } = await runSeatlog(['provider', '--port', '0', '--data', data], {
    signal: AbortSignal.abort(),
  });
  expect(stdout).toMatch(/^STRIPE_API_BASE=http:\/\/127\.0\.0\.1:\d+\nSTRIPE_SECRET_KEY=sk_test_simulator\n$/);
  expect([code, existsSync(join(data, 'payments.sqlite'))]).toEqual([0, true]);
});

it('names the remedy if its port is taken', async () => {
  await using other = await startSimulator();
  const { code, stderr } = await runSeatlog(`provider --port ${new URL(other.url).port}`);
  expect(code).toBe(1);
  expect(stderr).toContain('no other provider has the same --port');
});
