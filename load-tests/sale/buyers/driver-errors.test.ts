import { expect, it } from 'vitest';
import { DriverErrors } from './driver-errors.ts';

it('counts each kind of error with its own text, without its ids', () => {
  const errors = new DriverErrors();
  const causes = [
    errors.failureOf('status 503: order 7f3a-11 for seat 120', undefined, 120),
    errors.failureOf('status 401'),
    errors.failureOf('status 503: order 90bc-42 for seat 121', undefined, 121),
    errors.failureOf('other side closed', 'UND_ERR_SOCKET'),
    errors.failureOf('connect to 127.0.0.1:80', 'ECONNREFUSED'),
  ].map(({ cause }) => `${cause.reason} ${cause.explanation}`);
  expect(causes).toEqual([
    'DRIVER_ERROR status 503: order … for seat …',
    'DRIVER_ERROR_2 status 401',
    'DRIVER_ERROR status 503: order … for seat …',
    'NO_RESPONSE other side closed',
    'CONNECTION_REFUSED nothing listened at the address of the service',
  ]);
});

it('limits the number of kinds, and gives the rest no text of another error', () => {
  const errors = new DriverErrors();
  const causes = Array.from({ length: 100 }, (_, index) => errors.failureOf(`status ${400 + index}`).cause);
  expect(new Set(causes.map(({ reason }) => reason)).size).toBe(21);
  expect(causes.at(-1)?.explanation).not.toContain('status');
});
