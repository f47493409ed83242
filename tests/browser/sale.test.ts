// @module-tag long
/** The pages with the real services. All tests share one stack, and each has its own event. */
import { Journal } from '@seatlog/audit';
import { parseEvent } from '@seatlog/event-files';
import { freePort, SilentRelay, until } from '@seatlog/local-stack';
import { putEventsOnSale } from '@seatlog/provisioning';
import { BookingApi, Buyer } from '@seatlog/shop-client';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { Shop } from '../sale/faults/shop.ts';
import { openPage, useBrowser } from './browser.ts';
import { NOT_AVAILABLE, realPlans } from './real-plans.ts';
import {
  basketSeats,
  chooseSeats,
  confirmation,
  openSection,
  paintedStates,
  pay,
  recordPayButton,
  seatCell,
  seatCentres,
  secondsLeft,
  shownStates,
} from './shop-page.ts';

const TOKEN_SECRET = 'a secret that two instances of the API share';
const two = ['A · row 4 · seat 10', 'A · row 4 · seat 11'];

let stack: SaleStack;
let relay: SilentRelay;
let mapUrl: string;

async function startServices(): Promise<void> {
  const seatProjector = await freePort();
  relay = await SilentRelay.listen(seatProjector);
  mapUrl = `http://127.0.0.1:${relay.port}`;
  stack = await SaleStack.start({
    seatMap: true,
    console: {},
    durable: false,
    ports: { seatProjector },
    appEnvironment: { TOKEN_SECRET, MAP_URL: mapUrl },
  });
}

/** Puts an event on sale and opens its page. */
async function openHall(options?: BrowserContextOptions, script?: () => void): Promise<{ shop: Shop; page: Page }> {
  const shop = await Shop.open(stack);
  await until(`the seat map of ${shop.eventId}`, async () => (await fetch(`${mapUrl}/halls/${shop.eventId}`)).ok);
  const page = await openPage(addressOf(shop), options, script);
  await page.getByText('400 available').waitFor();
  return { shop, page };
}

const addressOf = ({ eventId }: Shop): string => `${stack.endpoints.bookingApiUrl}/hall/${eventId}`;

/** Holds seats like the page of another visitor. */
async function hold({ eventId }: Shop, ...labels: readonly string[]): Promise<void> {
  const url = stack.endpoints.bookingApiUrl;
  const { session } = (await (await fetch(`${url}/session`, { method: 'POST' })).json()) as { session: string };
  const response = await fetch(`${url}/events/${eventId}/basket`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${session}`, 'content-type': 'application/json' },
    body: JSON.stringify({ userId: 'other', seats: labels.map((label) => `${eventId}:${label}`) }),
  });
  expect(await response.json()).toMatchObject({ refused: [] });
}

/** States of section A, one character per seat. */
async function statesOfApi({ eventId }: Shop): Promise<string> {
  const response = await fetch(`${stack.endpoints.bookingApiUrl}/events/${eventId}/seats`);
  const { rows } = (await response.json()) as { rows: readonly { section: string; states: string }[] };
  return rows.flatMap(({ section, states }) => (section === 'A' ? [states] : [])).join('');
}

async function countsOfMap({ eventId }: Shop): Promise<unknown> {
  const halls = (await (await fetch(`${mapUrl}/halls`)).json()) as readonly { eventId: string; counts: unknown }[];
  return halls.find((hall) => hall.eventId === eventId)?.counts;
}

const reservationsOf = ({ eventId }: Shop) =>
  stack.rows(
    'SELECT seat_id, status, order_id, source_partition, source_offset FROM reservations WHERE event_id = $1',
    [eventId],
  );

describe('the shop with real services', { tags: 'chromium' }, () => {
  useBrowser();
  beforeAll(startServices);
  afterAll(async () => {
    await stack[Symbol.asyncDispose]();
    await relay.close();
  });

  it('W2: shows the counts and the state of each seat as the API does', async () => {
    const { shop, page } = await openHall();
    for (const first of [1, 6, 11, 16]) {
      const seats = [0, 1, 2, 3, 4].map((place) => first + place);
      await shop.buy(`buyer-${first}`, seats);
      await hold(shop, ...seats.map((number) => `A-2-${number}`));
    }
    for (const text of ['360 available', '20 in baskets', '20 sold']) await page.getByText(text).first().waitFor();
    await openSection(page, 'A');
    const states = await until('20 seats of each state', async () => {
      const current = await statesOfApi(shop);
      return current.startsWith('s'.repeat(20) + 'h'.repeat(20)) && current;
    });
    expect(states).toHaveLength(200);
    await expect.poll(() => shownStates(page)).toBe(states);
    await expect.poll(() => paintedStates(page)).toBe(states);
  });

  it.each(realPlans)(
    'E3, E4: draws the plan $plan.name as its author did, and sells it out',
    { tags: 'long' },
    async ({ plan, settings }) => {
      const eventId = plan.name.toLowerCase();
      const details = { id: eventId, name: plan.name, timeZone: 'UTC', startsAt: '2999-01-01 20:00', currency: 'EUR' };
      const toFile = (name: string, content: object) => ({ name, bytes: Buffer.from(JSON.stringify(content)) });
      const eventFile = toFile('event.yaml', { ...details, ...settings, plan: 'plan.json', test: true });
      const event = parseEvent(eventFile, (name) => toFile(name, plan));
      await putEventsOnSale(stack.endpoints.databaseUrl, [event]);
      await until(
        `${eventId} on sale`,
        async () => (await fetch(`${mapUrl}/halls/${eventId}`)).ok && stack.isOnSale(eventId),
      );

      const seats = plan.zones.flatMap((zone) =>
        zone.rows.flatMap((row) =>
          row.seats.map(({ seat_number, category, position }) => ({
            zone: zone.name,
            label: `${row.row_number}-${seat_number}`,
            isForSale: category !== NOT_AVAILABLE,
            x: zone.position.x + row.position.x + position.x,
            y: zone.position.y + row.position.y + position.y,
          })),
        ),
      );
      const forSale = seats.filter(({ isForSale }) => isForSale).length;
      const page = await openPage(`${stack.endpoints.bookingApiUrl}/hall/${eventId}`);
      await page.getByText(`${forSale} available`).first().waitFor();
      const centres = new Map<string, { readonly x: number; readonly y: number }>();
      for (const { name } of plan.zones) {
        await openSection(page, name);
        await page.getByRole('grid', { name }).getByRole('gridcell').first().waitFor();
        for (const [label, centre] of await seatCentres(page)) centres.set(`${name} ${label}`, centre);
      }
      expect(centres.size).toBe(seats.length);
      const drawn = seats.map(({ zone, label }) => centres.get(`${zone} ${label}`)!);
      const scale = (drawn.at(1)!.x - drawn.at(0)!.x) / (seats.at(1)!.x - seats.at(0)!.x);
      expect(scale).toBeGreaterThan(0);
      for (const [index, seat] of seats.entries()) {
        const errors = (['x', 'y'] as const).map(
          (axis) => drawn.at(index)![axis] - drawn.at(0)![axis] - scale * (seat[axis] - seats.at(0)![axis]),
        );
        expect(Math.hypot(...errors), `${seat.zone} ${seat.label}`).toBeLessThan(3);
      }
      // A seat that is not for sale is a dot, which has neither shape.
      const expectPainted = async (state: string) => {
        const count = seats.filter(({ zone, isForSale }) => isForSale && zone === plan.zones.at(-1)?.name).length;
        const painted = async () => {
          const [shown, shapes] = [await shownStates(page), await paintedStates(page)];
          return shapes.split('').filter((_, index) => shown[index] !== '?');
        };
        await expect.poll(painted).toEqual(Array(count).fill(state));
      };
      await expectPainted('.');

      const [api, journal] = [new BookingApi(stack.endpoints.bookingApiUrl, 4), new Journal()];
      onTestFinished(() => api.close());
      const seatIds = event.hall.seats.flatMap(({ seatId, blocked }) => (blocked ? [] : [seatId]));
      while (seatIds.length > 0) {
        const order = {
          eventId,
          userId: `buyer-${seatIds.length}`,
          idempotencyKey: eventId,
          seatIds: seatIds.splice(0, 6),
        };
        expect(await new Buyer(api, journal).reserve({ ...order, card: 'good' })).toMatchObject({ type: 'accepted' });
      }
      await page.getByText(`${forSale} sold`).waitFor();
      await page.getByText('This event is sold out.').waitFor();
      await expectPainted('s');
      expect((await stack.auditWhenIdle(journal.entries)).violations).toEqual([]);
    },
  );

  it('E1, E7: drops a blocked seat from the basket, numbers standing places, and shows a move on the ticket', {
    tags: 'long',
  }, async () => {
    const apply = (changes: object) => {
      const sections = [{ name: 'A', rows: 1, seats: 4, price: 0 }];
      const standing = [{ name: 'Floor', capacity: 2, price: 0 }];
      const event = { id: 'edited', name: 'Edited', timeZone: 'UTC', startsAt: '2999-01-01 20:00', currency: 'EUR' };
      const file = {
        name: 'event.yaml',
        bytes: Buffer.from(JSON.stringify({ ...event, sections, standing, test: true, ...changes })),
      };
      return putEventsOnSale(stack.endpoints.databaseUrl, [parseEvent(file, () => file)]);
    };
    await apply({});
    await until('the sale', async () => (await fetch(`${mapUrl}/halls/edited`)).ok && stack.isOnSale('edited'));
    const page = await openPage(`${stack.endpoints.bookingApiUrl}/hall/edited`);
    await chooseSeats(page, 'A-1-1', 'A-1-2');
    await apply({ blocked: ['A/1/2'] });
    await page.getByText('removed from your basket: A · row 1 · seat 2').first().waitFor();
    await page.getByRole('button', { name: 'One place more in Floor' }).dblclick();
    await page.getByText('Floor · standing').nth(1).waitFor();
    const notice = page.getByRole('form', { name: 'Payment' }).getByRole('alert');
    expect(await notice.count()).toBe(0);
    await apply({ blocked: ['A/1/2'], startsAt: '2999-01-08 20:00' });
    await notice.getByText(/This event has a new date: .*8 January 2999/).waitFor();
    await page.reload();
    await notice.getByText(/This event has a new date: .*8 January 2999/).waitFor();
    await page.getByRole('button', { name: 'Book for free' }).click();
    await page.getByRole('button', { name: 'Return single seats' }).click();
    for (const place of ['Floor, standing place 1', 'Floor, standing place 2']) {
      await page.getByRole('checkbox', { name: place }).waitFor();
      await page.getByLabel(`QR code for ${place}`).waitFor();
    }
    await page.getByRole('button', { name: 'Keep them' }).click();
    await page.getByRole('button', { name: 'Cancel the order' }).click();
    expect(await page.getByRole('dialog').innerText()).not.toMatch(/€|refund/);
    await page.getByRole('button', { name: 'Keep them' }).click();
    await apply({ blocked: ['A/1/2'], startsAt: '2999-02-03 20:00' });
    await page.getByRole('region', { name: 'Ticket' }).getByText('3 February 2999').waitFor();
    await page.getByText(/This event has a new date: .*3 February 2999.* Before: /).waitFor();
    await page.getByRole('link', { name: /^My tickets/ }).click();
    await page.getByText(/New date: .*3 February 2999/).waitFor();
    expect(await page.getByText('New venue').count()).toBe(0);
    await apply({ blocked: ['A/1/2'], startsAt: '2999-02-03 20:00', venue: { name: 'Blue Room' } });
    await page.reload();
    await page.getByText('New venue: Blue Room').waitFor();
  });

  it('W3: sells two seats to a visitor who only uses the keyboard', { tags: 'long' }, async () => {
    const { shop, page } = await openHall();
    const pressUntilFocused = async (key: string, name: RegExp) => {
      const focusedName = () =>
        page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent);
      for (let presses = 0; !name.test((await focusedName()) ?? ''); presses += 1) {
        if (presses > 60) throw new Error(`${key} does not lead to ${name}`);
        await page.keyboard.press(key);
      }
    };
    await pressUntilFocused('Tab', /^A +€95/);
    await page.keyboard.press('Enter');
    await pressUntilFocused('PageUp', /^Row 1,/);
    await pressUntilFocused('ArrowDown', /^Row 4,/);
    await page.keyboard.press('Home');
    await pressUntilFocused('ArrowRight', /^Row 4, seat 10, 95 euros, available$/);
    await page.keyboard.press('Space');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('Space');
    await pressUntilFocused('Tab', /^Pay €190$/);
    await page.keyboard.press('Enter');
    await confirmation(page).waitFor();
    const reservations = await reservationsOf(shop);
    expect(new Map(reservations.map((row) => [row['seat_id'], row['status']]))).toEqual(
      new Map(['A-4-10', 'A-4-11'].map((label) => [`${shop.eventId}:${label}`, 'CONFIRMED'])),
    );
  });

  it('W4: names a seat that another buyer takes first, and keeps everything else', async () => {
    const { shop, page } = await openHall();
    await chooseSeats(page, 'A-4-10', 'A-4-11');
    // The page does not know yet that the seat is taken.
    await page.getByRole('button', { name: 'Pause' }).click();
    await hold(shop, 'A-4-12');
    await seatCell(page, 'A-4-12').click();
    await page.getByText('Seat 12 has just been taken.').first().waitFor();
    expect(await basketSeats(page)).toEqual(two);
    expect(await seatCell(page, 'A-4-12').getAttribute('aria-label')).toBe('Row 4, seat 12, 95 euros, in a basket');
    expect(await seatCell(page, 'A-4-12').evaluate((cell) => cell === document.activeElement)).toBe(true);
    expect(await page.evaluate(() => [scrollX, scrollY])).toEqual([0, 0]);
    expect(await page.getByRole('dialog').count()).toBe(0);
    await page.getByRole('button', { name: 'Take seat 9' }).click();
    await expect.poll(() => basketSeats(page)).toEqual([...two, 'A · row 4 · seat 9']);
  });

  it('W6: extends a hold a minute before its end', { tags: 'long' }, async () => {
    const { shop } = await openHall();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.goto(addressOf(shop));
    await chooseSeats(page, 'A-4-10');
    await page.clock.fastForward('03:10');
    const dialog = page.getByRole('dialog', { name: 'Do you need more time?' });
    const keep = dialog.getByRole('button', { name: 'Keep my seats' });
    await keep.waitFor();
    await expect.poll(() => keep.evaluate((button) => button === document.activeElement)).toBe(true);
    await page.keyboard.press('Enter');
    await dialog.waitFor({ state: 'detached' });
    expect(await secondsLeft(page)).toBeGreaterThan(60);
  });

  it('W6: shows a short hold as a full bar, and offers more time only in its second half', {
    tags: 'long',
  }, async () => {
    const { shop } = await openHall();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.route('**/basket', async (route) => {
      const response = await route.fetch();
      const json = await response.json();
      if (json.heldUntil) json.heldUntil -= 180_000;
      await route.fulfill({ response, json });
    });
    await page.goto(addressOf(shop));
    await chooseSeats(page, 'A-4-10');
    await expect.poll(() => secondsLeft(page)).toBeLessThanOrEqual(60);
    const bar = await page.locator('[style*="--left"]').first().getAttribute('style');
    expect(Number(/[\d.]+/.exec(bar ?? ''))).toBeGreaterThan(50);
    expect(await page.getByRole('dialog').count()).toBe(0);
    await page.clock.fastForward('00:30');
    await page.getByRole('dialog', { name: 'Do you need more time?' }).waitFor();
  });

  it('W6: reports the end of a hold, and the seat becomes available to others', { tags: 'long' }, async () => {
    const { shop, page: other } = await openHall();
    const impatient = await stack.startAnother('booking-api', 'booking-api-2', {
      TOKEN_SECRET,
      BASKET_HOLD_MS: '5000',
    });
    const page = await openPage('about:blank');
    await page.route('**/basket', (route) => {
      const url = route.request().url().replace(stack.endpoints.bookingApiUrl, impatient.url);
      return route.continue({ url });
    });
    await until('the second API', () => stack.isOnSale(shop.eventId, impatient.url));
    await page.goto(addressOf(shop));
    await openSection(other, 'A');
    await chooseSeats(page, 'A-4-10');
    await other.getByRole('gridcell', { name: 'Row 4, seat 10, 95 euros, in a basket' }).waitFor();
    await page.getByText('Your seats are no longer held.').first().waitFor();
    await other.getByRole('gridcell', { name: 'Row 4, seat 10, 95 euros, available' }).waitFor();
    await page.getByText('A · row 4 · seat 10: still available').waitFor();
    await impatient.stop();
  });

  it('T31, T32: explains the limits, and sells a seat that it cannot hold for a crowded address', {
    tags: 'long',
  }, async () => {
    const { shop, page } = await openHall();
    const limits = { TOKEN_SECRET, MAX_SEATS_PER_SESSION: '2', MAX_HELD_SEATS_PER_ADDRESS: '1' };
    await using strict = await stack.startAnother('booking-api', 'booking-api-3', limits);
    await page.route('**/{basket,reservations}', (route) =>
      route.continue({ url: route.request().url().replace(stack.endpoints.bookingApiUrl, strict.url) }),
    );
    const basket = page.getByRole('region', { name: 'Your basket' });
    await chooseSeats(page, 'A-4-10');
    await seatCell(page, 'A-4-11').click();
    await basket.getByText("We can't hold seat 11 for you").waitFor();
    await seatCell(page, 'A-4-12').click();
    await basket.getByText('This event is limited to 2 seats per buyer').waitFor();
    expect(await basketSeats(page)).toEqual(two);
    await pay(page);
    await confirmation(page).waitFor();
    expect(await reservationsOf(shop)).toHaveLength(2);
  });

  it('W7: keeps the basket after a declined card, and places one order', async () => {
    const { shop, page } = await openHall();
    await chooseSeats(page, 'A-4-10', 'A-4-11');
    await pay(page, 'tok_declined');
    await page.getByText('Your card was declined.').waitFor();
    expect(await basketSeats(page)).toEqual(two);
    await expect.poll(() => page.getByLabel('Card').evaluate((card) => card === document.activeElement)).toBe(true);
    await pay(page, 'tok_ok');
    await confirmation(page).waitFor();
    expect(await stack.queryNumber('SELECT count(*) FROM orders WHERE event_id = $1', [shop.eventId])).toBe(1);
  });

  it('W8: resolves a payment on its own after the API was killed, also after a reload', { tags: 'long' }, async () => {
    const { shop, page } = await openHall({}, recordPayButton);
    await chooseSeats(page, 'A-4-10');
    const api = stack.process('booking-api');
    const keys = new Set<string | undefined>();
    const orderUrl = `${stack.endpoints.bookingApiUrl}/events/${shop.eventId}/reservations`;
    await page.route(orderUrl, async (route) => {
      const isFirst = keys.size === 0;
      keys.add(route.request().headers()['idempotency-key']);
      if (isFirst) {
        await route.fetch();
        api.kill();
      }
      await route.abort();
    });
    await pay(page);
    await page.getByText("Please don't pay again.").waitFor();
    expect(await page.getByRole('button', { name: /^Pay/ }).count()).toBe(0);
    await api.exited;
    await api.restart();
    await page.reload();
    await page.getByText("Please don't pay again.").waitFor();
    await page.unroute(orderUrl);
    page.on('request', (request) => {
      if (request.url() === orderUrl) keys.add(request.headers()['idempotency-key']);
    });
    await confirmation(page).waitFor();
    expect(await page.evaluate(() => Reflect.get(window, 'hadPayButton'))).toBe(false);
    expect([...keys]).toEqual([expect.any(String)]);
    expect(await stack.queryNumber('SELECT count(*) FROM orders WHERE event_id = $1', [shop.eventId])).toBe(1);
  });

  it('W9, W10: shows the journey of an order and of its refund', async () => {
    const { shop, page } = await openHall();
    // The console only knows when a seat was shown as sold if it was following the seat map by then.
    const sale = async () => (await fetch(`${stack.endpoints.apps['console']}/api/sale/${shop.eventId}`)).json();
    await expect.poll(sale).toEqual(expect.objectContaining({ building: null, unavailable: {} }));
    const other = await openPage(addressOf(shop));
    await openSection(other, 'A');
    await chooseSeats(page, 'A-4-10');
    await pay(page);
    await page.getByText(/ms from click to seat map$/).waitFor();
    const [row] = await reservationsOf(shop);
    await page.getByText(`Partition ${row?.['source_partition']} at ${row?.['source_offset']}`).waitFor();
    const ends = await page
      .getByRole('listitem')
      .getByText(/^from .* ms$/)
      .allTextContents();
    const times = ends.map((text) => Number(/to ([\d.]+) ms$/.exec(text)?.[1]));
    const request = times.slice(0, 4);
    expect(request).toEqual(request.toSorted((a, b) => a - b));
    // The worker and the seat map can be faster than the response.
    const [, payment = 0, , , inDatabase = 0, onMap = 0] = times;
    expect(Math.min(inDatabase, onMap)).toBeGreaterThanOrEqual(payment);
    await other.getByRole('gridcell', { name: 'Row 4, seat 10, 95 euros, sold' }).waitFor();
    await page.getByRole('listitem').getByText('Capture', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Cancel and get a refund' }).click();
    await page.getByRole('button', { name: 'Cancel and refund €95' }).click();
    await page.getByText('Refunded: €95').waitFor();
    for (const step of ['Row in PostgreSQL', 'Refund', 'Seats free']) {
      await page.getByRole('listitem').getByText(step, { exact: true }).waitFor();
    }
    await other.getByRole('gridcell', { name: 'Row 4, seat 10, 95 euros, available' }).waitFor();
  });

  it('P14, P15: a buyer returns one seat, and an operator cancels the event', { tags: 'long' }, async () => {
    const { shop, page: first } = await openHall();
    await chooseSeats(first, 'A-4-10', 'A-4-11');
    await pay(first);
    await confirmation(first).waitFor();
    // As from the link in a mail.
    const page = await openPage(first.url(), { viewport: { width: 390, height: 700 } });
    await page.getByRole('link', { name: 'My tickets (2)' }).click();
    await page.getByRole('link', { name: 'row 4 · seats 10, 11' }).click();
    await page.getByRole('button', { name: 'Return single seats' }).click();
    await page.getByRole('checkbox', { name: 'row 4, seat 11' }).check();
    await page.getByRole('button', { name: 'Return and refund €95' }).click();
    const refund = page.locator(':focus').getByText('Refunded: €95');
    expect((await refund.boundingBox())?.y).toSatisfy((y: number) => y > 0 && y < 700);
    await page.getByRole('link', { name: 'My tickets (1)' }).waitFor();
    await page.emulateMedia({ media: 'print' });
    const printed = await page
      .getByRole('region', { name: 'Codes for the door' })
      .getByRole('listitem')
      .allInnerTexts();
    expect(printed.map((text) => text.match(/No longer valid|admits one person/g))).toEqual([
      ['admits one person'],
      ['No longer valid'],
    ]);
    await page.emulateMedia({ media: 'screen' });
    await first.goto(addressOf(shop));
    await chooseSeats(first, 'A-5-1');
    const { apps, operatorSecret } = stack.endpoints;
    const url = `${apps['console']}/api/sale/${shop.eventId}/cancellation`;
    expect((await fetch(url, { method: 'POST' })).status).toBe(401);
    const office = await openPage(`${apps['console']}/sale?event=${shop.eventId}#secret=${operatorSecret}`);
    await office.getByRole('button', { name: 'Cancel the event' }).click();
    await office.getByText('invalidates 1 ticket, and returns €95 to the buyers of 1 order').waitFor();
    await office.getByLabel('To confirm').fill(shop.eventId);
    await office.getByRole('button', { name: 'Cancel and refund' }).click();
    await office.getByRole('heading', { name: '1 of 1 order refunded' }).waitFor();
    await page.getByRole('heading', { name: 'Sorry, this event has been cancelled' }).waitFor();
    await page.getByText('Refunded: €190').waitFor();
    await first.getByText('This event has been cancelled.').waitFor();
    expect(await first.getByRole('button', { name: /^Pay/ }).count()).toBe(0);
    const { bookingApiUrl, doorSecret } = stack.endpoints;
    const listed = async () => (await fetch(`${bookingApiUrl}/events/${shop.eventId}`)).json();
    await expect.poll(listed).toHaveProperty('cancelledAt');
    await first.goto(`${bookingApiUrl}/door#secret=${doorSecret}`);
    await first.evaluate((eventId) => localStorage.setItem('seatlog.door-event', eventId), shop.eventId);
    await first.reload();
    await first.getByText('This event has been cancelled.').waitFor();
  });

  it('sells with a live seat map through one forwarded port', async () => {
    const shop = await Shop.open(stack);
    await until('the seat map', async () => (await fetch(`${mapUrl}/halls/${shop.eventId}`)).ok);
    const tunnel = await SilentRelay.listen(Number(new URL(stack.endpoints.bookingApiUrl).port));
    onTestFinished(() => tunnel.close());
    const page = await openPage('about:blank');
    await page.route(
      ({ port }) => Number(port) !== tunnel.port,
      (route) => route.abort(),
    );
    await page.goto(`http://127.0.0.1:${tunnel.port}/hall/${shop.eventId}`);
    await page.getByText('400 available').waitFor();
    await shop.buy('ann', [1, 2, 3]);
    await page.getByText('397 available').waitFor();
    await chooseSeats(page, 'A-4-10');
    await pay(page);
    await confirmation(page).waitFor();
    await page.goto(`http://127.0.0.1:${tunnel.port}/hall/unknown`);
    await page.getByText("This event doesn't exist").waitFor();
  });

  it('W11: continues after a cut connection with changes only', { tags: 'long' }, async () => {
    const { shop, page } = await openHall({}, recordSnapshots);
    await openSection(page, 'A');
    await page.getByRole('gridcell').first().waitFor();
    await page.context().setOffline(true);
    relay.disconnect();
    await page.getByText('Reconnecting').waitFor();
    for (let first = 1; first <= 50; first += 5) {
      const seats = [0, 1, 2, 3, 4].map((place) => first + place);
      await shop.buy(`buyer-${first}`, seats);
    }
    await page.context().setOffline(false);
    await page.getByText('50 sold').first().waitFor();
    const states = 's'.repeat(50).padEnd(200, '.');
    await expect.poll(() => shownStates(page)).toBe(states);
    await expect.poll(() => statesOfApi(shop)).toBe(states);
    expect(await page.evaluate(() => Reflect.get(window, 'snapshots'))).toHaveLength(1);
  });

  it('W12: shows no older states after the seat projector was killed', { tags: 'long' }, async () => {
    const { shop, page } = await openHall({}, recordSnapshots);
    await openSection(page, 'A');
    await shop.buy('ann', [1, 2, 3]);
    await hold(shop, 'A-2-1');
    await expect.poll(() => countsOfMap(shop)).toEqual({ free: 396, held: 1, sold: 3 });
    const states = `${'sss'.padEnd(20, '.')}h`.padEnd(200, '.');
    await expect.poll(() => shownStates(page)).toBe(states);
    const projector = stack.process('seat-projector');
    projector.kill();
    await page.getByText('Reconnecting').waitFor();
    expect(await shownStates(page)).toBe(states);
    await projector.restart();
    await page.getByText('Reconnecting').waitFor({ state: 'detached' });
    const snapshots = () => page.evaluate(() => Reflect.get(window, 'snapshots') as readonly string[]);
    await expect.poll(async () => (await snapshots()).length).toBeGreaterThan(1);
    for (const snapshot of (await snapshots()).slice(1)) expect(snapshot.slice(0, states.length)).toBe(states);
    expect(await shownStates(page)).toBe(states);
  });
});

/** Runs in the page. Records the seats in each snapshot of the seat map. */
function recordSnapshots(): void {
  const snapshots: string[] = [];
  Reflect.set(window, 'snapshots', snapshots);
  const { parse } = JSON;
  JSON.parse = (text) => {
    const value: unknown = parse(text);
    if (typeof value === 'object' && value !== null && 'states' in value) snapshots.push(String(value.states));
    return value;
  };
}
