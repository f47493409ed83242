import { RestoreWatch } from '@seatlog/recovery';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RecoveryService } from './recovery.service.ts';

/** The workers have committed offset 5. */
function verdict(standing: string, offset = 5, start = 0, replayId: string | null = null) {
  const log = { topicId: 'id', partitions: [{ partition: 0, start, end: 5, committed: 5 }] };
  const positions = new Map([['reservations', [{ partition: 0, topicId: 'id', offset }]]]);
  return {
    standing,
    stored: { positions, pending: ['mail'], replayId },
    evidence: { logs: new Map([['reservations', log]]) },
  };
}

it('T15: keeps the shop closed until the database is current, and keeps its verdict during an outage', async () => {
  const check = vi.spyOn(RestoreWatch.prototype, 'check');
  onTestFinished(() => check.mockRestore());
  const [register, logger] = [vi.fn(), { warn: vi.fn(), info: vi.fn() }];
  const service = new RecoveryService(
    {} as never,
    { admin() {} } as never,
    { register } as never,
    { CONSUMER_GROUP: 'g' },
    logger as never,
  );
  const checkHealth = register.mock.lastCall?.[1];
  expect(checkHealth).toThrow('not been compared');
  for (const [found, result, closure] of [
    [null, 'unknown', /not been compared/],
    [verdict('restored', 2), 'behind', /3 records are left/],
    [verdict('replaying'), 'behind', /waits for fulfilment/],
    [verdict('replaying', 2, 3), 'behind', /seatlog recover/],
    [null, 'unknown', /seatlog recover/],
    [verdict('current'), 'current', /^open$/],
    [null, 'unknown', /^open$/],
    [verdict('replaying', 2), 'behind', /3 records are left/],
  ] as const) {
    check.mockImplementationOnce(async () => (found as never) ?? Promise.reject(new Error('down')));
    expect([await service.check(), service.closure?.message ?? 'open']).toEqual([
      result,
      expect.stringMatching(closure),
    ]);
  }
  expect(checkHealth).not.toThrow();
  expect([service.closure?.retryAfterSeconds, logger.warn.mock.calls.length, logger.info.mock.calls.length]).toEqual([
    5, 2, 1,
  ]);

  service.onReplayed = vi.fn();
  check.mockResolvedValue(verdict('current', 5, 0, 'replay') as never);
  expect([await service.check(), service.closure?.message]).toEqual(['current', expect.stringContaining('events')]);
  service.eventsReadAt = performance.now();
  await service.check();
  expect([service.closure, vi.mocked(service.onReplayed).mock.calls.length]).toEqual([null, 1]);
});
