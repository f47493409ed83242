import { expect, it } from 'vitest';
import { CurrentDatabaseGuard } from './current-database.guard.ts';

it.each([
  ['POST', async () => true, true],
  ['POST', async () => false, 503],
  ['GET', async () => false, true],
  ['POST', () => Promise.reject(new Error('no brokers')), true],
])('T15: refuses only changes, and only while the database is behind (%#)', async (method, isCurrent, expected) => {
  const context = { switchToHttp: () => ({ getRequest: () => ({ method }) }) } as never;
  const result = new CurrentDatabaseGuard({ isCurrent } as never).canActivate(context);
  expect(await result.catch((error) => error.getStatus())).toBe(expected);
});
