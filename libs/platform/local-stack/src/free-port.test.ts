import { once } from 'node:events';
import { createServer, Server } from 'node:net';
import { expect, it, vi } from 'vitest';
import { claimPort, freePort, isPortFree } from './free-port.ts';

it('gives a port to only one claim, although no server listens on it yet', async () => {
  const port = await freePort();
  expect(await claimPort(port)).toBe(true);
  expect(await claimPort(port)).toBe(false);
  expect(await isPortFree(port)).toBe(true);
});

it('claims no port while a server listens on it', async () => {
  const port = await freePort();
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  expect(await claimPort(port)).toBe(false);
  await once(server.close(), 'close');
  expect(await claimPort(port)).toBe(true);
});

it('takes no port on which a server responds, even if the system allows binding it as macOS does', async () => {
  const [port, other] = [await freePort(), await freePort()];
  await using server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  using _listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, _, onListening) {
    onListening?.();
    return this;
  });
  expect([await isPortFree(port), await isPortFree(other)]).toEqual([false, true]);
});

it('gives different ports to servers that start at the same time', async () => {
  const ports = await Promise.all(Array.from({ length: 250 }, freePort));
  expect(new Set(ports).size).toBe(250);
});
