// Runs the health check of infra/docker as Docker does. The exit code is the health of the container.
import { execFile } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { freePort } from '@seatlog/local-stack';
import { describe, expect, it, onTestFinished } from 'vitest';
import { repository } from './compose-file.ts';

interface HealthCheckResult {
  readonly code: number;
  readonly output: string;
}

/** The PATH is empty, because a check must not need another program. */
const check = (url: string): Promise<HealthCheckResult> =>
  new Promise((resolve) => {
    const file = path.join(repository, 'infra/docker/health-check.sh');
    const child = execFile('/bin/bash', [file, url], { env: { PATH: '/nonexistent' } }, (_error, output) =>
      resolve({ code: child.exitCode ?? -1, output }),
    );
  });

async function startServer(status: number | null, text: string): Promise<string> {
  const server = createServer((request, response) => {
    if (status === null) request.socket.end();
    else response.writeHead(status).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/health/ready`;
}

describe('health-check.sh', () => {
  it('is healthy for status 200, without output', async () => {
    expect(await check(await startServer(200, 'fine'))).toEqual({ code: 0, output: '' });
  });

  it('is unhealthy for status 503, and prints the response', async () => {
    const { code, output } = await check(await startServer(503, '{"database":"down"}'));
    expect([code, output]).toEqual([1, expect.stringContaining('503 {"database":"down"}')]);
  });

  it('is unhealthy without a server or without an address', async () => {
    const url = `http://127.0.0.1:${await freePort()}/`;
    const { code, output } = await check(url);
    expect([code, output]).toEqual([1, expect.stringContaining(url)]);
    expect(await check('')).toMatchObject({ code: 1 });
  });

  it('is unhealthy if the server closes the connection without a response', async () => {
    expect(await check(await startServer(null, ''))).toMatchObject({ code: 1 });
  });
});
