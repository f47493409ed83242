/**
 * Global setup of Vitest. Provides one pair of servers for the whole run. They start when the first test file calls
 * `testServices()`, and stop after the last one. Each project in the vitest.config.ts of the root must include it:
 *
 *     globalSetup: ['./libs/testing/test-services/src/vitest-global-setup.ts']
 *
 * Workers find the host through the variable SEATLOG_TEST_SERVICES, which they inherit.
 */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LocalStackError } from '@seatlog/local-stack';
import { ServiceHost } from './service-host.ts';
import { HOST_VARIABLE, type HostResponse } from './test-services.ts';

export default async function setup(): Promise<() => Promise<void>> {
  // All projects of a workspace run the setup in the same process and share one host.
  if (process.env[HOST_VARIABLE] !== undefined) return () => Promise.resolve();
  const host = new ServiceHost((line) => process.stdout.write(`${line}\n`));
  const server = createServer((_, response) => {
    void respond(host).then((body) => {
      response.setHeader('content-type', 'application/json');
      response.setHeader('connection', 'close');
      response.end(JSON.stringify(body));
    });
  });
  process.env[HOST_VARIABLE] = `http://127.0.0.1:${await listen(server)}/`;
  return async () => {
    delete process.env[HOST_VARIABLE];
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    await host.stop();
  };
}

async function respond(host: ServiceHost): Promise<HostResponse> {
  try {
    return { servers: await host.servers() };
  } catch (error) {
    if (error instanceof LocalStackError) return { code: error.code, problem: error.problem, hint: error.hint };
    return { message: error instanceof Error ? error.message : String(error) };
  }
}

function listen(server: Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });
}
