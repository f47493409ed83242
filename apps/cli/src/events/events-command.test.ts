import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ContactRepository, MailRepository, readEvent } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

const DAY_MS = 86_400_000;

it('E19: says how many buyers a move writes to, asks only a terminal, and reopens the refunds', async () => {
  await using stored = await databaseFixture();
  const folder = folderOfTest();
  const apply = (changes: object, flags: readonly string[] = [], answer?: string) => {
    const settings = {
      id: 'jazz',
      name: 'Jazz',
      timeZone: 'UTC',
      currency: 'EUR',
      refundableUntil: '2020-01-01 00:00',
    };
    const sections = [{ name: 'A', rows: 1, seats: 2, price: 45 }];
    writeFileSync(join(folder, 'jazz.yaml'), JSON.stringify({ ...settings, sections, ...changes }));
    const options = { input: answer ?? '', isTerminal: answer !== undefined, env: { DATABASE_URL: stored.url } };
    return runSeatlog(['events', 'apply', folder, ...flags], options);
  };
  const on = (month: number) => ({ startsAt: `2999-0${month}-01 20:00` });
  const daysToCancel = async () =>
    ((await readEvent(stored.database, 'jazz'))!.refundableUntil.getTime() - Date.now()) / DAY_MS;
  expect(await apply(on(1), [], '')).toMatchObject({ code: 0, stderr: '' });
  expect(await apply(on(2), [], '')).toMatchObject({ code: 1, stderr: expect.stringContaining('change startsAt') });
  expect(await apply(on(2), [], 'y\n')).toMatchObject({ code: 0, stderr: expect.not.stringContaining('mail') });
  expect(await apply(on(2), [], '')).toMatchObject({ code: 0, stderr: '' });
  const orders = [1, 2].map((seat) => ({
    ...orderOf('ann', 1, seat),
    eventId: 'jazz',
    seats: [{ seatId: `jazz:A-1-${seat}`, epoch: 1, amount: 4500 }],
  }));
  await stored.apply(...orders.flatMap(created));
  const { orderId } = orders[0]!;
  await new ContactRepository(stored.database).replace(orderId, { name: null, email: 'ann@example.org' });
  const countMails = async () => (await new MailRepository(stored.database).ofOrder(orderId)).length;

  const note = 'sends a mail about the new date to 1 buyer, and none to 1 buyer without an e-mail address';
  expect((await apply(on(3), ['--dry-run'], '')).stdout).toContain(note);
  for (const answer of ['\n', 'no\n', ''])
    expect(await apply(on(3), [], answer)).toMatchObject({ code: 1, stderr: expect.stringContaining(note) });
  expect((await apply({ ...on(2), name: 'Soul' }, [], 'y\n')).code).toBe(0);
  expect(await countMails()).toBe(0);
  await apply({ ...on(2), venue: { name: 'Red Barn' } }, ['--yes'], '');
  expect(await countMails()).toBe(1);
  expect(await daysToCancel()).toBeLessThan(0);

  expect((await apply(on(3), [], 'Yes\n')).code).toBe(0);
  expect(await apply(on(4))).toMatchObject({ code: 0, stdout: expect.stringContaining(note) });
  const { events } = JSON.parse((await apply(on(5), ['--json'], '')).stdout);
  expect(events[0].move).toEqual({ hasNewDate: true, hasNewVenue: false, orders: 2, notified: 1 });
  expect((await apply(on(5))).stdout).toMatch(/jazz: unchanged.*\n.* \(\w+ 1 May 2999, 20:00\)/);
  expect(await countMails()).toBe(4);
  expect(await daysToCancel()).toBeCloseTo(14, 0);
  await apply({ startsAt: new Date(Date.now() + 3 * DAY_MS).toISOString().slice(0, 16) });
  expect(await daysToCancel()).toBeCloseTo(3, 0);
  const past = { startsAt: '2021-01-01 20:00' };
  expect((await apply(past, [], 'no\n')).stderr).toContain('ends the sale and closes the door for 2 buyers');
  expect(await daysToCancel()).toBeCloseTo(3, 0);
  await apply(past);
  expect(await countMails()).toBe(5);
});

it.each([
  ['{ "name": "my-app" }', 'not a pretix seating plan'],
  ['{ "zones": [{}] }', 'zones[0].rows: is missing'],
  ['{ "zones": ', 'hall.json'],
])('`events init` refuses the plan %s, and writes no file', async (text, problem) => {
  const plan = join(folderOfTest(), 'hall.json');
  writeFileSync(plan, text);
  const { code, stderr } = await runSeatlog(['events', 'init', 'never-written', '--plan', plan]);
  expect(stderr).toContain(problem);
  expect(code).not.toBe(0);
  expect(existsSync('never-written.yaml')).toBe(false);
});
