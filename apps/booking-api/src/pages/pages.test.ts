import { hash } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { describe, expect, it, vi } from 'vitest';
import { apiFixture } from '../testing/api-fixture.ts';

const PAGE = '<!doctype html>';

describe('pages of the shop', () => {
  const folder = path.join(folderOfSuite(), 'pages');
  const fixture = fixtureOfSuite(() => apiFixture({ pagesFolder: folder }));

  const get = (url: string, headers = {}) => fixture.app.inject({ method: 'GET', url, headers });

  it('explain how to build them, and work without a restart afterwards', async () => {
    const missing = await get('/');
    expect(missing.statusCode).toBe(503);
    expect(missing.body).toContain('npm run build');
    mkdirSync(path.join(folder, 'assets'), { recursive: true });
    writeFileSync(path.join(folder, 'index.html'), PAGE);
    writeFileSync(path.join(folder, 'assets/index-0as_ZLRz.js'), 'plain');
    writeFileSync(path.join(folder, 'assets/index-0as_ZLRz.js.br'), 'compressed');
    expect((await get('/')).statusCode).toBe(200);
  });

  it('may load the Payment Element if Stripe is configured, and get only its publishable key', async () => {
    const configuration = { STRIPE_SECRET_KEY: 'sk_test_1', STRIPE_PUBLISHABLE_KEY: 'pk_test_1' };
    await using stripe = await apiFixture({ pagesFolder: folder, configuration });
    const policy = (await stripe.app.inject('/')).headers['content-security-policy'];
    expect(policy).toMatch(
      /api\.stripe\.com; script-src 'self' https:\/\/js\.stripe\.com .*; frame-src .*hooks\.stripe/,
    );
    expect(policy).toMatch(/connect-src [^;]*\*\.link\.com.*frame-src [^;]*\*\.link\.com/);
    const { body } = await stripe.app.inject('/shop.json');
    expect(body).toMatch(/js\.stripe\.com\/[a-z]+\/stripe\.js/);
    expect([body.includes('pk_test_1'), body.includes('sk_test_1')]).toEqual([true, false]);
  });

  it.each(['/', '/hall/gala', '/hall/gala/payment/1', '/tickets', '/tickets/1.abc.def'])(
    '%s is the page, with a session',
    async (url) => {
      const first = await get(url);
      expect(first.body).toBe(PAGE);
      expect(first.headers).toMatchObject({
        'content-type': 'text/html; charset=utf-8',
        'cache-control': 'private, no-cache',
        'content-security-policy':
          "default-src 'self'; connect-src 'self' http://localhost:8082 http://localhost:8081; img-src 'self' data:; frame-ancestors 'none'",
      });
      const [cookie] = first.cookies;
      const second = await get(url, { cookie: `${cookie?.name}=${cookie?.value}` });
      expect(second.cookies).toEqual([cookie]);
    },
  );

  it('have compressed files that browsers keep', async () => {
    const url = '/assets/index-0as_ZLRz.js';
    const response = await get(url, { 'accept-encoding': 'gzip, br' });
    expect(response.body).toBe('compressed');
    expect(response.headers).toMatchObject({
      'content-encoding': 'br',
      'content-type': expect.stringContaining('javascript'),
      'cache-control': 'public, max-age=31536000, immutable',
    });
    rmSync(path.join(folder, `${url}.br`));
    expect((await get(url, { 'accept-encoding': 'br;q=0' })).body).toBe('plain');
    expect((await get(url)).body).toBe('plain');
  });

  it('Q9: explain a refusal or a wrong address to a browser, which gets no JSON', async () => {
    writeFileSync(path.join(folder, 'busy.html'), '<script>retry()</script>');
    const navigation = { accept: 'text/html,application/xhtml+xml,*/*;q=0.8' };
    expect(await get('/hall', navigation)).toMatchObject({ statusCode: 404, body: PAGE });
    using _full = vi.spyOn(fixture.gates.line, 'join').mockImplementation((_track, request) => request.refuse());
    const { statusCode, headers, body } = await get('/docs', navigation);
    expect([statusCode, headers['retry-after'], body]).toEqual([503, '5', '<script>retry()</script>']);
    expect(headers['content-security-policy']).toContain(`'sha256-${hash('sha256', 'retry()', 'base64')}'`);
    expect((await get('/docs')).json()).toMatchObject({ code: 'OVERLOADED' });
    expect((await get('/tickets', navigation)).statusCode).toBe(200);
  });

  it.each(['/hall', '/hall/gala/seats', '/index.html', '/assets/old.js', '/assets/%2e%2e/index.html', '/unknown'])(
    '%s is not a page',
    async (url) => {
      const response = await get(url, { accept: 'text/html' });
      expect(response.json()).toMatchObject({ status: 404, code: 'NOT_FOUND' });
      expect(response.headers['cache-control']).toBeUndefined();
    },
  );

  it('follow a new build', async () => {
    writeFileSync(path.join(folder, 'index.html'), '<script type="application/json" id="data">null</script>');
    await expect.poll(async () => (await get('/')).body).toContain('>{"mapUrl":"http://localhost:8082",');
  });

  it('load the addresses of the map and the console', async () => {
    expect((await get('/shop.json')).json()).toMatchObject({
      mapUrl: 'http://localhost:8082',
      consoleUrl: 'http://localhost:8081',
      baskets: true,
      waitingRoom: false,
    });
  });
});
