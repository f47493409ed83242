// @module-tag long
/** The back office and the lab page with the real services. All tests share one stack, and each sale has its own event. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  orderIdOf,
  type PlacedOrder,
  reservationCancelledEvents,
  reservationCreatedEvents,
  reservationEvents,
} from '@seatlog/booking';
import type { Page } from 'playwright-core';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { findRun } from '@seatlog/load-tests';
import { sum } from '@seatlog/load-tests/instruments';
import { Command, isolateLab } from '../command.ts';
import { Shop } from '../sale/faults/shop.ts';
import { expectAccessible } from './axe.ts';
import { openPage } from './browser.ts';
import { useConsoleStack } from './console-stack.ts';
import { chooseSeats, pay, showToCamera } from './shop-page.ts';

const orderOf = (shop: Shop, userId: string, seat: number, epoch: number): PlacedOrder => ({
  orderId: orderIdOf({ sessionId: userId, eventId: shop.eventId, idempotencyKey: 'key' }),
  eventId: shop.eventId,
  userId,
  currency: 'EUR',
  seats: [{ seatId: shop.seat(seat), epoch, amount: 9500 }],
});
const created = (order: PlacedOrder) =>
  reservationCreatedEvents(order, { paymentReference: `pay-${order.userId}`, lockedUntil: 1, occurredAt: Date.now() });

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function expectCounts(page: Page, counts: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, count] of Object.entries(counts)) {
    await page.getByRole('group', { name, exact: true }).getByText(count, { exact: true }).waitFor();
  }
}

describe('the console', { tags: 'chromium' }, () => {
  const system = useConsoleStack({ appEnvironment: { WAITING_ROOM: 'auto' } });

  async function openSale(): Promise<{ shop: Shop; page: Page }> {
    const shop = await Shop.open(system.stack);
    return { shop, page: await system.open(`/sale?event=${shop.eventId}`) };
  }

  async function publish(key: string, ...values: readonly object[]): Promise<void> {
    await using producer = system.stack.client.producer();
    for (const value of values)
      await producer.send({ topic: reservationEvents.name, key, value: JSON.stringify(value) });
  }

  it('E9, E10, E11, E12: a ticket goes from the shop through the mailbox to the door, and an operator cancels it', async () => {
    const { bookingApiUrl, operatorSecret, doorSecret } = system.stack.endpoints;
    const name = '<u>Anna</u> Müller';
    const shop = await openPage(`${bookingApiUrl}/hall/spring-gala`);
    await chooseSeats(shop, 'D-5-1');
    await shop.getByLabel('Name', { exact: true }).fill(name);
    await shop.getByLabel('Email').fill('anna@example.org');
    await pay(shop);
    await shop.getByText(name).waitFor();
    const picture = await shop.getByRole('img', { name: /^QR code/ }).screenshot();

    const office = await system.open(`/mailbox#secret=${doorSecret}`);
    await office.getByLabel('Operator secret').fill(operatorSecret);
    await click(office, 'Continue');
    await office.frameLocator('iframe').getByText(`Hello ${name},`).waitFor();

    const lost = await openPage(`${bookingApiUrl}/tickets`);
    await lost.getByLabel('The email address of your order').fill('Anna@example.org');
    await click(lost, 'Send the links');
    await lost.getByText('If this address has tickets').waitFor();
    await expectAccessible(lost);
    await office.getByText('The links to your tickets').first().waitFor();
    await office.getByRole('heading', { name: /^Your ticket for/ }).waitFor();

    const door = await openPage(`${bookingApiUrl}/door#secret=${doorSecret}`, {
      viewport: { width: 390, height: 780 },
    });
    await door.getByRole('button', { name: /^Spring Gala/ }).click();
    expect(door.url()).not.toContain(doorSecret);
    await showToCamera(door, picture);
    const request = door.waitForRequest(/scans$/);
    await click(door, 'Scan with the camera');
    const { code } = (await request).postDataJSON();
    await door.getByRole('heading', { name: 'Admitted' }).waitFor();
    await click(door, 'Stop the camera');
    await door.keyboard.type(`${code}\n`);
    await door.getByRole('heading', { name: 'Already used' }).waitFor();
    await expectAccessible(door);
    const scan = async (typed: string) =>
      (await Promise.all([door.waitForRequest(/scans$/), door.keyboard.type(`${typed}\n`)]))[0].postDataJSON();
    await click(door, 'Name this door …');
    await door.keyboard.type('North\n');
    await click(door, 'Rename North …');
    // A wireless scanner can pause within a code.
    await door.keyboard.type(code.slice(0, 20));
    await door.keyboard.press(code[20], { delay: 1300 });
    expect(await scan(code.slice(21))).toMatchObject({ code, gate: 'North' });
    await door.getByRole('dialog').waitFor({ state: 'detached' });
    await click(door, 'Undo the admission …');
    await door.getByRole('dialog').waitFor();
    expect(await scan(code)).toMatchObject({ code });
    await door.getByRole('dialog').waitFor({ state: 'detached' });

    await office.goto(`${system.url}/orders?search=muller`);
    await office.getByRole('row', { name }).getByRole('link').click();
    await office.getByLabel('Address').fill('ben');
    await click(office, 'Send the tickets');
    expect(await office.getByRole('alert').innerText()).toBe(
      'The email address must be one address, such as anna@example.org.',
    );
    await office.getByLabel('Address').fill('ben@example.org');
    await office.getByText("replaces the order's address. anna@example.org").waitFor();
    await click(office, 'Cancel and refund …');
    await click(office, 'Cancel and refund €25');
    await office.getByText(/Refund notice.*mailbox/).waitFor();
    await shop.reload();
    await shop.getByRole('heading', { name: /cancelled/ }).waitFor();
    expect(await shop.getByRole('img', { name: /^QR code/ }).count()).toBe(0);
  });

  it('Q12: an operator sets the pace, returns to the automatic one, and pauses the shop', async () => {
    const { eventId } = await Shop.open(system.stack);
    const page = await system.open(`/sale?event=${eventId}#secret=${system.stack.endpoints.operatorSecret}`);
    const heading = () => page.getByRole('region', { name: 'Admission' }).getByRole('heading').first().textContent();
    await page.getByLabel('Pace per second').fill('300');
    await click(page, 'Set the pace');
    await expect.poll(heading).toBe('The pace is set to 300 orders per second');
    await expectAccessible(page);
    await page.getByLabel('Pace per second').fill('');
    await click(page, 'Set the pace');
    await expect.poll(heading).toBe('The pace is automatic');
    await click(page, 'Pause all events');
    await expect.poll(heading).toBe('This event is paused with the shop');
    await click(page, 'Resume all events');
    await expect.poll(heading).toBe('The pace is automatic');
  });

  it('E21, E22, E23: the box office issues a ticket, the door undoes its admission, and the export has it', {
    tags: 'long',
  }, async () => {
    const { bookingApiUrl, operatorSecret, doorSecret } = system.stack.endpoints;
    const name = '=<u>Søren</u> Prøve';
    const office = await system.open(`/sale?event=spring-gala#secret=${operatorSecret}`);
    await office.getByRole('link', { name: 'Issue tickets' }).click();
    await office
      .getByRole('button', { name: /, on sale$/ })
      .first()
      .click();
    await office.getByLabel('Name').fill(name);
    await expectAccessible(office);
    await office.route('**/api/sale/*/orders', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await office.getByRole('button', { name: /^Issue 1 ticket for/ }).click();
    await office.getByText('The tickets may have been issued.').waitFor();
    await office.getByRole('button', { name: /^Issue 1 ticket for/ }).dblclick();
    const ticket = await openPage(
      (await office.getByRole('link', { name: /^Open the tickets/ }).getAttribute('href'))!,
    );
    await ticket.getByRole('img', { name: /^QR code/ }).waitFor();
    await office.getByRole('region', { name: 'Issued order' }).getByRole('link').first().click();
    await office.getByRole('heading', { name }).waitFor();

    const door = await openPage(`${bookingApiUrl}/door#secret=${doorSecret}`);
    await door.getByRole('button', { name: /^Spring Gala/ }).click();
    await click(door, 'Name this door …');
    await door.getByLabel('Name of this door').fill('<b>North</b>');
    await click(door, 'Save');
    await door.getByRole('searchbox').fill('soren');
    await door.route(/search=/, (route) => route.abort());
    await click(door, 'Check');
    await door.getByText('“soren” has failed. There is no connection. We keep trying.').waitFor();
    await door.unrouteAll();
    await door.getByRole('button', { name: /^Admit / }).click();
    await door.getByRole('button', { name: /^Undo the admission of/ }).click();
    const other = await openPage(`${bookingApiUrl}/door#secret=${doorSecret}`, { timezoneId: 'America/Los_Angeles' });
    await other.getByRole('button', { name: /^Spring Gala/ }).click();
    await other.getByRole('searchbox').fill('soren');
    await click(other, 'Check');
    await other.getByRole('button', { name: /^Undo the admission of/ }).click();
    await other.getByText(/was admitted at \d\d:\d\d CES?T\./).waitFor();
    await click(door, 'Undo it');
    await door.getByRole('button', { name: /^Admit / }).click();
    await door.getByRole('button', { name: /^Undo the admission of/ }).waitFor();
    await click(other, 'Undo it');
    await other.getByRole('dialog', { name: 'The admission is already undone' }).waitFor();
    await office.getByText(/undone on .* CES?T at <b>North<\/b>/).waitFor();
    expect(await office.getByRole('list', { name: 'Timeline' }).locator('time').first().innerText()).toMatch(/CES?T$/);
    expect(await office.title()).toMatch(/^Order \w+ for Spring Gala \(.*19:30 \S+\)/);

    await office.goto(`${system.url}/sale?event=spring-gala`);
    await click(office, 'Export…');
    const [file] = await Promise.all([office.waitForEvent('download'), click(office, 'Save the orders')]);
    expect(file.suggestedFilename()).toMatch(/^orders-spring-gala-\d{4}-\d\d-\d\d-1930\.csv$/);
    expect(readFileSync(await file.path(), 'utf8').match(/"box-office".*?Prøve"/g)).toEqual([
      `"box-office","confirmed","'${name}"`,
    ]);
  });

  it('names the performance before its buyers are told of a move, and in the audit', { tags: 'long' }, async () => {
    const shop = await Shop.open(system.stack);
    expect(await shop.waitForOutcome(await shop.buy('ann', [1]))).toBe('CONFIRMED');
    const page = await system.open(`/sale/new#secret=${system.stack.endpoints.operatorSecret}`);
    const moved = { id: shop.eventId, name: 'Hamlet', startsAt: '2435-05-19 14:30', timeZone: 'Asia/Tokyo' };
    const sections = [{ name: 'A', rows: 1, seats: 20, price: 95 }];
    await page.getByRole('textbox').fill(JSON.stringify({ ...moved, test: true, currency: 'EUR', sections }));
    await click(page, 'Apply the changes');
    await page.getByRole('dialog').getByText('Hamlet (Sat 19 May 2435, 14:30').waitFor();
    const audit = await system.stack.seatlog('audit', '--event', shop.eventId);
    expect(audit).toMatch(/sold\n +Gala \d+ \(\w+ 5 Apr 2999, 19:30\)/);
  });

  it('shows the database behind the log while the worker is paused, and rebuilds the seat map', {
    tags: 'long',
  }, async () => {
    const { shop, page } = await openSale();
    await click(page, 'Pause reservation-worker');
    await page.getByText('kill -STOP').waitFor();
    await shop.buy('ann', [1, 2]);
    await expectCounts(page, { Log: '2', Database: '0', Lock: '0' });
    await page.getByText('€190 for orders that wait in the log').waitFor();
    await click(page, 'Resume reservation-worker');
    await click(page, 'Rebuild the seat map');
    await page.getByText(/Seat map rebuilt at .* from \d+ records/).waitFor();
    await expectCounts(page, { Log: '2', Database: '2', Lock: '2' });
    await page.getByText('€190 sold').waitFor();
  });

  it('sends a click while another one waits for a slow console, and a double click once', async () => {
    const { page } = await openSale();
    const [requests, slow] = [[] as string[], Promise.withResolvers<void>()];
    await page.route('**/api/stage/processes/*', async (route) => {
      const name = route.request().url().split('/').at(-1)!;
      requests.push(name);
      if (name === 'outbox-relay') return route.fulfill({ status: 409, json: { code: 'NO', detail: 'It has ended.' } });
      await slow.promise;
      await route.continue();
    });
    await page.getByRole('button', { name: 'Pause seat-projector' }).dblclick();
    await click(page, 'Pause outbox-relay');
    await page.getByText('It has ended.').waitFor();
    slow.resolve();
    await page.getByText('kill -STOP').waitFor();
    expect(requests).toEqual(['seat-projector', 'outbox-relay']);
    expect(await page.getByText('It has ended.').isVisible()).toBe(true);
    await click(page, 'Resume seat-projector');
    await page.getByText('kill -CONT').waitFor();
    expect(await page.getByText('It has ended.').isVisible()).toBe(false);
  });

  it('W18, W16: lists a record that cannot be decoded with those behind it, and discards them', {
    tags: 'long',
  }, async () => {
    const { shop, page } = await openSale();
    const [event] = created(orderOf(shop, 'ann', 1, 1));
    await publish(
      shop.seat(1),
      { ...event, price: { amount: '95.00', currency: 'EUR' } },
      ...created(orderOf(shop, 'bob', 1, 2)),
    );
    expect(await shop.waitForOutcome(await shop.buy('cleo', [2]))).toBe('CONFIRMED');
    await page
      .getByRole('row')
      .filter({ hasText: /price\.amount.*DECODE_FAILED/ })
      .waitFor();
    await page.getByRole('row', { name: /reserved.*waits behind/ }).waitFor();
    for (const key of ['one', 'two']) await publish(key, { hello: '<u>world</u>' });
    for (const key of ['one', 'two']) await page.getByText(`1 parked record of ${key}`).waitFor();
    await click(page, 'Discard all foreign records…');
    await page.getByText('2 records in reservation-events, such as {"hello":"<u>world</u>"}').waitFor();
    await page.getByText('2 other dead letters stay parked').waitFor();
    await expectAccessible(page);
    await page.getByLabel('Reason').fill('A test');
    await page.keyboard.press('Enter');
    await page.getByText('Discarded 2 foreign records').waitFor();
    await click(page, 'Replay all 2');
    await page.getByText('The records are still parked').waitFor();
    await expectAccessible(page);
    await click(page, 'Discard…');
    await page.getByLabel('Reason').fill('Sent by a broken client');
    await page.keyboard.press('Enter');
    await page.getByText('Discarded 2 records').waitFor();
    await page.getByText('there are no dead letters').waitFor();
  });

  it('W18: replays the records of a seat in order, up to the seat map and the lock', async () => {
    const { shop, page } = await openSale();
    const { stack } = system;
    await stack.rows(`ALTER TABLE reservations ADD CONSTRAINT defect CHECK (seat_id <> '${shop.seat(1)}')`);
    const first = orderOf(shop, 'ann', 1, 1);
    await publish(
      shop.seat(1),
      ...created(first),
      ...reservationCancelledEvents(first, Date.now()),
      ...created(orderOf(shop, 'bob', 1, 2)),
    );
    // The list of services can show the same error from the log of PostgreSQL.
    await page.getByText(/^new row .* violates check constraint "defect"/).waitFor();
    await expect.poll(() => stack.groupLag('db-writer')).toBe(0);
    await expectCounts(page, { Log: '0' });
    await stack.rows('ALTER TABLE reservations DROP CONSTRAINT defect');
    await click(page, 'Replay all 3');
    await page.getByText('in order: confirm, cancel, confirm').waitFor();
    await page.getByText('there are no dead letters').waitFor();
    await expectCounts(page, { Log: '1', Database: '1', Lock: '1' });
    expect(
      await stack.rows('SELECT user_id, status FROM reservations WHERE event_id = $1 ORDER BY epoch', [shop.eventId]),
    ).toEqual([
      { user_id: 'ann', status: 'CANCELLED' },
      { user_id: 'bob', status: 'CONFIRMED' },
    ]);
  });

  it('W19, W16: the audit strip names a seat that is sold twice, until it is repaired and dismissed', async () => {
    const { shop, page } = await openSale();
    const { stack } = system;
    const moveBob = (seat: number) =>
      stack.rows('UPDATE reservations SET seat_id = $1 WHERE user_id = $2', [shop.seat(seat), `${shop.eventId}-bob`]);
    await shop.waitForOutcome(await shop.buy('ann', [1]));
    await shop.waitForOutcome(await shop.buy('bob', [2]));
    await page.getByText('Audit passed').waitFor();
    await stack.rows('DROP INDEX reservations_one_live_per_seat');
    await moveBob(1);
    await click(page, 'Check now');
    await page.getByRole('link', { name: `oversold 1 (${shop.seat(1)})` }).click();
    await page.getByRole('heading', { name: 'The audit has failed: 1 oversold' }).waitFor();
    await expectAccessible(page);
    await moveBob(2);
    await click(page, 'It passes now. Dismiss');
    await page.getByText('Audit passed').waitFor();
  });

  describe('lab', () => {
    beforeEach(() => void isolateLab());

    it('W24, W16: shows the seconds of a run that a terminal has started, and stops it', async () => {
      const args = 'lab run --brokers 1 --rate 50 --seconds 600 --warm-up 0 --repeats 1 --json';
      const terminal = new Command('apps/cli/src/main.ts', args.split(' '));
      onTestFinished(async () => {
        terminal.kill('SIGTERM');
        await terminal.exited;
      });
      await expect.poll(() => terminal.output).toContain('"type":"second"');
      const page = await system.open('/lab');
      await page.getByLabel('Add a value of rate').fill('10,000');
      await page.keyboard.press('Enter');
      await page.getByText('10,000 is ambiguous. Write 10000').waitFor();
      await page.getByRole('link', { name: 'Watch broker' }).click();
      await page.getByRole('heading', { name: 'Attempt 1 of 1' }).waitFor();
      const [second, offered, acked] = (await page.getByRole('definition').allTextContents()).map((text) =>
        text.replace(',', ''),
      );
      await expect.poll(() => terminal.output).toContain(`"second":${second},"offered":${offered},"acked":${acked},`);
      await expectAccessible(page);
      await click(page, 'Stop');
      expect(await terminal.exited).toMatchObject({ code: 130 });
      await page.getByText('interrupted after 0 attempts').waitFor();
    });

    it('W24: shows the file of a study, runs it, and opens its report', { tags: 'long' }, async () => {
      const page = await system.open('/lab?experiment=oversell&guards=index');
      await page.getByText('profile: hot-seat').waitFor();
      await page.route(/which-acks&dryRun/, () => {});
      await page.locator('a[href$="=which-acks"]').click();
      await page.getByRole('button', { name: 'Start', disabled: true }).waitFor();
      expect(await page.getByText(/profile: hot-seat|1 attempt,/).count()).toBe(0);
      await page.goBack();
      await page.getByText('profile: hot-seat').waitFor();
      await expectAccessible(page);
      await click(page, 'Start');
      await page.getByText(/finished after 1 attempt/).waitFor({ timeout: 200_000 });
      await page.getByRole('link', { name: 'Open the report' }).click();
      await page.getByText('What prevents a seat from being sold twice').first().waitFor();
      await expect.poll(() => system.stack.isOnSale('spring-gala')).toBe(true);
    });

    it('W24, W16: a run loses records with acks=1 and none with acks=all, as in its files and its report', {
      tags: 'long',
    }, async () => {
      const page = await system.open(
        '/lab?fault=hold-followers:100kB%2Bkill-leader&partitions=1&rate=200&seconds=2&warm-up=0&repeats=1',
      );
      await page.getByRole('group', { name: 'acks' }).getByRole('button', { name: '1' }).click();
      await page.getByText('= 3 attempts').waitFor();
      await expectAccessible(page);
      const { operatorSecret } = system.stack.endpoints;
      const relay = { data: { action: 'stop' }, headers: { authorization: `Bearer ${operatorSecret}` } };
      await page.request.post(`${system.url}/api/stage/processes/outbox-relay`, relay);
      await click(page, 'Start');
      await page.getByRole('heading', { name: /^Attempt/ }).waitFor();
      expect(system.stack.process('broker-1').isRunning).toBe(false);
      const cluster = await system.open('/cluster');
      await cluster.getByRole('heading', { name: 'The lab has stopped the shop' }).waitFor();
      await cluster.close();
      await page.getByText(/finished after/).waitFor({ timeout: 200_000 });

      const { attempts } = findRun().read();
      const lostWith = (acks: string) =>
        sum(
          attempts
            .filter(({ cell }) => cell === `acks=${acks}`)
            .map(({ verdict }) => verdict.lost?.found ?? Number.NaN),
        );
      expect(lostWith('1')).toBeGreaterThan(0);
      expect(lostWith('all')).toBe(0);
      const lost = lostWith('1').toLocaleString('en');
      await expectAccessible(page);

      const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save as HTML').click()]);
      const file = join(system.stack.dataDirectory, download.suggestedFilename());
      await download.saveAs(file);
      const report = await openPage(pathToFileURL(file).href, { offline: true });
      await report
        .getByRole('heading', { name: new RegExp(`^\\D*${lost} .* with acks=1, and none with acks=all`) })
        .waitFor();
      await page.getByRole('link', { name: 'Open the report' }).click();
      await page.getByRole('heading', { name: /with acks=1, and none with acks=all/ }).waitFor();
      await expect.poll(() => system.stack.isOnSale('spring-gala')).toBe(true);
      expect(system.stack.process('outbox-relay').isRunning).toBe(false);
    });
  });
});
