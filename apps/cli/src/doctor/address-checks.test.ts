import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { checkAddress } from './address-checks.ts';

const NAME = 'tickets.example.org';
const shop = { PUBLIC_SHOP: 'true', SHOP_URL: `https://${NAME}` };
const inCompose = { ...shop, SHOP_PROXY: 'proxy' };

it.each([
  [shop, {}, ['ok']],
  [shop, { [NAME]: 'ENOTFOUND' }, ['failed']],
  [shop, { [NAME]: 'ECONNREFUSED' }, ['failed']],
  [shop, { [NAME]: 'CERT_HAS_EXPIRED' }, ['failed']],
  [shop, { [NAME]: 'HTTP 404' }, ['failed']],
  [shop, { [NAME]: 'HTTP 403' }, ['warning']],
  [shop, { [NAME]: 'ABORT_ERR' }, ['warning']],
  [inCompose, {}, ['ok']],
  [inCompose, { proxy: 'EAI_AGAIN' }, ['failed']],
  [inCompose, { [NAME]: 'ECONNREFUSED' }, ['warning']],
  [inCompose, { [NAME]: 'ERR_TLS_CERT_ALTNAME_INVALID' }, ['failed']],
  [{ ...inCompose, SHOP_URL: 'https://shop.localhost' }, { 'shop.localhost': 'ECONNREFUSED' }, ['ok']],
  [{ ...inCompose, SHOP_URL: 'https://shop.localhost' }, { proxy: 'HTTP 502' }, ['failed']],
  [{ ...shop, PUBLIC_SHOP: '' }, { [NAME]: 'ENOTFOUND' }, []],
  [{ PUBLIC_SHOP: 'true' }, {}, []],
])('doctor with %o and the failures %o finds %o', async (env, failures: Record<string, string>, statuses) => {
  const findings = await checkAddress(env, async (_, host) => {
    const code = failures[host];
    return code === undefined ? null : { code, reason: code };
  });
  expect(findings.map(({ status }) => status)).toEqual(statuses);
});

it('doctor asks the proxy for the name of the shop, and tells the shop from another site and from none', async () => {
  let body = '{"mapUrl":"https://shop.localhost"}';
  const requests: string[] = [];
  await using server = createServer(({ headers, url }, response) => {
    requests.push(`${headers.host}${url}`);
    response.end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const host = `shop.localhost:${(server.address() as AddressInfo).port}`;
  const check = () => checkAddress({ ...shop, SHOP_URL: `http://${host}/`, SHOP_PROXY: '127.0.0.1' });
  expect(await check()).toMatchObject([{ status: 'ok' }]);
  expect(requests).toEqual([`${host}/shop.json`]);
  body = 'Welcome';
  expect(await check()).toMatchObject([{ status: 'failed', message: expect.stringContaining('another site') }]);
  server.prependListener('connection', (socket) => socket.destroy());
  expect(await check()).toMatchObject([{ status: 'failed', hint: expect.stringContaining('logs proxy') }]);
});
