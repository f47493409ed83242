import { useVirtualTime } from '@seatlog/local-stack/testing';
import { BackgroundLoop, createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { MaintenanceService } from './maintenance.service.ts';

const { pass } = useVirtualTime();

it('T15, T20: frees no seat during a replay, and then runs each task whether or not the others fail', async () => {
  const [advance, repair, catchUp, isCurrent] = [vi.fn(), vi.fn(), vi.fn(), vi.fn().mockResolvedValue(false)];
  const failing = (name: string) => ({ name, stall: () => ({ reason: 'fails' }) });
  const logger = createLogger({ service: 'test', level: 'silent' });
  const service = new MaintenanceService(
    { advance, failing: failing('order') } as never,
    { repair, advance: vi.fn() } as never,
    { catchUp, failing: failing('lock') } as never,
    { isCurrent } as never,
    new Shutdown(logger),
    logger,
  );
  const counts = () => [advance, repair, catchUp].map(({ mock }) => mock.calls.length);
  service.onApplicationBootstrap();
  await pass(60_000);
  const reasons = ['order', 'lock', 'lost log'].map(
    (name) => BackgroundLoop.sources.findLast((each) => each.name === name)?.stall()?.reason,
  );
  expect([counts(), reasons]).toEqual([
    [0, 0, 0],
    ['fails', 'fails', 'it waits for the replay of the log'],
  ]);
  isCurrent.mockResolvedValue(true);
  catchUp.mockRejectedValue(new Error('Redis is down'));
  repair.mockRejectedValue(new Error('one order fails'));
  await pass(10_000);
  await service.onApplicationShutdown();
  await pass(10_000);
  expect(counts()).toEqual([10, 4, 10]);
});
