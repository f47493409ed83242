// @module-tag long
import { BookingError, galaPlan, type ShopServer } from '@seatlog/web/testing';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { basketSeats, chooseSeats, confirmation, heldFor, pay, seatCell, secondsLeft } from './shop-page.ts';

const poll = { timeout: 60_000 };
const reservations = { method: 'POST', path: '/events/spring-gala/reservations' };

describe('the checkout', { tags: 'chromium' }, () => {
  useBrowser();

  it('P16: tabs share a basket, and a tab that is closed during the payment loses no ticket', async () => {
    const shop = await startShop();
    const first = await openPage(shop.url, {}, () => {
      const old = { token: 'old', eventId: 'gala', eventName: 'Old Gala', startsAt: '2020-01-01T00:00:00Z', seats: '' };
      const stored = [old, { ...old, token: 'cancelled', isCancelled: true }];
      if (localStorage.getItem('seatlog.tickets') === null)
        localStorage.setItem('seatlog.tickets', JSON.stringify(stored));
    });
    await chooseSeats(first, 'A-4-18');
    const second = await first.context().newPage();
    await second.goto(shop.url);
    await heldFor(second).waitFor();
    await chooseSeats(second, 'A-4-19');
    await expect.poll(() => basketSeats(first), poll).toEqual(['Stalls · row 4 · seat 18', 'Stalls · row 4 · seat 19']);

    await Promise.all([second.waitForRequest(/reservations$/), pay(second, 'tok_slow_2000')]);
    await second.close();
    await expect.poll(() => shop.booking.orders.size, poll).toBe(1);
    await first.goto(`${shop.url}/tickets`);
    await first.getByText('Stalls · row 4 · seats 18, 19').waitFor();
    await first.getByRole('link', { name: 'My tickets (3)' }).waitFor();
    expect(await first.getByRole('heading', { name: 'Old Gala' }).count()).toBe(2);
  });

  it('T8: says which seats have gone, in an open tab and in one that is opened later', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    const other = await page.context().newPage();
    await other.goto(shop.url);
    await other.getByRole('button', { name: /^Remove .*19/ }).click();
    await page.getByRole('region', { name: 'Your basket' }).getByText('no longer in your basket').waitFor();
    await page.getByRole('button', { name: 'Hold them again' }).click();
    await expect.poll(() => basketSeats(other), poll).toHaveLength(2);

    const later = await page.context().newPage();
    await Promise.all([page.close(), other.close()]);
    await later.request.put(`${shop.url}/events/spring-gala/basket`, { data: { seats: [] } });
    await later.goto(shop.url);
    await later.getByRole('region', { name: 'Your basket' }).getByText('Your seats are no longer held.').waitFor();
  });

  it('T8: says that a seat is taken which another buyer has held since the end of the hold', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    await page.goto(`${shop.url}/tickets`);
    await page.request.put(`${shop.url}/events/spring-gala/basket`, { data: { seats: [] } });
    shop.hall.set('h', 'A-4-18');
    // The seat map responds first.
    const hasMap = page.getByText('in baskets').first().waitFor();
    await page.route('**/basket', (route) => hasMap.then(() => route.continue()));
    await page.goto(`${shop.url}/hall/spring-gala`);
    await page.getByText('row 4 · seat 18: taken').waitFor();
    await page.getByText('row 4 · seat 19: still available').waitFor();
  });

  it('E6: names the seats that the best ones have replaced, and can return to them', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'D-5-1');
    await page.getByRole('button', { name: 'Find seats' }).click();
    await page.getByText('These seats replace Balcony · row 5 · seat 1.').waitFor();
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect.poll(() => basketSeats(page), poll).toEqual(['Balcony · row 5 · seat 1']);
    await pay(page);
    await page.getByText('€25, card ending in 4242').waitFor();
  });

  it('W7: marks a refused address, and forgets the refusal with its seats', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    const issues = [{ field: 'email', message: 'must be one address' }];
    shop.addFault({ ...reservations, effect: new BookingError(400, 'VALIDATION', { issues }) });
    await page.getByLabel('Email').fill('quinn@gmail..com');
    await pay(page);
    await page.locator('[name=email]:user-invalid:focus').fill('quinn@g_mail.com');
    await pay(page);
    await page.getByText('The email address is not valid.').waitFor();
    await page.locator('[name=email][aria-invalid=true]:focus').waitFor();
    await seatCell(page, 'A-4-18').click();
    await seatCell(page, 'A-4-19').click();
    await heldFor(page).waitFor();
    expect(await page.getByRole('form', { name: 'Payment' }).getByRole('alert').count()).toBe(0);
  });

  it('does not cancel an order with the second click of a double click on the button that asks', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'A-4-18');
    await pay(page);
    const ask = page.getByRole('button', { name: 'Cancel and get a refund' });
    const confirm = page.getByRole('button', { name: 'Cancel and refund €95' });
    await ask.click();
    const { x, y } = (await confirm.boundingBox())!;
    await page.keyboard.press('Escape');
    // Scrolling can bring the button to the place of the dialog's.
    await ask.evaluate((button, place) => Object.assign(button.style, place), {
      position: 'fixed',
      left: `${x}px`,
      top: `${y}px`,
    });
    await page.mouse.click(x + 10, y + 10);
    await confirm.waitFor();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    expect(await confirm.isVisible()).toBe(true);
    await confirm.click();
    await page.getByRole('heading', { name: 'Your reservation is cancelled' }).waitFor();
  });

  it('W6: extends the hold of a buyer who types, and asks one who has stopped', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.goto(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.clock.fastForward(1000 * ((await secondsLeft(page)) - 75));
    await page.keyboard.press('Tab');
    await Promise.all([page.waitForResponse(/extension$/), page.clock.fastForward('00:16')]);
    await expect.poll(() => secondsLeft(page), poll).toBeGreaterThan(120);
    expect(await page.getByRole('dialog').count()).toBe(0);
    await page.clock.fastForward(1000 * ((await secondsLeft(page)) - 58));
    await page.getByRole('dialog', { name: 'Do you need more time?' }).waitFor();
  });

  it('restores the basket from the server if the tab has lost its copy', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await page.getByRole('button', { name: 'Find seats' }).click();
    await heldFor(page).waitFor();
    const seats = await basketSeats(page);
    await page.evaluate(() => sessionStorage.clear());
    await page.reload();
    await page.getByRole('form', { name: 'Payment' }).waitFor();
    expect(await basketSeats(page)).toEqual(seats);
    await pay(page);
    await confirmation(page).waitFor();
  });

  it('P9, P16: shows a new total and a refusal in words, and neither as a network failure', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    shop.addFault({ method: 'PUT', path: '/events', effect: new BookingError(409, 'SALE_ENDED') });
    await seatCell(page, 'A-4-19').click();
    await page.getByRole('region', { name: 'Your basket' }).getByText('The sale has ended.').waitFor();
    expect(await basketSeats(page)).toEqual(['Stalls · row 4 · seat 18']);

    const total = { amount: 12_000, currency: 'EUR' };
    const prices = [{ seatId: 'spring-gala:A-4-18', price: total }];
    shop.addFault({ ...reservations, effect: new BookingError(409, 'TOTAL_CHANGED', { total, prices }) });
    // The page reads the basket after a refusal, and a real shop names the same prices there.
    const basket = await (await page.request.get(`${shop.url}/events/spring-gala/basket`)).json();
    await page.route('**/basket', (route) => route.fulfill({ json: { ...basket, seats: prices, total } }));
    const expectedTotal = async () =>
      (await Promise.all([page.waitForRequest(/reservations$/), pay(page)]))[0].postDataJSON().expectedTotal;
    expect(await expectedTotal()).toEqual({ amount: 9500, currency: 'EUR' });
    await page.getByText("The total has changed to €120. You haven't been charged.").waitFor();
    expect(await expectedTotal()).toEqual(total);
  });

  it('P17: shows that the bank is working, also after a reload, and sends no token again whose attempt has ended', {
    tags: 'long',
  }, async () => {
    const shop = await startShop({ hasStripe: true, plans: [{ ...galaPlan, test: undefined }] });
    const page = await openPage(shop.url);
    const sent = new Set<string>();
    let problem = new BookingError(503, 'PAYMENT_UNAVAILABLE').problem;
    await page.route('**/events/*/reservations', async (route) => {
      const request = route.request();
      sent.add(`${request.headers()['idempotency-key']} ${request.postDataJSON().payment.cardToken}`);
      // The stand-in for Stripe's script returns the text of this field as the token.
      if (sent.size === 1) await page.getByLabel('Card number').fill('ctoken_2');
      else problem = new BookingError(503, 'RESERVATION_UNKNOWN', { reason: 'payment_processing' }).problem;
      return route.fulfill({ status: 503, json: problem });
    });
    await chooseSeats(page, 'A-4-18');
    await page.getByLabel('Card number').fill('ctoken_1');
    await pay(page);
    await page.getByText("We're waiting for the result of your payment.").waitFor();
    await page.reload();
    await page.getByText("We're waiting for the result of your payment.").waitFor();
    expect(await page.getByRole('button', { name: /^Pay €/ }).count()).toBe(0);
    await page.unroute('**/events/*/reservations');
    await confirmation(page).waitFor();
    expect([...sent].map((request) => request.split(' ')[1])).toEqual(['ctoken_1', 'ctoken_2']);
  });

  it('P16: shows the ticket in its top bar when the payment of another tab has gone through', async () => {
    const shop = await startShop();
    const paying = await openPage(shop.url);
    await chooseSeats(paying, 'A-4-18');
    const other = await paying.context().newPage();
    const basket = { token: null, seats: [], challenges: ['o'] };
    await other.route('**/basket', (route) => route.fulfill({ json: basket }));
    await other.goto(shop.url);
    await other.getByRole('link', { name: 'Continue the payment' }).waitFor();
    // The shop accepts the order, but its tab closes without the response.
    const accepted = Promise.withResolvers();
    await paying.route('**/events/*/reservations', (route) => accepted.resolve(route.fetch()));
    await Promise.all([accepted.promise, pay(paying)]);
    await paying.close();
    expect(shop.booking.orders.size).toBe(1);
    basket.challenges = [];
    await other.evaluate(() => window.dispatchEvent(new Event('online')));
    await other.getByRole('link', { name: 'My tickets (1)' }).waitFor();
  });

  it('P7: does not call a payment failed whose outcome it cannot see, and names blocked cookies', async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    for (const [status, code, members, cause] of [
      [404, 'NOT_FOUND', {}, 'you ordered in another browser'],
      [404, 'NOT_FOUND', { orderId: 'o', reason: 'outcome_unknown' }, "can't tell whether your order went through"],
      [401, 'SESSION_REQUIRED', {}, 'allow cookies'],
    ] as const) {
      const json = new BookingError(status, code, members).problem;
      await page.route(/challenges|reservations/, (route) => route.fulfill({ status, json }));
      await page.goto(`${shop.url}/hall/spring-gala/payment/o`);
      await page.getByText(cause).waitFor();
      await expect.poll(() => page.title(), poll).toContain('Look for your tickets where you ordered');
      expect(await page.getByText(/did not go through|charged/).count()).toBe(0);
    }
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByText("we can't find your orders. Please allow cookies").waitFor();
  });

  it('P7: names the cause of a refusal after 3-D Secure, and leads back to the seats', async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    for (const [status, code, cause] of [
      [409, 'SALE_NOT_STARTED', 'The sale has not started yet.'],
      [409, 'SALE_ENDED', 'The sale has ended.'],
      [404, 'NOT_FOUND', 'These seats are no longer for sale.'],
      [403, 'PLACE_REQUIRED', 'has been used for another order.'],
    ] as const) {
      const json = new BookingError(status, code, { orderId: 'o' }).problem;
      await page.route('**/challenges/o', (route) => route.fulfill({ status, json }));
      await page.goto(`${shop.url}/hall/spring-gala/payment/o`);
      await page.getByText(`${cause} You haven't been charged.`).getByText('it will be released').waitFor();
      expect(await page.locator('main a[href="/hall/spring-gala"]').count()).toBe(1);
    }
  });

  it.each(['SALE_ENDED', 'BASKET_GONE'])('W8: does not take %s for the outcome of an earlier request', async (code) => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.route('**/events/*/reservations', (route) => route.abort(), { times: 1 });
    shop.addFault({ ...reservations, effect: new BookingError(409, code) });
    await pay(page);
    await page.getByText("We can't tell whether your order went through.").waitFor();
    expect(await page.getByText("You haven't been charged").count()).toBe(0);
  });

  it('W8: shows a remedy next to the doubt about an order, and keeps the doubt after a declined card', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    for (const [status, code, text] of [
      [400, 'VALIDATION', 'Please check your details'],
      [401, 'SESSION_REQUIRED', 'Please allow cookies'],
      [409, 'SALE_ENDED', 'The sale has ended'],
      [402, 'PAYMENT_DECLINED', 'Your card was declined'],
    ] as const) {
      const json = new BookingError(status, code).problem;
      await page.route('**/events/*/reservations', (route) => route.fulfill({ status, json }));
      await page.route('**/events/*/reservations', (route) => route.abort(), { times: 1 });
      await pay(page);
      await page.getByRole('form').getByText(text).waitFor();
      expect(await page.getByText("We can't tell whether your order went through.").count()).toBe(1);
      expect(await page.getByText("You haven't been charged").count()).toBe(0);
    }
  });

  it('W8: has no doubt about an order that was only refused before a reload', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    const busy = { status: 503, headers: { 'retry-after': '30' }, json: new BookingError(503, 'OVERLOADED').problem };
    await page.route('**/events/*/reservations', (route) => route.fulfill(busy));
    await pay(page);
    await page.getByText("It's very busy right now.").waitFor();
    await page.unrouteAll();
    shop.addFault({ ...reservations, effect: new BookingError(409, 'SALE_ENDED') });
    await page.reload();
    await page.getByText("The sale has ended. You haven't been charged.").waitFor();
  });

  it.each(['original', 'duplicate'])('W8: doubts an order in the %s tab if the other one has paid', async (refused) => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    const repeated = Promise.withResolvers<void>();
    const [duplicated, paid] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await page.context().route('**/events/*/reservations', async (route) => {
      const tab = route.request().frame().page() === page ? 'original' : 'duplicate';
      (tab === 'duplicate' ? duplicated : repeated).resolve();
      await duplicated.promise;
      if (tab !== refused) return route.continue();
      await paid.promise;
      await route.fulfill({ status: 409, json: new BookingError(409, 'SALE_ENDED').problem });
    });
    const busy = { status: 503, headers: { 'retry-after': '2' }, json: new BookingError(503, 'OVERLOADED').problem };
    await page.route('**/events/*/reservations', (route) => route.fulfill(busy), { times: 1 });
    await pay(page);
    // The copy has the attempt of a request that is in flight.
    await repeated.promise;
    const [copy] = await Promise.all([page.waitForEvent('popup'), page.evaluate(() => void open(location.href))]);
    await copy.getByRole('button', { name: 'Continue the payment' }).click();

    const [loser, winner] = refused === 'original' ? [page, copy] : [copy, page];
    await confirmation(winner).waitFor();
    paid.resolve();
    await loser.getByText("We can't tell whether your order went through.").waitFor();
    expect(await loser.getByText("You haven't been charged").count()).toBe(0);
  });

  it('W8: has no doubt about an order because another tab has tried a card of its own', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    const declined = Promise.withResolvers<void>();
    const ended = { status: 409, json: new BookingError(409, 'SALE_ENDED').problem };
    await page.route('**/events/*/reservations', (route) => declined.promise.then(() => route.fulfill(ended)));
    await Promise.all([page.waitForRequest('**/events/*/reservations'), pay(page)]);
    const other = await page.context().newPage();
    await other.goto(page.url());
    await pay(other, 'tok_declined');
    await other.getByText('Your card was declined.').waitFor();
    declined.resolve();
    await page.getByText("The sale has ended. You haven't been charged.").waitFor();
    await expect.poll(() => page.evaluate(() => Object.keys(localStorage).join())).not.toContain('payment');
  });

  it('W8: says that the sale has ended beside the doubt about an order', async () => {
    const shop = await startShop({ plans: [{ ...galaPlan, saleEndsAt: '2020-01-01T00:00:00Z' }] });
    const page = await openPage(shop.url, {}, () => sessionStorage.setItem('seatlog.doubt.spring-gala', 'true'));
    const basket = page.getByRole('region', { name: 'Your basket' });
    await expect.poll(() => basket.innerText(), poll).toMatch(/sale has ended[^]*can't tell whether/);
  });

  it('W8: keeps the doubt about an order after a reload and a visit to the bank, until it gets a ticket', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    const doubt = page.getByText("We can't tell whether your order went through.");
    await chooseSeats(page, 'A-4-18');
    await page.route('**/events/*/reservations', (route) => route.abort(), { times: 1 });
    shop.addFault({ ...reservations, effect: new BookingError(409, 'SALE_NOT_STARTED') });
    await pay(page);
    await doubt.waitFor();
    await page.reload();
    await doubt.waitFor();

    const json = new BookingError(402, 'PAYMENT_DECLINED').problem;
    await page.route('**/challenges/o', (route) => route.fulfill({ status: 402, json }));
    await page.goto(`${shop.url}/hall/spring-gala/payment/o`);
    await page.getByText("We can't tell whether an earlier order went through.").waitFor();
    expect(await page.getByText("You haven't been charged").count()).toBe(0);

    await page.getByRole('link', { name: 'Back to your seats' }).click();
    await pay(page);
    await confirmation(page).waitFor();
    await page.goto(`${shop.url}/hall/spring-gala`);
    await page.getByRole('button', { name: 'Find seats' }).waitFor();
    expect(await doubt.count()).toBe(0);
  });

  /** Pays with a card whose bank wants a check. Returns the address to which the bank sends the buyer back. */
  async function goToBank(shop: ShopServer, page: Page): Promise<string> {
    const challenge = { orderId: 'o', challengeUrl: `${shop.url}/shop.json`, expiresAt: '2100-01-01T00:00:00Z' };
    const action = new BookingError(402, 'PAYMENT_ACTION_REQUIRED', challenge);
    await page.route('**/challenges/o', (route) => route.fulfill({ status: 402, json: action.problem }));
    shop.addFault({ ...reservations, effect: action });
    await pay(page);
    await page.waitForURL(challenge.challengeUrl);
    return `${shop.url}/hall/spring-gala/payment/o?payment_intent=pi`;
  }

  it.each(['authentication_failed', 'authentication_abandoned'])(
    'P7: says that the event has moved while its buyer was at the bank, after %s',
    async (reason) => {
      const shop = await startShop();
      const page = await openPage(shop.url);
      await chooseSeats(page, 'A-4-18');
      const returnUrl = await goToBank(shop, page);
      const headers = { 'access-control-allow-origin': shop.url };
      const moved = { ...shop.hall.plan, startsAt: '2999-01-08T20:00:00Z' };
      await page.route('**/halls/spring-gala', (route) => route.fulfill({ json: moved, headers }));
      const json = new BookingError(402, 'PAYMENT_DECLINED', { orderId: 'o', reason }).problem;
      await page.route('**/challenges/o', (route) => route.fulfill({ status: 402, json }));
      await page.goto(returnUrl);
      if (reason === 'authentication_failed') await page.getByRole('link', { name: 'Back to your seats' }).click();
      await page.getByText(/This event has a new date: .*8 January 2999/).waitFor();
    },
  );

  it('P7: leads back from a ticket that was paid with 3-D Secure to the event', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    const sent = page.waitForRequest(/reservations$/);
    const returnUrl = await goToBank(shop, page);
    const accepted = await page.request.fetch(await sent);
    const json = await accepted.json();
    await page.route('**/challenges/o', (route) => route.fulfill({ status: 202, json }));
    // A bank redirects, so its page leaves no entry of its own in the history.
    await page.evaluate((url) => location.replace(url), returnUrl);
    await confirmation(page).waitFor();
    await page.goBack();
    await page.getByRole('button', { name: 'Find seats' }).waitFor();
    await page.goto(returnUrl);
    await confirmation(page).waitFor();
  });

  it('P7: goes to the bank and back, and pays through the Payment Element', async () => {
    const shop = await startShop({ hasStripe: true, plans: [{ ...galaPlan, test: undefined }] });
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    const options = {
      key: 'pk_test_1',
      captureMethod: 'manual',
      allowedPaymentMethodTypes: ['card'],
      amount: 19_000,
      currency: 'eur',
    };
    await expect.poll(() => page.evaluate(() => Reflect.get(window, 'stripeOptions')), poll).toMatchObject(options);
    await pay(page);
    await page.getByText('Your card number is incomplete.').waitFor();

    const challenge = { orderId: 'o', challengeUrl: `${shop.url}/shop.json`, expiresAt: '2100-01-01T00:00:00Z' };
    const action = new BookingError(402, 'PAYMENT_ACTION_REQUIRED', challenge);
    let outcome = action.problem;
    await page.route('**/challenges/o', (route) => route.fulfill({ status: 402, json: outcome }));
    shop.addFault({ ...reservations, effect: action });
    await page.getByLabel('Card number').fill('ctoken_1');
    await pay(page);
    await page.waitForURL(challenge.challengeUrl);
    await page.goBack();
    await page.getByRole('link', { name: 'Continue to your bank' }).waitFor();
    const json = { token: null, seats: [], challenges: ['o'] };
    await page.route('**/basket', (route) => route.fulfill({ json }));
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByText(/^Your payment for .* is not finished yet/).waitFor();
    await page.getByRole('link', { name: 'Continue the payment' }).click();
    await page.getByRole('link', { name: 'Continue to your bank' }).waitFor();
    await page.unroute('**/basket');
    outcome = new BookingError(402, 'PAYMENT_DECLINED', { reason: 'authentication_failed' }).problem;
    await page.reload();
    await page.getByText("Your bank could not confirm that it was you. You haven't been charged.").waitFor();
    await page.getByRole('link', { name: 'Back to your seats' }).click();
    await page.getByLabel('Card number').fill('ctoken_2');
    const [order] = await Promise.all([page.waitForRequest(/reservations$/), pay(page)]);
    expect(order.postDataJSON().payment.cardToken).toBe('ctoken_2');
    await confirmation(page).waitFor();
  });
});
