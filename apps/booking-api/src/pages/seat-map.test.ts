import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { apiFixture } from '../testing/api-fixture.ts';
import { MAX_FORWARDED_REQUESTS } from './seat-map.controller.ts';

describe("the seat map at the shop's address", () => {
  const open = new Set<ServerResponse>();
  let respond: RequestListener;
  let url: string;
  const projector = createServer((request, response) => {
    open.add(response.on('close', () => open.delete(response)));
    respond(request, response);
  });
  const fixture = fixtureOfSuite(async () => {
    await once(projector.listen(0, '127.0.0.1'), 'listening');
    const SEAT_PROJECTOR_URL = `http://127.0.0.1:${(projector.address() as AddressInfo).port}`;
    const api = await apiFixture({ configuration: { SEAT_PROJECTOR_URL } });
    await api.app.listen(0, '127.0.0.1');
    url = await api.app.getUrl();
    return api;
  });
  afterEach(() => expect.poll(() => open.size).toBe(0));
  afterAll(() => void projector.close());

  it("has the projector's response, and keeps the buyer's session from it", async () => {
    respond = ({ url, headers: { cookie, authorization } }, response) =>
      response.writeHead(404, { 'cache-control': 'public' }).end(JSON.stringify({ url, cookie, authorization }));
    const response = await fetch(`${url}/halls/gala?revision=2`, { headers: { cookie: 'a=b', authorization: 'c' } });
    expect([response.status, response.headers.get('cache-control')]).toEqual([404, 'public']);
    expect(await response.json()).toEqual({ url: '/halls/gala?revision=2' });
    expect((await fetch(`${url}/halls/rebuild`, { method: 'POST' })).status).toBe(405);
  });

  it('reports a projector that fails before or during its response', async () => {
    respond = (_, response) => response.destroy();
    const refused = await fetch(`${url}/halls`);
    expect([refused.status, refused.headers.has('x-seatlog-forwarded')]).toEqual([503, false]);
    respond = (_, response) => response.flushHeaders();
    const stream = await fetch(`${url}/halls/gala/stream`);
    projector.closeAllConnections();
    await expect(stream.text()).rejects.toThrow('terminated');
  });

  it('limits the requests that wait for a slow projector, and ends each when its visitor leaves', async () => {
    respond = () => {};
    const leaving = new AbortController();
    while (open.size < MAX_FORWARDED_REQUESTS) {
      fetch(`${url}/halls/gala/stream`, { signal: leaving.signal }).catch(() => {});
      await once(projector, 'request');
    }
    expect(await (await fetch(`${url}/halls`)).json()).toMatchObject({ code: 'OVERLOADED' });
    expect((await fetch(`${url}/events`)).status).toBe(200);
    leaving.abort();
  });

  it('ends its streams when the API stops', async () => {
    respond = (_, response) => response.flushHeaders();
    const stream = await fetch(`${url}/halls/gala/stream`);
    await Promise.all([expect(stream.text()).rejects.toThrow('terminated'), fixture.app.close()]);
  });
});
