// @module-tag long
import { freePort, SilentRelay, startRedis, type RedisServer } from '@seatlog/local-stack';
import { folderOfSuite, folderOfTest } from '@seatlog/local-stack/testing';
import { Redis } from 'ioredis';
import { afterAll, afterEach, assert, beforeAll, describe, expect, it } from 'vitest';
import { SeatLock } from './seat-lock.ts';
import { EVENT, requestOf, SEAT, until } from './testing/seat-lock-fixture.ts';
import { salesOf } from './testing.ts';

/** More than a busy machine needs for a command that does not hang. The default is meant for waiting buyers. */
const COMMAND_TIMEOUT_MS = 2000;
/** A generous multiple of the command timeout. */
const NO_HANG_MS = 60_000;
const CLIENT = 'outage';

function responses(lock: SeatLock): Promise<boolean> {
  return lock.ping().then(
    () => true,
    () => false,
  );
}

/** Returns the server's id of the connection under test; null if there is none. */
async function connectionOf(admin: Redis): Promise<string | null> {
  const clients = String(await admin.client('LIST'));
  return new RegExp(`^id=(\\d+) .* name=${CLIENT} `, 'm').exec(clients)?.[1] ?? null;
}

describe('Redis outage', () => {
  let server: RedisServer;
  const folder = folderOfSuite();
  const locks: SeatLock[] = [];
  beforeAll(async () => {
    server = await startRedis({ dataDirectory: folder, durable: false });
  });
  afterEach(async () => {
    await Promise.all(locks.splice(0).map((lock) => lock.close()));
  });
  afterAll(async () => {
    await server.stop();
  });

  async function connect(url = server.url): Promise<SeatLock> {
    const lock = await SeatLock.connect({
      url,
      clientName: CLIENT,
      lockTtlMs: 60_000,
      commandTimeoutMs: COMMAND_TIMEOUT_MS,
    });
    locks.push(lock);
    await lock.reconcile(EVENT, [SEAT], salesOf([]));
    return lock;
  }

  async function failure(lock: SeatLock): Promise<unknown> {
    const hang = new Promise((resolve) => setTimeout(resolve, NO_HANG_MS, 'hung').unref());
    return Promise.race([lock.acquire(requestOf('ann', [SEAT])).catch((error: unknown) => error), hang]);
  }

  it('F62: commands fail immediately instead of queueing while Redis is down, and work again afterwards', async () => {
    const lock = await connect();
    server.process.kill('SIGKILL');
    await server.process.exited;
    expect(await failure(lock)).toMatchObject({ code: 'REDIS_UNAVAILABLE', retriable: true });
    await expect(lock.ping()).rejects.toMatchObject({ code: 'REDIS_UNAVAILABLE' });
    await server.process.restart();
    await until(() => responses(lock));
    // F60: Redis is empty after the restart, so nothing is sold until the seats are loaded again.
    expect((await lock.acquire(requestOf('ann', [SEAT]))).type).toBe('not-loaded');
  });

  it('F62: an acquire times out if Redis stalls, and keeps its seats only if it resumed an attempt', async () => {
    const lock = await connect();
    const [fresh, resumed] = [requestOf('bob', [`${EVENT}:Z-1-1`]), requestOf('eve', [`${EVENT}:Z-1-2`])];
    const earlier = await lock.acquire(resumed);
    assert(earlier.type === 'acquired');
    await lock.markUnknown(earlier.attempt);
    server.process.kill('SIGSTOP');
    try {
      const results = await Promise.allSettled([lock.acquire(fresh), lock.acquire(resumed)]);
      const timeout = { reason: { code: 'REDIS_UNAVAILABLE' } };
      expect(results).toMatchObject([timeout, timeout]);
    } finally {
      server.process.kill('SIGCONT');
    }
    await until(() => responses(lock));
    const seats = await lock.readSeats([...fresh.seatIds, ...resumed.seatIds]);
    expect(seats.map(({ state }) => state)).toEqual(['FREE', 'HELD']);
  });

  it('F70: does not blame Redis for a stall of its own process', async () => {
    const options = { url: server.url, clientName: CLIENT, lockTtlMs: 60_000, commandTimeoutMs: 400 };
    const lock = await SeatLock.connect(options);
    locks.push(lock);
    // From here, the event loop reaches its timers before the sockets.
    await new Promise(setImmediate);
    const ping = responses(lock);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
    expect([await ping, await responses(lock)]).toEqual([true, true]);
  });

  it('F60: reconnects after a Redis server has disappeared silently', async () => {
    await using relay = await SilentRelay.listen(Number(new URL(server.url).port));
    const lock = await connect(`redis://127.0.0.1:${relay.port}`);
    relay.silence();
    expect(await failure(lock)).toMatchObject({ code: 'REDIS_UNAVAILABLE' });
    await until(() => responses(lock));
  });

  it('F60: reconnects after a Redis server has become a replica', async () => {
    const admin = new Redis(server.url);
    await admin.flushall();
    const lock = await connect();
    try {
      const before = await connectionOf(admin);
      await admin.replicaof('127.0.0.1', await freePort());
      await until(async () => {
        const error = await failure(lock);
        expect(error).toMatchObject({ code: 'REDIS_UNAVAILABLE', retriable: true });
        const now = await connectionOf(admin);
        return now !== null && now !== before;
      });
    } finally {
      await admin.replicaof('NO', 'ONE');
      admin.disconnect();
    }
    await until(() => responses(lock));
  });

  it('takes each new connection for a restart while an ACL denies INFO', async () => {
    await using own = new AsyncDisposableStack();
    const admin = own.adopt(new Redis(server.url), (each) => each.disconnect());
    const lock = await connect();
    await admin.acl('SETUSER', 'default', '-info');
    own.defer(async () => void (await admin.acl('SETUSER', 'default', '+info')));
    await lock.servers.hasChanged();
    await admin.client('KILL', 'ID', String(await connectionOf(admin)));
    await until(() => responses(lock));
    expect([await lock.servers.hasChanged(), await lock.servers.hasChanged()]).toEqual([true, false]);
  });

  it('notices a start from a snapshot and a promotion, but takes no new connection for a loss', async () => {
    await using own = new AsyncDisposableStack();
    const { url, process } = own.adopt(await startRedis({ dataDirectory: folderOfTest(), durable: false }), (each) =>
      each.stop(),
    );
    const admin = own.adopt(
      new Redis(url, { maxRetriesPerRequest: null }).on('error', () => {}),
      (each) => each.disconnect(),
    );
    const lock = await connect(url);
    const askTwice = async (): Promise<boolean[]> => {
      await until(() => responses(lock));
      return [await lock.servers.hasChanged(), await lock.servers.hasChanged()];
    };
    expect(await askTwice()).toEqual([true, false]);
    await admin.client('KILL', 'ID', String(await connectionOf(admin)));
    expect(await askTwice()).toEqual([false, false]);

    await admin.save();
    process.kill('SIGKILL');
    await process.exited;
    expect(await lock.servers.hasChanged()).toBe(false);
    await process.restart();
    expect(await askTwice()).toEqual([true, false]);
    expect(await lock.isLoaded(EVENT, [SEAT])).toBe(true);

    await admin.replicaof('127.0.0.1', await freePort());
    await admin.replicaof('NO', 'ONE');
    expect(await askTwice()).toEqual([true, false]);
  });

  it('F62: a full memory is transient, also inside a script', async () => {
    const lock = await connect();
    const admin = new Redis(server.url);
    try {
      await admin.config('SET', 'maxmemory', '1');
      expect(await failure(lock)).toMatchObject({ code: 'REDIS_UNAVAILABLE', message: expect.stringContaining('OOM') });
    } finally {
      await admin.config('SET', 'maxmemory', '0');
      admin.disconnect();
    }
  });

  it.each([
    ['a wrong password', (url: string) => url.replace('//', '//nobody:wrong@'), 'WRONGPASS'],
    ['a database that does not exist', (url: string) => `${url}/99`, 'out of range'],
  ])('does not start with %s, and names the cause', async (_, change, cause) => {
    const refusal = { code: 'REDIS_REFUSED', message: expect.stringContaining(cause) };
    await expect(connect(change(server.url))).rejects.toMatchObject(refusal);
  });

  it('F62: waits for Redis during the start', async () => {
    server.process.kill('SIGKILL');
    await server.process.exited;
    const options = { url: server.url, clientName: CLIENT, lockTtlMs: 60_000, commandTimeoutMs: COMMAND_TIMEOUT_MS };
    const failed = new Promise((resolve) => {
      const connecting = SeatLock.connect({ ...options, connectAttempts: 1000, onConnectionError: resolve });
      void connecting.then((lock) => locks.push(lock));
    });
    await failed;
    await server.process.restart();
    await until(async () => locks.length === 1);
  });

  it('does not start as a user without INFO, which shows whether Redis evicts keys', async () => {
    await using own = new AsyncDisposableStack();
    const admin = own.adopt(new Redis(server.url), (each) => each.disconnect());
    await admin.acl('SETUSER', 'shop', 'on', '>shop', '~*', '+@all', '-@dangerous');
    const url = Object.assign(new URL(server.url), { username: 'shop', password: 'shop' }).href;
    const connectAsShop = () => SeatLock.connect({ url, clientName: 'x', lockTtlMs: 1000, commandTimeoutMs: 60_000 });
    await expect(connectAsShop()).rejects.toMatchObject({
      code: 'REDIS_REFUSED',
      message: expect.stringContaining("'info'"),
    });
    await admin.acl('SETUSER', 'shop', '+info');
    expect(await responses(own.adopt(await connectAsShop(), (lock) => lock.close()))).toBe(true);
  });

  it('does not start if Redis evicts keys or is unavailable', async () => {
    const admin = new Redis(server.url);
    await admin.config('SET', 'maxmemory-policy', 'allkeys-lru');
    try {
      await expect(connect()).rejects.toMatchObject({
        code: 'REDIS_EVICTS',
        hint: expect.stringContaining('noeviction'),
      });
    } finally {
      await admin.config('SET', 'maxmemory-policy', 'noeviction');
      admin.disconnect();
    }
    const nowhere = { url: `redis://127.0.0.1:${await freePort()}`, clientName: 'x', lockTtlMs: 1000 };
    await expect(SeatLock.connect(nowhere)).rejects.toMatchObject({ code: 'REDIS_UNAVAILABLE' });
  });
});
