import { testRedis } from '@seatlog/test-services';
import { expect, it, onTestFinished } from 'vitest';
import { MailRedis } from './mail-redis.service.ts';

it('connects again after a failure, and closes its one connection at the shutdown', async () => {
  const services = await testRedis();
  onTestFinished(() => services.stop());
  const configuration = { REDIS_URL: 'redis://[' };
  const redis = new MailRedis(configuration);
  redis.onApplicationShutdown();
  await expect(redis.sentMails()).rejects.toThrow(/URL/);
  configuration.REDIS_URL = services.redisUrl;
  const sent = await redis.sentMails();
  await (await redis.sentMails()).add('m');
  expect(await sent.has('m')).toBe(true);
  redis.onApplicationShutdown();
  await expect.poll(() => sent.has('m').catch(() => 'closed')).toBe('closed');
});
