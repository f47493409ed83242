// @module-tag long
import { createLogger, HealthRegistry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { testRedis } from '@seatlog/test-services';
import { Redis } from 'ioredis';
import { expect, it, vi } from 'vitest';
import { HoldReader } from './hold-reader.service.ts';

it.each([
  ['xrevrange', 'gala keeps failing: NOPERM'],
  ['xread', 'Redis rejected a command: NOPERM'],
] as const)('T20: reports that Redis keeps refusing %s', async (command, reason) => {
  await using services = await testRedis();
  const refusal = Object.assign(new Error('NOPERM'), { name: 'ReplyError' });
  using _command = vi.spyOn(Redis.prototype, command).mockRejectedValue(refusal);
  let now = performance.now();
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  const halls = {
    updateHolds() {},
    isWatched: () => true,
    // Each attempt takes twelve seconds on this clock.
    get seatIds() {
      now += 12_000;
      return new Map([['gala', ['gala:A-1-1']]]);
    },
  } as never;
  const logger = createLogger({ service: 'test', level: 'silent' });
  const reader = new HoldReader(halls, new Shutdown(logger), 'test', { REDIS_URL: services.redisUrl }, logger);
  reader.onApplicationBootstrap();
  await using _reader = { [Symbol.asyncDispose]: () => reader.beforeApplicationShutdown() };
  await expect.poll(() => new HealthRegistry().stalls()).toContainEqual(expect.objectContaining({ reason }));
});
