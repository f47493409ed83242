// @module-tag long
import type { QueueStatus } from '@seatlog/contracts';
import { systemClock, systemTimers } from '@seatlog/runtime';
import type { BrowserContextOptions, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { BookingApi, createSession } from '@seatlog/shop-client';
import { Generator } from '@seatlog/load-tests/testing';
import { createVenue } from '@seatlog/load-tests';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { expectAccessible } from './axe.ts';
import { openPage, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, heldFor, pay, seatCell } from './shop-page.ts';

const MAX_SHOPPERS = 20;

function recordRequests(page: Page): readonly string[] {
  const requests: string[] = [];
  page.on('request', (request) => requests.push(`${request.method()} ${new URL(request.url()).pathname}`));
  return requests;
}

/** Runs in the page. Replaces elements by copies, as some translators do, and hides the tab. */
function translateAndHide(): void {
  for (const part of document.querySelectorAll('.card, .actions')) part.replaceWith(part.cloneNode(true));
  Object.defineProperty(document, 'hidden', { value: true });
  document.dispatchEvent(new Event('visibilitychange'));
}

describe('the waiting room', { tags: ['chromium', 'long'] }, () => {
  const club = createVenue('club', 19);
  // With two seats, one buyer is admitted at a time.
  const box = { ...club.event, eventId: 'box', sections: [{ name: 'A', rows: 1, seatsPerRow: 2, price: 9500 }] };
  const loge = { ...box, eventId: 'loge', name: 'Loge </script> & <b>$&' };
  const stall = { ...box, eventId: 'stall' };
  const moved = { ...box, eventId: 'moved' };
  const others = ['tabs', 'renamed', 'changed'].map((eventId) => ({ ...box, eventId }));
  const arena = createVenue('arena', 2000).event;
  let stack: SaleStack;
  let api: BookingApi;
  useBrowser();
  beforeAll(async () => {
    const appEnvironment = {
      WAITING_ROOM: 'auto',
      WAITING_ROOM_THRESHOLD: '1',
      WAITING_ROOM_MAX_SHOPPERS: String(MAX_SHOPPERS),
    };
    stack = await SaleStack.start({
      seatMap: true,
      durable: false,
      events: [box, loge, stall, moved, ...others, arena, club.event],
      appEnvironment,
    });
    api = new BookingApi(stack.endpoints.bookingApiUrl, 1);
  });
  afterAll(() => Promise.all([api?.destroy(), stack?.[Symbol.asyncDispose]()]));

  /** Returns the session that has the first place. */
  async function openQueue(eventId: string): Promise<string> {
    const session = await createSession(api);
    // A hook calls this too, where `expect.poll` is not available.
    await vi.waitFor(
      async () => expect(await api.place('PUT', session, eventId)).toMatchObject({ body: { state: 'admitted' } }),
      { timeout: 60_000 },
    );
    return session;
  }

  it('Q3, Q7, Q8: keeps a place through a closed tab and a crash, opens the seat map in turn, and reports the end', async () => {
    const url = `${stack.endpoints.bookingApiUrl}/hall/box`;
    const first = await openQueue('box');
    const closed = await openPage(url);
    await closed.getByText('People ahead of you 0').waitFor();
    const phone = await openPage(url, { viewport: { width: 360, height: 740 } });
    await phone.getByText('People ahead of you 1').waitFor();
    await phone.getByRole('heading', { name: 'A ticket is unlikely' }).waitFor();
    await closed.getByText('Some may come back').waitFor();
    expect(await closed.getByText('Estimated wait').isVisible()).toBe(false);
    await phone.getByText('Show the hall').click();
    await phone.getByRole('figure').getByText('2 available').waitFor();
    expect(await phone.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
    await expectAccessible(phone);

    const page = await closed.context().newPage();
    await closed.close();
    stack.process('booking-api').kill();
    await phone.getByText('Your place is safe').waitFor();
    await stack.process('booking-api').restart();
    await page.goto(url);
    await page.getByText('People ahead of you 0').waitFor();

    const requests = recordRequests(page);
    await expect.poll(() => api.place('DELETE', first, 'box')).toMatchObject({ status: 204 });
    await page.getByText('Please choose your seats by').waitFor();
    await chooseSeats(page, 'A-1-1', 'A-1-2');
    await pay(page);
    await confirmation(page).waitFor();
    // The waiting page hands the place over to the shop.
    expect(requests.slice(requests.indexOf('GET /hall/box'))).not.toContain('PUT /waiting-room/box/place');
    await phone.getByRole('heading', { name: 'Sold out' }).waitFor();
    await page.goto(url);
    await page.getByRole('heading', { name: "You've placed your order" }).waitFor();
  });

  it('Q10: lets a request wait for the turn at the front of a long queue, instead of polling', async () => {
    const { bookingApiUrl } = stack.endpoints;
    const crowd = new BookingApi(bookingApiUrl, 100);
    onTestFinished(() => crowd.destroy());
    // The shop is full, so the page stays at the front of the queue until a shopper leaves.
    const shoppers = await Promise.all(Array.from({ length: MAX_SHOPPERS }, () => openQueue('arena')));
    const page = await openPage(`${bookingApiUrl}/hall/arena`);
    await page.getByText('People ahead of you 0').waitFor();
    const waiting = page.waitForRequest((request) => 'prefer' in request.headers());
    await Promise.all(Array.from({ length: 300 }, async () => crowd.place('PUT', await createSession(crowd), 'arena')));
    expect((await waiting).headers()['prefer']).toBe('wait=1');
    await crowd.place('DELETE', shoppers[0]!, 'arena');
    await page.getByText('Please choose your seats by').waitFor();
  });

  it('T8: keeps a basket after its last tab has closed, and shows it again even if the turn has ended', async () => {
    const url = `${stack.endpoints.bookingApiUrl}/hall/stall`;
    await api.place('DELETE', await openQueue('stall'), 'stall');
    const closed = await openPage(url);
    await chooseSeats(closed, 'A-1-1', 'A-1-2');
    await expect
      .poll(() => closed.evaluate(async () => (await fetch('/events/stall/basket')).json()))
      .toHaveProperty('seats.length', 2);
    const next = await openPage(url);
    await next.getByText('People ahead of you 0').waitFor();
    // A round uses the count of an earlier one. Until that has the basket, the end of the turn would admit the next buyer.
    const rounds = () => stack.metric('booking-api', 'booking_admission_rounds_total', { limit: 'seats' });
    await expect.poll(rounds).toBeGreaterThan((await rounds()) + 2);
    await closed.evaluate(() => fetch('/waiting-room/stall/place', { method: 'DELETE' }));
    const page = await closed.context().newPage();
    await closed.close({ runBeforeUnload: true });

    await page.goto(url);
    await heldFor(page).waitFor();
    await pay(page);
    await confirmation(page).waitFor();
    await next.getByRole('heading', { name: 'Sold out' }).waitFor();
  });

  it('Q13: leads a shopper to the draw of a postponed sale, and to the event if that is days away', async () => {
    const startIn = (interval: string) =>
      stack.rows(
        `UPDATE events SET sale_starts_at = now() + $1::interval, revision = revision + 1 WHERE id = 'moved'`,
        [interval],
      );
    await api.place('DELETE', await openQueue('moved'), 'moved');
    const page = await openPage(`${stack.endpoints.bookingApiUrl}/hall/moved`);
    await page.getByText('Please choose your seats by').waitFor();
    await startIn('20 minutes');
    await page.getByRole('heading', { name: "You're in the draw" }).waitFor();
    await startIn('90 minutes');
    await page.getByText(/The sale starts in\s+1 h \d+ min/).waitFor();
    await page.getByText('The start of the sale has changed').waitFor();
    await startIn('60 hours');
    await page.getByText('The sale starts in 2 days').waitFor();
  });

  it('Q3: keeps the place of a first visitor whose second tab was requested without a cookie too', async () => {
    await openQueue('tabs');
    const url = `${stack.endpoints.bookingApiUrl}/hall/tabs`;
    const first = await openPage(url);
    await first.getByText('Your number 2').waitFor();
    const late = await fetch(url, { headers: { 'user-agent': await first.evaluate(() => navigator.userAgent) } });
    const headers = { 'content-type': 'text/html', 'set-cookie': late.headers.getSetCookie().join('\n') };
    const second = await first.context().newPage();
    await second.route(url, async (route) => route.fulfill({ headers, body: await late.text() }));
    await second.goto(url);
    await second.getByText('Your number 2').waitFor();
    expect(await first.context().cookies()).toHaveLength(3);
  });

  it('W3: keeps the focus and the chosen card of a shopper while the event changes', async () => {
    await api.place('DELETE', await openQueue('renamed'), 'renamed');
    const page = await openPage(`${stack.endpoints.bookingApiUrl}/hall/renamed`);
    const expectFocusKept = async (control: Locator, name: string) => {
      await control.focus();
      await stack.rows(`UPDATE events SET name = $1, revision = revision + 1 WHERE id = 'renamed'`, [name]);
      await page.getByRole('heading', { name }).waitFor();
      await control.and(page.locator(':focus')).waitFor();
    };
    await chooseSeats(page, 'A-1-1');
    await page.getByLabel('Card').selectOption('tok_declined');
    await expectFocusKept(seatCell(page, 'A-1-1'), 'Hamlet');
    await page.getByRole('button', { name: 'List' }).click();
    await expectFocusKept(page.getByRole('checkbox', { name: 'Row 1, seat 2,' }), 'Macbeth');
    await expectFocusKept(page.getByLabel('Card'), 'Othello');
    expect(await page.getByLabel('Card').inputValue()).toBe('tok_declined');
    await pay(page, 'tok_ok');
    await confirmation(page).waitFor();
  });

  it('notices a lost hold after a change of the event, and puts a new start on the ticket', async () => {
    await api.place('DELETE', await openQueue('changed'), 'changed');
    const url = stack.endpoints.bookingApiUrl;
    const page = await openPage(`${url}/hall/changed`);
    const move = async (year: number) => {
      await stack.rows(`UPDATE events SET starts_at = $1 WHERE id = 'changed'`, [`${year}-06-20T12:00Z`]);
      await page.getByText(`June ${year}`).first().waitFor();
    };
    await chooseSeats(page, 'A-1-1');
    await move(2300);
    await page.request.put(`${url}/events/changed/basket`, { data: { seats: [] } });
    await page.getByRole('button', { name: /^Hold .* again/ }).click();
    await heldFor(page).waitFor();

    // The first response arrives after the move, and before the response to the repeated request.
    const delayed: (() => Promise<void>)[] = [];
    await page.route('**/events/*/reservations', async (route) => {
      const response = await route.fetch();
      delayed.push(() => route.fulfill({ response }));
    });
    await pay(page);
    await expect.poll(() => delayed.length).toBe(1);
    await move(2301);
    await expect.poll(() => delayed.length).toBe(2);
    await delayed[0]?.();
    await page.getByRole('link', { name: 'My tickets (1)' }).waitFor();
    await delayed[1]?.();
    await confirmation(page).waitFor();
    await expect.poll(() => page.title()).toContain('20 Jun 2301');
  });

  describe('behind a buyer who takes their time', () => {
    const PLACE = 'PUT /waiting-room/loge/place';
    beforeAll(async () => void (await openQueue('loge')));

    async function visit(
      path: string,
      options: BrowserContextOptions = {},
      prepare?: (page: Page) => Promise<unknown>,
    ) {
      const page = await openPage('about:blank', options);
      const requests = recordRequests(page);
      await prepare?.(page);
      await page.goto(stack.endpoints.bookingApiUrl + path, { waitUntil: 'commit' });
      return { page, requests };
    }

    it('gives a place with the second request, and follows it after the back button, translated and hidden', async () => {
      const { page, requests } = await visit('/');
      await page.getByRole('link', { name: loge.name }).click();
      await page.getByText('Your number 2').waitFor();
      expect(requests.slice(0, 2)).toEqual(['GET /', PLACE]);
      await page.goBack();
      await page.getByRole('heading', { name: 'Events' }).waitFor();
      await expectAccessible(page);
      await page.goForward();
      await page.getByRole('heading', { name: "You're in the queue" }).waitFor();
      await page.evaluate(translateAndHide);
      await page.evaluate(() => fetch('/waiting-room/loge/place', { method: 'DELETE' }));
      // After a sleep, the next request is for the place.
      await page.clock.setFixedTime(Date.now() + 60_000);
      await page.getByRole('button', { name: 'Join the queue again' }).click();
      await page.getByText('Your number 3').waitFor();
      expect(requests.filter((request) => !request.includes('/waiting-room/'))).toEqual(['GET /']);
    });

    it('takes no place for a crawler, unless it clicks', async () => {
      const { page, requests } = await visit('/hall/loge', { userAgent: 'Mozilla/5.0 (compatible; Googlebot/2.1)' });
      const join = page.getByRole('button', { name: 'Join the queue' });
      await join.waitFor();
      expect([await page.title(), requests]).toEqual([expect.stringContaining(`${loge.name} (`), ['GET /hall/loge']]);
      await join.click();
      await page.getByText('People ahead of you', { exact: true }).waitFor();
    });

    it('explains blocked scripts and cookies, and goes on once cookies are allowed', async () => {
      const { page: plain } = await visit('/hall/loge', { javaScriptEnabled: false });
      const { page, requests } = await visit('/hall/loge', {}, (blank) =>
        blank.addInitScript(() => {
          const send = fetch;
          window.fetch = (url, init) =>
            send(url, { ...init, credentials: 'allowsCookies' in window ? 'include' : 'omit' });
        }),
      );
      await page.getByRole('heading', { name: 'Please allow cookies' }).waitFor();
      await expect.poll(() => plain.getByText('The shop needs JavaScript').isVisible()).toBe(true);
      expect(requests).toEqual(['GET /hall/loge', PLACE, 'POST /session', PLACE]);
      await page.context().clearCookies();
      await page.evaluate(() => Reflect.set(window, 'allowsCookies', true));
      await page.getByRole('button', { name: 'Try again' }).click();
      await page.getByText('People ahead of you', { exact: true }).waitFor();
    });

    it('counts down to the draw, and shows the number after it', async () => {
      const { page } = await visit('/hall/loge', {}, (blank) =>
        blank.route('**/waiting-room/**', async (route) => {
          const status = (await (
            await fetch(`${stack.endpoints.bookingApiUrl}/waiting-room/loge`)
          ).json()) as QueueStatus;
          const queue = { ...status, phase: 'before-draw', saleStartsAt: status.now + 600_000 };
          const place = { state: 'in-draw', number: null, turnEndsAt: null, queue };
          await route.fulfill({ json: route.request().method() === 'PUT' ? place : queue });
        }),
      );
      await page.getByRole('heading', { name: "You're in the draw" }).waitFor();
      await page.getByText(/The sale starts in\s+(10:00|9:\d\d)/).waitFor();
      await page.unrouteAll({ behavior: 'wait' });
      await page.getByText('People ahead of you', { exact: true }).waitFor();
    });

    it.each(['unknown', 'No%20id'])('says that the event %s does not exist', async (eventId) => {
      const { page } = await visit(`/hall/${eventId}/queue`);
      await page.getByText("This event doesn't exist").waitFor();
    });
  });

  it('Q2, Q4: sells out to the buyers of the profile `queue` with a clean audit', async () => {
    const first = await openQueue('club');
    await expect.poll(() => api.place('DELETE', first, 'club')).toMatchObject({ status: 204 });
    const settings = {
      profile: 'queue',
      mix: 'pairs=1',
      connections: 16,
      'keep-alive': 'on',
      crowd: 'off',
      patience: 10,
      'warm-up': 0,
      think: 0,
      provider: 'in-process',
    } as const;
    const venue = { ...club, seatIds: [club.openingSeatId, ...club.seatIds] };
    const venues = { 'warm-up': venue, measurement: venue };
    const job = { settings, venues, bookingApiUrl: stack.endpoints.bookingApiUrl, sessions: 0, seed: 1 };
    const generator = await Generator.prepare(job, {
      clock: systemClock,
      timers: systemTimers,
      now: Date.now,
      emit: () => {},
    });
    const { figures, counts, failedBuyers } = await generator.offer('measurement', 30, 2);
    expect(failedBuyers).toEqual([]);
    expect(figures).toMatchObject({
      queuedBuyers: counts.started,
      soldOutBuyers: counts.started - counts.acked,
    });
    expect((await stack.auditWhenIdle(generator.journal)).violations).toEqual([]);
  });
});
