// @module-tag long
/** A payment during an outage, and one that its buyer leaves. */
import { BookingError, galaPlan, type ShopServerOptions } from '@seatlog/web/testing';
import type { Page, Request, Route } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { basketSeats, chooseSeats, confirmation, heldFor, pay, secondsLeft } from './shop-page.ts';

const ORDERS = '**/events/*/reservations';
const poll = { timeout: 60_000 };

/**
 * Holds a seat on a page with a clock that the test can advance. `orders` has the key of each order that the page sends.
 * That clock hides a reload from the page, so a test of a reload needs the real one.
 */
async function holdSeat(options?: ShopServerOptions, clock: 'fake' | 'real' = 'fake') {
  const shop = await startShop(options);
  const page = await openPage('about:blank');
  if (clock === 'fake') await page.clock.install();
  const orders: string[] = [];
  page.on('request', (request) => {
    const key = request.headers()['idempotency-key'];
    if (key !== undefined) orders.push(key);
  });
  await page.goto(`${shop.url}/hall/spring-gala`);
  await chooseSeats(page, 'A-4-18');
  return { shop, page, orders };
}

/** Returns a function that advances the clock unless an order or a hold is in flight, which would time out. */
function advanceBetweenRequests(page: Page) {
  const inFlight = new Set<Request>();
  page.on('request', (request) => /\/(reservations|baskets?)\b/.test(request.url()) && inFlight.add(request));
  page.on('requestfinished', (request) => inFlight.delete(request));
  page.on('requestfailed', (request) => inFlight.delete(request));
  return async (time: string) => {
    // The page reports its latest requests before it responds.
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(resolve)));
    if (inFlight.size === 0) await page.clock.fastForward(time);
  };
}

function refuseOrders(page: Page, code: string, retryAfter = '0.01') {
  const refusal = { status: 503, headers: { 'retry-after': retryAfter }, json: new BookingError(503, code).problem };
  return page.route(ORDERS, (route) => route.fulfill(refusal));
}

describe('a payment', { tags: 'chromium' }, () => {
  useBrowser();

  it.each([
    ['SEAT_LOCK_UNAVAILABLE', 'The shop cannot sell seats at the moment.'],
    ['RESERVATION_NOT_WRITTEN', 'Your order could not be recorded.'],
    ['PAYMENT_UNAVAILABLE', 'The payment provider does not respond.'],
  ])('W28: outlasts %s', async (code, cause) => {
    const { shop, page, orders } = await holdSeat();
    await refuseOrders(page, code);
    await pay(page);
    await expect.poll(() => orders.length, poll).toBeGreaterThan(8);
    await page.getByText(`${cause} We keep trying, and your seats are still held.`).waitFor();
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await confirmation(page).waitFor();
    expect(shop.booking.orders.size).toBe(1);
  });

  it('W28: outlasts a provider that cannot issue card tokens', async () => {
    const { page, orders } = await holdSeat({ hasStripe: true, plans: [{ ...galaPlan, test: undefined }] });
    await page.getByLabel('Card number').fill('ctoken_1');
    await refuseOrders(page, 'PAYMENT_UNAVAILABLE', '1');
    // The stand-in for Stripe's script has no token while this field is empty.
    await page.route(ORDERS, (route) =>
      page
        .getByLabel('Card number')
        .clear()
        .then(() => route.fallback()),
    );
    await pay(page);
    await page.getByText('Your card number is incomplete.').waitFor();
    await page.unrouteAll();
    await page.getByLabel('Card number').fill('ctoken_2');
    await confirmation(page).waitFor();
    expect(orders).toHaveLength(2);
  });

  it('W28: extends the hold while it waits to retry, and gives up when the hold has ended', async () => {
    const { page } = await holdSeat();
    await page.clock.fastForward('02:50');
    await refuseOrders(page, 'SEAT_LOCK_UNAVAILABLE', '30');
    await pay(page);
    await page.getByText('We keep trying').waitFor();
    await Promise.all([page.waitForResponse(/extension$/), page.clock.fastForward('00:20')]);
    await expect.poll(() => secondsLeft(page), poll).toBeGreaterThan(120);

    await page.route(/basket/, (route) => route.abort());
    const hasGivenUp = page.getByText("You haven't been charged. Please try again.");
    await expect.poll(() => page.clock.fastForward('00:30').then(() => hasGivenUp.count()), poll).toBe(1);
    expect(await page.getByText('still held').count()).toBe(0);
  });

  it('W28: goes on if the hold lasts longer on the server than on the page', async () => {
    const { page, orders } = await holdSeat();
    const advance = advanceBetweenRequests(page);
    await page.route(/extension$/, (route) => route.abort());
    await refuseOrders(page, 'RESERVATION_NOT_WRITTEN', '30');
    await pay(page);
    // Only the page's clock advances.
    await expect.poll(() => advance('00:30').then(() => orders.length), poll).toBeGreaterThan(10);
  });

  it('W28: can be stopped during an outage', async () => {
    const { page, orders } = await holdSeat();
    await refuseOrders(page, 'OVERLOADED', '30');
    await pay(page);
    await page.getByRole('button', { name: 'Stop trying' }).click();
    await page.getByText("Your payment was not finished. You haven't been charged.").waitFor();
    await page.clock.fastForward('00:40');
    await page.getByRole('button', { name: /^Remove/ }).click();
    expect([await basketSeats(page), orders.length]).toEqual([[], 1]);
  });

  it.each<[string, (page: Page, hall: string) => Promise<unknown>]>([
    [
      'opens My tickets',
      async (page) => {
        await page.getByRole('link', { name: 'My tickets' }).click();
        await page.getByText(/^Your payment for .* is not finished yet/).waitFor();
        await page.getByRole('link', { name: 'Continue the payment' }).click();
      },
    ],
    ['opens the address again', (page, hall) => page.goto('about:blank').then(() => page.goto(hall))],
    ['comes back from another site', (page) => page.goto('about:blank').then(() => page.goBack())],
    [
      'comes back to a page that the browser has kept',
      (page) => page.evaluate(() => dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }))),
    ],
    ['wakes the device', (page) => page.clock.fastForward('02:30')],
  ])('W29: is not sent again if its buyer leaves and %s', async (_, leaveAndReturn) => {
    const { shop, page, orders } = await holdSeat();
    await refuseOrders(page, 'OVERLOADED', '50');
    await pay(page);
    await page.getByText("It's very busy right now.").waitFor();
    await page.unrouteAll();
    await leaveAndReturn(page, page.url());
    await page.getByText("Your payment was not finished. You haven't been charged.").waitFor();
    await page.reload();
    await heldFor(page).waitFor();
    expect([orders.length, shop.booking.orders.size]).toEqual([1, 0]);
    await pay(page);
    await confirmation(page).waitFor();
  });

  it('W29: asks before it repeats an order without a response, also after a reload, and keeps its key', async () => {
    const { shop, page, orders } = await holdSeat({}, 'real');
    await page.route(ORDERS, () => {});
    await Promise.all([page.waitForRequest(ORDERS), pay(page)]);
    await page.goto(`${shop.url}/tickets`);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.getByRole('link', { name: 'Continue the payment' }).click();
    const question = page.getByText('If you continue, you pay €95 once');
    await question.waitFor();
    await page.reload();
    await question.waitFor();
    expect(orders).toHaveLength(1);
    await page.getByRole('button', { name: 'Continue the payment' }).click();
    await confirmation(page).waitFor();
    expect(orders).toEqual([orders[0], orders[0]]);
  });

  it('W29: is not sent again by a reload after its buyer has stopped it during a request', async () => {
    const { page, orders } = await holdSeat({}, 'real');
    await refuseOrders(page, 'SEAT_LOCK_UNAVAILABLE');
    await page.route(ORDERS, (route) => (orders.length === 1 ? route.fallback() : undefined));
    await pay(page);
    await expect.poll(() => orders.length, poll).toBe(2);
    await page.getByRole('button', { name: 'Stop trying' }).click();
    await page.reload();
    await page.getByText('If you continue, you pay €95 once').waitFor();
    expect(orders).toHaveLength(2);
  });

  it('W29: is not sent again if the device has slept during a request', async () => {
    const { page, orders } = await holdSeat();
    const sent = Promise.withResolvers<Route>();
    await page.route(ORDERS, sent.resolve, { times: 1 });
    const [route] = await Promise.all([sent.promise, pay(page)]);
    await page.clock.fastForward('02:30');
    await route.abort();
    await page.getByText('If you continue, you pay €95 once').waitFor();
    expect(orders).toHaveLength(1);
  });

  it('W29: shows the ticket of an order that went through after its buyer had left', async () => {
    const { shop, page, orders } = await holdSeat();
    const accepted = Promise.withResolvers();
    await page.route(ORDERS, (route) => accepted.resolve(route.fetch()));
    await Promise.all([accepted.promise, pay(page)]);
    await page.goto(`${shop.url}/tickets`);
    await page.getByText('Stalls · row 4 · seat 18').waitFor();
    expect(await page.getByText('not finished yet').count()).toBe(0);
    await page.goto(`${shop.url}/hall/spring-gala`);
    await confirmation(page).waitFor();
    expect(orders).toHaveLength(1);
  });
});
