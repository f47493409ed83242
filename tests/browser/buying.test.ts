// @module-tag long
import { BookingError } from '@seatlog/web/testing';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import {
  basketSeats,
  chooseSeats,
  confirmation,
  heldFor,
  openSection,
  pay,
  recordPayButton,
  seatCell,
  secondsLeft,
} from './shop-page.ts';

const two = ['Stalls · row 4 · seat 18', 'Stalls · row 4 · seat 19'];

describe('buying seats', { tags: 'chromium' }, () => {
  useBrowser();

  it('W5: keeps the basket and its deadline after a reload, on a device whose clock is wrong', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, {}, () => {
      const now = Date.now.bind(Date);
      Date.now = () => now() + 600_000;
    });
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    const [before, startedAt] = [await secondsLeft(page), performance.now()];
    expect(before).toBeLessThanOrEqual(240);
    await page.reload();
    await heldFor(page).waitFor();
    const elapsed = (performance.now() - startedAt) / 1000;
    expect(await secondsLeft(page)).toBeGreaterThanOrEqual(Math.floor(before - elapsed - 2));
    expect(await secondsLeft(page)).toBeLessThanOrEqual(before);
    expect(await basketSeats(page)).toEqual(two);
  });

  it('W8: resolves a payment without a response on its own, also after a reload', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, {}, recordPayButton);
    await chooseSeats(page, 'A-4-18');
    const reservations = { method: 'POST', path: '/events/spring-gala/reservations' };
    const unknown = new BookingError(503, 'RESERVATION_UNKNOWN');
    shop.addFault({ ...reservations, effect: 'lost' });
    for (let times = 0; times < 3; times += 1) shop.addFault({ ...reservations, effect: unknown });
    await pay(page);
    await page.getByText("Please don't pay again.").waitFor();
    expect(await page.getByRole('button', { name: /^Pay/ }).count()).toBe(0);
    await page.reload();
    await confirmation(page).waitFor();
    expect(await page.evaluate(() => Reflect.get(window, 'hadPayButton'))).toBe(false);
    expect(shop.booking.orders.size).toBe(1);
  });

  it('keeps the ticket if a cancellation is rejected', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    await pay(page);
    await confirmation(page).waitFor();
    const effect = new BookingError(409, 'REFUND_DEADLINE');
    shop.addFault({ method: 'DELETE', path: '/reservations', effect });
    const cancel = page.getByRole('button', { name: 'Cancel and get a refund' });
    await cancel.click();
    await page.getByRole('button', { name: 'Cancel and refund €95' }).click();
    await page.getByText('Your ticket is still valid.').waitFor();
    await cancel.waitFor();
    await confirmation(page).waitFor();
  });

  it('W5: keeps an extended hold after the page was left in the meantime', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.goto(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByRole('heading', { name: 'My tickets' }).waitFor();
    await page.goBack();
    await heldFor(page).waitFor();
    // The jump is repeated if it has no effect, for example because a late response sets the page's clock back.
    const jumpToWarning = async () => {
      const seconds = await secondsLeft(page);
      if (seconds > 30) await page.clock.fastForward((seconds - 30) * 1000);
      return seconds;
    };
    await expect.poll(jumpToWarning, { interval: 1000 }).toBeLessThanOrEqual(30);
    await page.getByRole('dialog').getByRole('button', { name: 'Keep my seats' }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    // The end of the first hold.
    await page.clock.fastForward('00:40');
    await expect.poll(() => secondsLeft(page)).toBeLessThanOrEqual(200);
    await page.reload();
    await heldFor(page).waitFor();
    expect(await basketSeats(page)).toEqual(['Stalls · row 4 · seat 18']);
  });

  it('works if the shop locks seats only at payment', async () => {
    const shop = await startShop({ hasBaskets: false });
    const page = await openPage(shop.url);
    await openSection(page, 'A');
    await seatCell(page, 'A-4-18').click();
    await seatCell(page, 'A-4-19').click();
    shop.hall.set('s', 'A-4-19');
    await pay(page);
    await page.getByText('Seat 19 has just been taken.').first().waitFor();
    await pay(page);
    await confirmation(page).waitFor();
    expect(await page.getByText('€95, card ending in 4242').count()).toBe(1);
  });
});
