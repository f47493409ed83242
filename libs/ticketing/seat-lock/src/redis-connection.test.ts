import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { ReplyError } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connectRedis } from './redis-connection.ts';
import { seatLockError } from './seat-lock-error.ts';

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const connect = (url: string) => connectRedis({ url, clientName: 'test', commandTimeoutMs: 60_000 });

describe('a connection to Redis', () => {
  it.each([
    ['a single server', (port: number) => `rediss://localhost:${port}`, ['localhost']],
    ['a node of a cluster', (port: number) => `rediss://127.0.0.1:${port}?addr=localhost:${port}`, ['localhost']],
    ['no IP address', (port: number) => `rediss://127.0.0.1:${port}`, []],
  ])('sends the TLS server name of %s', async (_, urlOf, expected) => {
    const names = new Set<string>();
    const server = createTlsServer({
      SNICallback(name, done) {
        names.add(name);
        done(new Error('no certificate'));
      },
    });
    await expect(connect(urlOf(await portOf(server)))).rejects.toMatchObject({ code: 'REDIS_UNAVAILABLE' });
    expect([...names]).toEqual(expected);
  });

  it('is refused if the server is older than 6.0', async () => {
    const info = 'redis_version:5.0.14\r\nmaxmemory_policy:noeviction\r\n';
    const replies: Record<string, string> = {
      hello: '-ERR unknown command `hello`, with args beginning with: `3`, \r\n',
      info: `$${info.length}\r\n${info}\r\n`,
    };
    const server = createServer((socket) =>
      socket
        .on('error', () => {})
        .on('data', (data) => {
          for (const [, command = ''] of String(data).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)) {
            socket.write(replies[command.toLowerCase()] ?? '+OK\r\n');
          }
        }),
    );
    await expect(connect(`redis://127.0.0.1:${await portOf(server)}`)).rejects.toMatchObject({
      code: 'REDIS_TOO_OLD',
      retriable: false,
      message: 'Redis 5.0.14 is too old: the oldest supported version is 6.0',
    });
  });
});

describe('an error reply', () => {
  const inScript = (text: string) =>
    `ERR Error running script (call to f_0a1b): @user_script:73: @user_script: 73: ${text}`;

  it.each([
    ['MISCONF Errors writing to the AOF file: No space left on device', true],
    ['ERR max number of clients reached', true],
    ['UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)', true],
    [inScript("-READONLY You can't write against a read only replica."), true],
    [inScript('-MISCONF Redis is configured to save RDB snapshots'), true],
    [inScript('Lua script attempted to execute a command while the cluster is down'), true],
    ['BUSYKEY Target key name already exists.', false],
    ['NOPERM this user has no permissions to run the evalsha command', false],
    [inScript('ERR syntax error'), false],
  ])('%s: retriable is %s', (message, retriable) => {
    expect(seatLockError(new ReplyError(message)).retriable).toBe(retriable);
  });
});
