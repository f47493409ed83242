import { expect, it, vi } from 'vitest';
import { AddressPipe } from '../http/client-address.ts';
import { SharedAddresses } from './shared-addresses.ts';

const OPERATOR_SECRET = 'secret-of-the-operator-0123456789';

function shop(PUBLIC_SHOP = false) {
  const configuration = { CLIENT_ADDRESS_HEADER: 'x-forwarded-for', PUBLIC_SHOP, OPERATOR_SECRET };
  const warn = vi.fn();
  const shared = new SharedAddresses({ identify: ({ cookie }) => cookie ?? null }, configuration, { warn });
  return { warn, shared, pipe: new AddressPipe(configuration, shared) };
}

const from = (addresses: string) => ({ 'x-forwarded-for': addresses });

it.for<[string, (buyer: number) => object, boolean, number]>([
  ['a load balancer appends its own address', (buyer) => from(`203.0.113.${buyer},198.51.100.1`), true, 1],
  ['the proxy sees one of ten nodes', (buyer) => from(`10.42.${buyer % 10}.1`), true, 1],
  ['the proxy of a public shop does not send the header', () => ({}), true, 1],
  ['each buyer has an address', (buyer) => from(`203.0.113.${buyer}`), true, 0],
  ['one buyer sends all requests', () => ({ ...from('203.0.113.1'), cookie: 'ann' }), true, 0],
  ['a load test has the secret', () => ({ ...from('203.0.113.1'), 'x-operator-secret': OPERATOR_SECRET }), true, 0],
  ['browsers open the demo', () => ({}), false, 0],
])('the warning about a shared address, if %s', ([, headersOf, isPublic, warnings]) => {
  const { warn, pipe } = shop(isPublic);
  for (let buyer = 0; buyer < 250; buyer += 1)
    pipe.transform({ ip: '10.0.0.1', headers: { cookie: `buyer-${buyer}`, ...headersOf(buyer) } });
  expect(warn.mock.calls).toEqual(
    Array.from({ length: warnings }, () => [expect.anything(), expect.stringContaining('CLIENT_ADDRESS_HEADER')]),
  );
});

it('repeats the warning once an hour', () => {
  const { warn, shared } = shop();
  for (let minute = 0; minute < 180; minute += 1)
    shared.observe('10.42.0.1', { ...from('10.42.0.1'), cookie: `buyer-${minute}` }, minute * 60_000);
  expect(warn).toHaveBeenCalledTimes(3);
});
