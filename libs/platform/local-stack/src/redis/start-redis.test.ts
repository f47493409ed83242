import { mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandLineOf, processStartTime } from '../process-identity.ts';
import { folderOfTest } from '../testing.ts';
import { pingRedis, startRedis } from './start-redis.ts';

async function withClient<T>(url: string, action: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = new Redis(url);
  try {
    return await action(redis);
  } finally {
    redis.disconnect();
  }
}

describe('startRedis', () => {
  it('never evicts, runs Lua, and keeps its data after a restart if it is durable', async () => {
    const folder = folderOfTest();
    const server = await startRedis({ dataDirectory: folder });
    await withClient(server.url, async (redis) => {
      expect(await redis.config('GET', 'maxmemory-policy')).toEqual(['maxmemory-policy', 'noeviction']);
      expect(await redis.config('GET', 'appendfsync')).toEqual(['appendfsync', 'always']);
      expect(await redis.config('GET', 'bind')).toEqual(['bind', '127.0.0.1']);
      expect(await redis.eval("return redis.call('SET', KEYS[1], ARGV[1])", 1, 'seat', 'mine')).toBe('OK');
    });
    await server.process.restart();
    expect(await withClient(server.url, (redis) => redis.get('seat'))).toBe('mine');
    const pid = server.process.pid;
    await server.stop();
    expect(processStartTime(pid)).toBeUndefined();
  });

  it('asks for its password, and hides it and its files from other users', async () => {
    const dataDirectory = folderOfTest();
    mkdirSync(join(dataDirectory, 'redis'), { mode: 0o755 });
    await using server = await startRedis({ dataDirectory, password: 'of-the-owner' });
    expect(server.url).toBe(`redis://default:of-the-owner@127.0.0.1:${server.port}`);
    expect(await pingRedis(server.url)).toBe('PONG');
    await expect(pingRedis(`redis://127.0.0.1:${server.port}`)).rejects.toThrow('NOAUTH');
    expect(commandLineOf(server.process.pid) + server.process.logTail()).not.toContain('of-the-owner');
    for (const name of ['redis', 'redis-password.conf'])
      expect(statSync(join(dataDirectory, name)).mode & 0o077).toBe(0);
  });

  it('keeps no data if durability is disabled, and has the requested number of databases', async () => {
    const folder = folderOfTest();
    const server = await startRedis({ dataDirectory: folder, durable: false, databases: 40 });
    onTestFinished(() => server.stop());
    await withClient(`${server.url}/39`, (redis) => redis.set('seat', 'mine'));
    await server.process.restart();
    expect(await withClient(`${server.url}/39`, (redis) => redis.get('seat'))).toBeNull();
  });
});
