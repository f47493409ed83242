import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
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
