import { expect, it } from 'vitest';
import { AddressPipe, lastAddress, toNetwork } from './client-address.ts';

it.each([
  ['198.51.100.7, 203.0.113.6', '203.0.113.6'],
  ['203.0.113.6:50001', '203.0.113.6'],
  ['203.0.113.6, ', '203.0.113.6'],
  ['2001:db8::1', '2001:db8::1'],
  ['[2001:db8::1]', '2001:db8::1'],
  ['[2001:db8::1]:443', '2001:db8::1'],
  ['2001:db8:0:1:2:3:4:5:50001', '2001:db8:0:1:2:3:4:5'],
  ['for=198.51.100.7, proto=https;For="[2001:db8::1]:4711";by=192.0.2.1', '2001:db8::1'],
  ['unknown', 'unknown'],
])('the last address of %s is %s', (header, address) => {
  expect(lastAddress(header)).toBe(address);
});

it.each([
  ['192.0.2.1', '192.0.2.1'],
  ['::ffff:192.0.2.1', '192.0.2.1'],
  ['2001:DB8:0:12:34:56:78:9a', '2001:db8:0:12::/64'],
  ['2001:db8::1', '2001:db8:0:0::/64'],
  ['::1', '0:0:0:0::/64'],
])('the network of %s is %s', (address, network) => {
  expect(toNetwork(address)).toBe(network);
});

it('refuses a request whose connection was reset, unless a proxy has named its client', () => {
  const pipe = new AddressPipe({ CLIENT_ADDRESS_HEADER: 'x-forwarded-for', PUBLIC_SHOP: false });
  expect(pipe.transform({ ip: undefined, headers: { 'x-forwarded-for': '192.0.2.1' } })).toBe('192.0.2.1');
  expect(() => pipe.transform({ ip: undefined, headers: {} })).toThrow(
    expect.objectContaining({ code: 'REQUEST_TIMEOUT' }),
  );
});

const addressesOf = (PUBLIC_SHOP: boolean, ip: string, forwarded?: string) => {
  const pipe = new AddressPipe({ CLIENT_ADDRESS_HEADER: 'x-forwarded-for', PUBLIC_SHOP });
  return [1, 2].map(() => pipe.transform({ ip, headers: { 'x-forwarded-for': forwarded } }));
};

it.each([
  '10.42.0.1',
  '203.0.113.6, 10.42.0.1',
  '172.31.255.1:4711',
  '192.168.1.1',
  '100.64.0.9',
  '127.0.0.1',
  '169.254.1.1',
  '::ffff:10.0.0.1',
  '[fd00::1]:443',
  'fe80::1',
  '::1',
  'for=unknown',
])('buyers who are forwarded as %s share no address', (forwarded) => {
  for (const isPublic of [true, false]) expect(new Set(addressesOf(isPublic, '10.0.0.2', forwarded)).size).toBe(2);
});

it('buyers of a public shop do not share the address of a proxy that sends no header', () => {
  expect(new Set(addressesOf(true, '::ffff:172.18.0.5')).size).toBe(2);
});

it.each([
  ['a buyer who claims an internal address', true, '10.0.0.2', '10.1.1.1, 203.0.113.6', '203.0.113.6'],
  ['a buyer just outside a private network', true, '10.0.0.2', '172.32.0.1', '172.32.0.1'],
  ['a buyer without a proxy', true, '203.0.113.6', undefined, '203.0.113.6'],
  ['a browser of the demo', false, '127.0.0.1', undefined, '127.0.0.1'],
])('%s keeps one address', (_, isPublic, ip, forwarded, address) => {
  expect(addressesOf(isPublic, ip, forwarded)).toEqual([address, address]);
});
