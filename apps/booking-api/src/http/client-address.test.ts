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
  const pipe = new AddressPipe({ CLIENT_ADDRESS_HEADER: 'x-forwarded-for' }, { observe: () => {} });
  expect(pipe.transform({ ip: undefined, headers: { 'x-forwarded-for': '192.0.2.1' } })).toBe('192.0.2.1');
  expect(() => pipe.transform({ ip: undefined, headers: {} })).toThrow(
    expect.objectContaining({ code: 'REQUEST_TIMEOUT' }),
  );
});
