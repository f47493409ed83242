/** The configurations of nginx and Caddy in `infra`, in front of a small server. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { freePort, repositoryRoot } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { launchChromium } from '@seatlog/test-services/chromium';
import { expect, it, onTestFinished } from 'vitest';

const PATIENTLY = { timeout: 60_000 };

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
  cpSync(join(repositoryRoot, 'infra/nginx'), folder, { recursive: true });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const edit = (file: string, from: string | RegExp, to: string) =>
    writeFileSync(join(folder, file), read(file).replaceAll(from, to));
  edit('upstreams.conf', /\S+\.internal:\d+/g, `127.0.0.1:${apiPort} max_fails=0`);
  edit('nginx.conf', 'listen 8080', `listen 127.0.0.1:${port}`);
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr', '-g', 'daemon off;']);
  let errors = '';
  nginx.stderr.on('data', (chunk) => (errors += chunk));
  const closed = once(nginx, 'close');
  onTestFinished(() => void nginx.kill());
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
  const [folder, port, consolePort, apiPort] = [folderOfTest(), await freePort(), await freePort(), await freePort()];
  const url = `http://127.0.0.1:${port}`;
  const configuration = readFileSync(join(repositoryRoot, 'infra/public/Caddyfile'), 'utf8')
    .replace('admin off', 'admin off\ndefault_bind 127.0.0.1')
    .replace('{$SHOP_HOST}:8443', `http://127.0.0.1:${consolePort}`)
    .replace('{$SHOP_HOST}', url)
    .replace('{args[0]}:8080', `127.0.0.1:${apiPort}`)
    .replace('booking-api 2048', 'booking-api 1');
  writeFileSync(join(folder, 'Caddyfile'), configuration);
  const caddy = spawn('caddy', ['run'], {
    cwd: folder,
    env: { PATH: process.env['PATH'], HOME: folder },
    stdio: 'ignore',
  });
  onTestFinished(() => void caddy.kill('SIGKILL'));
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
