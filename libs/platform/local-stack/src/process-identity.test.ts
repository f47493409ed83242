import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished, vi } from 'vitest';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';

it('recognises a process through `ps` from another time zone', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => {
    platform.mockRestore();
    vi.unstubAllEnvs();
  });
  vi.stubEnv('TZ', 'CET-1');
  const identity = identityOf(process.pid) as ProcessIdentity;
  vi.stubEnv('TZ', 'JST-9');
  const localTime = execFileSync('ps', ['-o', 'lstart=', '-p', String(process.pid)], { encoding: 'utf8' }).trim();
  expect(localTime).not.toBe(identity.startTime);
  expect(isAlive(identity)).toBe(true);
  expect(isAlive({ ...identity, startTime: 'Thu Jan  1 00:00:00 1970' })).toBe(false);
});
