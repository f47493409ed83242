import { useVirtualTime } from '@seatlog/local-stack/testing';
import { BackgroundLoop, createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { ChallengeService } from './challenge.service.ts';

const { pass, after } = useVirtualTime();

it('T20: overlaps at most ten slow sweeps, reports sweeps that keep failing, and ends with the service', async () => {
  const claimDueChecks = vi.fn(after(30_000, []));
  const [logger, none] = [createLogger({ service: 'test', level: 'silent' }), {} as never];
  const service = new ChallengeService(
    none,
    none,
    { claimDueChecks, now: async () => 0 } as never,
    none,
    none,
    none,
    new Shutdown(logger),
    logger,
  );
  const stall = () => BackgroundLoop.sources.findLast(({ name }) => name === 'challenge checks')?.stall();
  service.onApplicationBootstrap();
  await pass(29_000);
  expect(claimDueChecks).toHaveBeenCalledTimes(10);
  await pass(100_000);
  expect(stall()).toBeNull();
  claimDueChecks.mockRejectedValue(new Error('down'));
  await pass(100_000);
  expect(stall()).toMatchObject({ reason: 'down' });
  await service.onApplicationShutdown();
  claimDueChecks.mockClear();
  await pass(5000);
  expect(claimDueChecks).not.toHaveBeenCalled();
});
