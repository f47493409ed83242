import { Controller, Get, Module, UseGuards } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { CONFIGURATION } from '@seatlog/service/nest';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OperatorGuard } from './operator.guard.ts';
import { restrictAccess } from './restrict-access.ts';

@Controller()
class Routes {
  @Get(['api/stage/ghosts', 'api/stage/processes', 'health/ready'])
  read(): object {
    return {};
  }

  @Get('api/orders')
  @UseGuards(OperatorGuard)
  orders(): object {
    return {};
  }
}

const configuration = { SHOP_URL: 'http://127.0.0.1:8080', CONSOLE_URL: 'http://console.test:8081' };

async function startConsole(variables = {}): Promise<NestFastifyApplication> {
  @Module({
    controllers: [Routes],
    providers: [{ provide: CONFIGURATION, useValue: { ...configuration, ...variables } }],
  })
  class TestModule {}
  const app = await NestFactory.create<NestFastifyApplication>(TestModule, new FastifyAdapter(), { logger: false });
  restrictAccess(app);
  return app.init();
}

describe('the console', () => {
  let app: NestFastifyApplication;
  beforeAll(async () => {
    app = await startConsole();
  });
  afterAll(() => app.close());

  const request = (url: string, headers: Readonly<Record<string, string>>, method: 'GET' | 'OPTIONS' = 'GET') =>
    app.inject({ method, url, headers: { host: 'localhost:8081', ...headers } });

  it.each<readonly [string, string, { readonly origin?: string; readonly host?: string }]>([
    ['clients that are not browsers', '/api/stage/processes', {}],
    ['its own pages', '/api/stage/processes', { origin: 'http://console.test:8081' }],
    ['the shop on shared routes', '/api/stage/ghosts', { origin: 'http://127.0.0.1:8080' }],
    ['the shop under another name of this machine', '/api/stage/ghosts', { origin: 'http://localhost:8080' }],
    ['probes by any host name', '/health/ready', { host: '10.0.0.7:8081' }],
  ])('accepts %s', async (_, url, headers) => {
    const response = await request(url, headers);
    expect(response.statusCode).toBe(200);
    const origin = url === '/api/stage/ghosts' ? headers.origin : undefined;
    expect(response.headers['access-control-allow-origin']).toBe(origin);
  });

  it.each([
    ['the shop on other routes', '/api/stage/processes', { origin: 'http://127.0.0.1:8080' }, 403],
    ['other pages', '/api/stage/ghosts', { origin: 'http://127.0.0.1:9000' }, 403],
    ['pages without an origin, such as sandboxed frames', '/api/stage/ghosts', { origin: 'null' }, 403],
    ['a foreign host name that resolves to this machine', '/api/stage/ghosts', { host: 'evil.test:8081' }, 421],
  ])('rejects %s', async (_, url, headers, status) => {
    const response = await request(url, headers);
    expect(response.statusCode).toBe(status);
    expect(response.headers['access-control-allow-origin']).toBeUndefined();
  });

  it.each([
    ['localhost:9081', 'http://localhost:9081', 200],
    ['localhost:9081', 'http://localhost:9082', 403],
    ['evil.test:9081', 'http://evil.test:9081', 421],
  ])('responds through the forwarded port %s to a page of %s with %i', async (host, origin, status) => {
    expect((await request('/api/stage/processes', { host, origin })).statusCode).toBe(status);
  });

  it('allows the shop to change the ghost buyers', async () => {
    const origin = 'http://127.0.0.1:8080';
    const response = await request('/api/stage/ghosts', { origin }, 'OPTIONS');
    expect(response.statusCode).toBe(204);
    expect(response.headers['access-control-allow-methods']).toContain('PUT');
    expect((await request('/api/stage/processes', { origin }, 'OPTIONS')).statusCode).toBe(403);
  });
});

describe('the operator secret', () => {
  const OPERATOR_SECRET = 'the-secret-of-the-operator';
  const urls = ['/api/orders', '/api/stage/ghosts', '/%61pi/stage/ghosts', '/health/ready'];

  it.each([
    ['is required by operator routes', { OPERATOR_SECRET }, 'wrong', [401, 200, 200, 200]],
    ['opens them', { OPERATOR_SECRET }, OPERATOR_SECRET, [200, 200, 200, 200]],
    ['closes them if it is not set', {}, 'undefined', [403, 200, 200, 200]],
    ['can be required by all routes', { OPERATOR_SECRET, PROTECT_CONSOLE: true }, '', [401, 401, 401, 200]],
    ['opens all routes', { OPERATOR_SECRET, PROTECT_CONSOLE: true }, OPERATOR_SECRET, [200, 200, 200, 200]],
  ])('E12 %s', async (_, variables, secret, statuses) => {
    const app = await startConsole(variables);
    const headers = { host: 'localhost:8081', authorization: `Bearer ${secret}` };
    const responses = await Promise.all(urls.map((url) => app.inject({ url, headers })));
    await app.close();
    expect(responses.map(({ statusCode }) => statusCode)).toEqual(statuses);
  });
});
