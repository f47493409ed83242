// @module-tag long
/** The configurations of nginx and Caddy in `infra`, in front of a small server. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { freePort, repositoryRoot } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { launchChromium } from '@seatlog/test-services/chromium';
import { describe, expect, it, onTestFinished } from 'vitest';

const PATIENTLY = { timeout: 60_000 };

type Edit = (configuration: string) => string;

/** With one instance of each service. */
function startNginx(
  folder: string,
  port: number,
  apiPort: number,
  edit: Edit = String,
): ChildProcessWithoutNullStreams {
  cpSync(join(repositoryRoot, 'infra/nginx'), folder, { recursive: true });
  for (const file of ['nginx.conf', 'upstreams.conf']) {
    const configuration = edit(readFileSync(join(folder, file), 'utf8'))
      .replaceAll(/server \w+-[23]\.internal.*/g, '')
      .replaceAll(/\S+\.internal:\d+/g, `127.0.0.1:${apiPort}`)
      .replace('listen 8080', `listen 127.0.0.1:${port}`);
    writeFileSync(join(folder, file), configuration);
  }
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr', '-g', 'daemon off;']);
  onTestFinished(() => void nginx.kill());
  return nginx;
}

/** Returns the port of the console. */
async function startCaddy(port: number, apiPort: number, edit: Edit): Promise<number> {
  const [folder, consolePort] = [folderOfTest(), await freePort()];
  const configuration = edit(readFileSync(join(repositoryRoot, 'infra/public/Caddyfile'), 'utf8'))
    .replace('admin off', 'admin off\ndefault_bind 127.0.0.1')
    .replace('{$SHOP_HOST}:8443', `http://127.0.0.1:${consolePort}`)
    .replace('servers :8443', `servers 127.0.0.1:${consolePort}`)
    .replace('{$SHOP_HOST}', `http://127.0.0.1:${port}`)
    .replaceAll(/\{args\[0]}\.?([: ])8080/g, (_, separator) => `127.0.0.1${separator}${apiPort}`);
  writeFileSync(join(folder, 'Caddyfile'), configuration);
  const env = { PATH: process.env['PATH'], HOME: folder };
  const caddy = spawn('caddy', ['run'], { cwd: folder, env, stdio: 'ignore' });
  onTestFinished(() => void caddy.kill('SIGKILL'));
  return consolePort;
}

/** Opens an address that the proxy cannot serve. After `recover`, the browser must get there by itself. */
async function expectRetryingPage(url: string, recover: () => void): Promise<void> {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.clock.install();
  const response = await page.goto(url);
  expect(response?.headers()).toMatchObject({ 'retry-after': '3', 'cache-control': 'no-store' });
  await page.getByText('This page tries again by itself').waitFor(PATIENTLY);
  recover();
  await page.clock.fastForward(8000).catch(() => 'The page is reloading already.');
  await page.getByText('x-forwarded-for').waitFor(PATIENTLY);
  expect(page.url()).toBe(url);
  await page.close();
}

it('nginx serves the door, replaces forged headers, explains an outage, and logs no token', {
  tags: ['nginx', 'chromium'],
}, async () => {
  const [folder, port, apiPort] = [folderOfTest(), await freePort(), await freePort()];
  const api = createServer(({ headers }, response) => response.end(JSON.stringify(headers)));
  await once(api.listen(apiPort, '127.0.0.1'), 'listening');
  const nginx = startNginx(folder, port, apiPort);
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  let errors = '';
  nginx.stderr.on('data', (chunk) => (errors += chunk));
  const closed = once(nginx, 'close');
  const get = (path: string, headers = {}) => fetch(`http://127.0.0.1:${port}${path}`, { headers, redirect: 'manual' });

  await expect.poll(async () => (await get('/metrics')).status).toBe(404);
  const door = await get('/door', { traceparent: 'chosen', 'x-forwarded-for': '192.0.2.1' });
  expect(door.status).toBe(200);
  const headers = (await door.json()) as Record<string, string>;
  expect([headers['x-forwarded-for'], headers['traceparent']]).toEqual(['127.0.0.1', undefined]);

  api.close().closeAllConnections();
  expect((await get('/tickets/the-token')).status).toBe(502);
  onTestFinished(() => api.close().closeAllConnections());
  await expectRetryingPage(`http://127.0.0.1:${port}/door#secret=1`, () => api.listen(apiPort, '127.0.0.1'));
  nginx.kill('SIGQUIT');
  await closed;
  expect(read('failures.log')).toMatch(/GET 502, upstream 127/);
  expect(read('failures.log') + errors).not.toContain('the-token');
});

it('Caddy explains an outage and a refusal to visitors, and gives programs a status', {
  tags: ['caddy', 'chromium'],
}, async () => {
  const [port, apiPort] = [await freePort(), await freePort()];
  const url = `http://127.0.0.1:${port}`;
  await startCaddy(port, apiPort, (text) => text.replaceAll(/booking-api \d+/g, 'booking-api 1'));
  const order = () => fetch(`${url}/events/gala/reservations`, { method: 'POST' });
  const visit = () => fetch(url, { headers: { accept: 'text/html,*/*' } });

  // The API may have seen such an order, so the response must not say that nothing was reserved.
  await expect.poll(async () => (await order()).status, PATIENTLY).toBe(502);
  expect(await (await visit()).text()).toContain('This page tries again by itself');

  const api = createServer(
    ({ method, headers }, response) => method === 'GET' && response.end(JSON.stringify(headers)),
  );
  onTestFinished(() => api.close().closeAllConnections());
  await once(api.listen(apiPort, '127.0.0.1'), 'listening');
  const inFlight = order();
  await once(api, 'request');
  expect(await (await order()).json()).toMatchObject({ status: 503, code: 'OVERLOADED' });
  await expectRetryingPage(`${url}/hall/gala`, () => api.closeAllConnections());
  await inFlight;
});

/** Each lane begins with the request that fills it. The buyers who are further along come later. */
const LANES = [
  ['PUT /waiting-room/gala/place', 'POST /waiting-room/gala/place/renewal', 'POST /session'],
  ['GET /hall/gala', 'GET /'],
  ['PUT /events/gala/basket', 'POST /events/gala/basket/best', 'GET /events/gala'],
  [
    'POST /events/gala/reservations',
    'POST /events/gala/challenges/1',
    'POST /events/gala/issued-orders',
    'PUT /events/gala/admission',
    'GET /hall/gala/payment/1',
    'GET /reservations',
    'GET /reservations/token/tickets',
    'GET /tickets/token',
    'POST /webhooks/payments',
    'GET /door',
    'POST /door/events/gala/scans',
  ],
] as const;

/** Divides the limits of requests in flight, and trusts loopback as a CDN in the way that the comments advise. */
const smallAndBehindCdn: Edit = (text) =>
  text
    .replaceAll(/(?<=booking-api |limit_conn \w+ |max_conns=)\d+/g, (limit) => String(Number(limit) / 512))
    .replace('(server) {', '$&\ntrusted_proxies static 127.0.0.1/32')
    .replace('server_tokens off;', '$& set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;');

for (const proxy of ['caddy', 'nginx'] as const) {
  it(`Q11: ${proxy} leaves room for the buyers who are further along, and knows their addresses behind a CDN`, {
    tags: [proxy],
  }, async () => {
    const [port, apiPort] = [await freePort(), await freePort()];
    const api = createServer(({ url, headers }, response) => {
      if (url?.endsWith('?wait')) api.emit('waiting');
      else response.end(headers['x-forwarded-for']);
    });
    onTestFinished(() => api.close().closeAllConnections());
    await once(api.listen(apiPort, '127.0.0.1'), 'listening');
    if (proxy === 'caddy') await startCaddy(port, apiPort, smallAndBehindCdn);
    else startNginx(folderOfTest(), port, apiPort, smallAndBehindCdn);
    const send = async (request: string): Promise<string> => {
      const [method = '', path] = request.split(' ');
      // The visitor has sent the first address, and the CDN has added the second.
      const headers = { 'x-forwarded-for': '192.0.2.1, 198.51.100.7' };
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers });
      return response.ok ? response.text() : 'refused';
    };
    await expect.poll(() => send('GET /'), PATIENTLY).toBe('198.51.100.7');

    for (const lane of LANES) {
      for (const request of lane) expect(await send(request), request).toBe('198.51.100.7');
      let isFull = false;
      while (!isFull) isFull = (await Promise.race([send(`${lane[0]}?wait`), once(api, 'waiting')])) === 'refused';
      for (const request of lane) expect(await send(request), request).toBe('refused');
    }
  });
}

it('caddy avoids a stuck instance, and retries past a stopped one that looks idle', {
  tags: ['caddy', 'long'],
}, async () => {
  const [port, apiPort, otherPort] = [await freePort(), await freePort(), await freePort()];
  const attempts = new Set();
  const api = createServer((request, response) => {
    attempts.add(request.headers['x-attempted-at']);
    if (request.url === '/wait') api.emit('waiting');
    else void request.toArray().then((chunks) => response.end(chunks.join('')));
  });
  const stuck = createServer();
  for (const server of [api, stuck]) onTestFinished(() => server.close().closeAllConnections());
  await once(api.listen(apiPort, '127.0.0.1'), 'listening');
  // With these limits, neither chance nor a slow machine decides the result.
  await startCaddy(port, apiPort, (text) =>
    text
      .replace(/dynamic a [^]*?\n\t\t}/, `to 127.0.0.1:${otherPort}`)
      .replace(/lb_retries \d+/, 'lb_retries 50')
      .replace('{args[2]}', '10m'),
  );
  const post = (path = '/events/gala/reservations'): Promise<string> =>
    fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', body: 'order' }).then(
      async (response) => (await response.text()) || `status ${response.status}`,
      String,
    );
  await expect.poll(() => post(), PATIENTLY).toBe('order');
  await Promise.race([post('/wait'), once(api, 'waiting')]);
  for (let count = 0; count < 20; count += 1) expect(await post()).toBe('order');
  // Caddy leaves an unknown placeholder as it is. Every retry would then go to the same instance.
  expect(attempts.size).toBeGreaterThan(20);

  await once(stuck.listen(otherPort, '127.0.0.1'), 'listening');
  let served = 0;
  for (let count = 0; count < 100; count += 1) {
    if ((await Promise.race([post(), once(stuck, 'request')])) === 'order') served += 1;
    stuck.removeAllListeners('request').removeAllListeners('error');
  }
  expect(served).toBeGreaterThan(90);
});

const echo: RequestListener = (request, response) => void readText(request).then((body) => response.end(body), String);
const refusing =
  (code: string, headers = {}): RequestListener =>
  (_, response) =>
    response.writeHead(503, headers).end(code);

/** An instance without a listener has stopped. `alone` is what a buyer gets if there is no other instance. */
const INSTANCES = [
  { state: 'starting', listener: refusing('WAITING_ROOM_UNAVAILABLE'), alone: /^503 WAITING_ROOM_UNAVAILABLE/ },
  { state: 'stopping', listener: refusing('SHUTTING_DOWN', { connection: 'close' }), alone: /^503 SHUTTING_DOWN/ },
  { state: 'refusing', listener: refusing('SEAT_LOCK_UNAVAILABLE'), alone: /^503 SEAT_LOCK_UNAVAILABLE/ },
  { state: 'stopped', listener: null, alone: /^50[23] ($|.*One moment)/s },
  { state: 'stuck', listener: () => {}, alone: /^50[34] ($|.*One moment)/s },
] as const;
/** Caddy must not take any part of it for a placeholder. */
const ORDER = String.raw`{"name":"Zoë {http.request.host} \{a\} {}"}`;

/** Starts a proxy in front of one instance or three, and returns a function that sends a request through it. */
async function startPool(
  proxy: 'caddy' | 'nginx',
  listeners: readonly (RequestListener | null)[],
  edit: Edit = String,
) {
  const ports: number[] = [];
  for (const listener of listeners) {
    ports.push(await freePort());
    if (listener === null) continue;
    const api = createServer(listener);
    onTestFinished(() => api.close().closeAllConnections());
    await once(api.listen(ports.at(-1), '127.0.0.1'), 'listening');
  }
  const [first = 0, ...others] = ports;
  const addresses = others.map((other) => `127.0.0.1:${other}`);
  const withInstances: Edit = (text) =>
    edit(text)
      .replace(/dynamic a [^]*?\n\t\t}/, addresses.map((address) => `to ${address}\n`).join(''))
      .replaceAll(/api-([23])\.internal:\d+/g, (unused, number) => addresses[number - 2] ?? unused);
  const port = await freePort();
  if (proxy === 'caddy') await startCaddy(port, first, withInstances);
  else startNginx(folderOfTest(), port, first, withInstances);
  const send = async (method: string, path: string, body: string | null = null): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body, headers: { accept: 'text/html' } });
    return `${response.status} ${await response.text()}`;
  };
  await expect.poll(() => send('GET', '/metrics'), PATIENTLY).toMatch(/^404/);
  return send;
}

/** Divides the time limits of a response and of its retries by ten. */
const impatient: Edit = (text) =>
  text.replaceAll(
    /(?<=(?:import proxy .*|lb_try_duration|proxy_read_timeout|next_upstream_timeout) )(\d+)s/g,
    (_, seconds) => `${seconds * 100}ms`,
  );
/** With these limits, neither chance nor a slow machine decides where a retry ends. */
const persistent: Edit = (text) =>
  text.replace(/lb_retries \d+/, 'lb_retries 50').replace(/fail_duration \w+/, 'fail_duration 1m');

for (const proxy of ['caddy', 'nginx'] as const) {
  describe(`behind ${proxy}`, { tags: [proxy] }, () => {
    it.for(INSTANCES)(
      'the only API is $state, and each request ends after at most two attempts',
      async ({ state, listener, alone }) => {
        let attempts = 0;
        const counting: RequestListener = (request, response) => {
          attempts += 1;
          (request.url === '/door' ? echo : listener)?.(request, response);
        };
        const send = await startPool(proxy, [listener && counting], state === 'stuck' ? impatient : persistent);
        expect(await send('GET', '/hall/gala')).toMatch(alone);
        expect(attempts).toBeLessThanOrEqual(2);
        attempts = 0;
        expect(await send('POST', '/events/gala/reservations', ORDER)).toMatch(alone);
        expect(attempts).toBeLessThanOrEqual(state === 'stuck' ? 1 : 2);
        // The failures have not closed the instance.
        expect(await send('GET', '/door')).toMatch(listener === null ? alone : /^200/);
      },
    );

    it.for(INSTANCES)(
      'one of three APIs is $state, and costs at most its share of the orders',
      async ({ state, listener }) => {
        const orders = 60;
        const allSent = Promise.withResolvers<void>();
        let kept = Promise.withResolvers<void>();
        // Orders stay in flight until all are sent, so an instance that refuses at once looks idle.
        const keeping =
          (finish: RequestListener): RequestListener =>
          (request, response) => {
            kept.resolve();
            void allSent.promise.then(() => finish(request, response));
          };
        const faulty = state === 'stuck' ? keeping(({ socket }) => socket.destroy()) : listener;
        const send = await startPool(proxy, [faulty, keeping(echo), keeping(echo)], persistent);
        const responses = [];
        while (responses.length < orders) {
          kept = Promise.withResolvers();
          responses.push(send('POST', '/events/gala/reservations', ORDER));
          await Promise.race([responses.at(-1), kept.promise]);
        }
        allSent.resolve();
        const failures = (await Promise.all(responses)).filter((response) => response !== `200 ${ORDER}`);
        const isPassedOn = state === 'stopped' || (proxy === 'caddy' && state !== 'stuck');
        expect(failures.length).toBeLessThanOrEqual(isPassedOn ? 0 : orders / 3);
      },
    );
  });
}

it.for([
  { what: 'a page', method: 'GET', body: null, headers: {}, attempts: 2 },
  { what: 'a request without a body', method: 'PUT', body: null, headers: {}, attempts: 2 },
  { what: 'a cancellation', method: 'DELETE', body: null, headers: {}, attempts: 2 },
  { what: 'an order', method: 'POST', body: ORDER, headers: {}, attempts: 2 },
  {
    what: 'an order that may be sold',
    method: 'POST',
    body: ORDER,
    headers: { 'x-seatlog-failover': 'no' },
    attempts: 1,
  },
  { what: 'a large body', method: 'POST', body: 'x'.repeat(10_000), headers: {}, attempts: 1 },
])(
  'caddy sends $what $attempts times, unchanged, if it is refused',
  { tags: ['caddy'] },
  async ({ method, body, headers, attempts }) => {
    const received: string[] = [];
    const listener: RequestListener = (request, response) =>
      void readText(request).then((text) => {
        received.push(`${request.method} ${request.url} ${text}`);
        return response.writeHead(503, headers).end('the reason');
      });
    const send = await startPool('caddy', [listener], persistent);
    expect(await send(method, '/reservations?a=1', body)).toBe('503 the reason');
    expect(received).toEqual(Array(attempts).fill(`${method} /reservations?a=1 ${body ?? ''}`));
  },
);

it('caddy ends an order whose body is slow, but no slow response, and no slow upload to the console', {
  tags: ['caddy'],
}, async () => {
  const [port, apiPort] = [await freePort(), await freePort()];
  const limitPassed = Promise.withResolvers<void>();
  const api = createServer((request, response) => void limitPassed.promise.then(() => echo(request, response)));
  onTestFinished(() => api.close().closeAllConnections());
  await once(api.listen(apiPort, '127.0.0.1'), 'listening');
  const consolePort = await startCaddy(port, apiPort, (text) => text.replace('import server 10s', 'import server 3s'));
  for (const each of [port, consolePort]) {
    await expect.poll(async () => (await fetch(`http://127.0.0.1:${each}/metrics`)).status, PATIENTLY).toBe(404);
  }
  const begin = (to: number, request: string, length: number, body: string) => {
    const socket = connect(to, '127.0.0.1');
    socket.write(
      `${request} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: ${length}\r\n\r\n${body}`,
    );
    return socket;
  };
  const upload = begin(consolePort, 'POST /events', 4, 'pl');
  await once(api, 'request');
  const order = begin(port, 'POST /events/gala/reservations', 5, 'order');
  await once(api, 'request');
  const seatMap = begin(port, 'GET /halls/gala/stream', 0, '');
  await once(api, 'request');

  // Without a limit, this connection would stay open.
  await readText(begin(port, 'POST /events/gala/reservations', 5, 'or'));
  limitPassed.resolve();
  upload.write('an');
  expect(await readText(upload)).toMatch(/^HTTP\/1.1 200.*plan$/s);
  expect(await readText(order)).toMatch(/^HTTP\/1.1 200.*order$/s);
  expect(await readText(seatMap)).toMatch(/^HTTP\/1.1 200.*Via: /s);
});
