// @module-tag long
import { galaPlan } from '@seatlog/web/testing';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, pay } from './shop-page.ts';

async function buyTicket() {
  const shop = await startShop();
  const page = await openPage('about:blank');
  await page.clock.install();
  await page.goto(shop.url);
  await chooseSeats(page, 'A-4-18', 'A-4-19');
  await pay(page);
  await confirmation(page).waitFor();
  const [token = ''] = shop.booking.orders.keys();
  const show = async (status: 'PENDING' | 'REJECTED', reason: string | null) => {
    shop.booking.setStatus(token, status, reason);
    await page.reload();
    return page.locator(`h1[data-status=${status}]`).textContent();
  };
  return { page, show };
}

describe('a ticket that is not confirmed', { tags: 'chromium' }, () => {
  useBrowser();

  it('W26: gives the reason of its rejection', async () => {
    const { page, show } = await buyTicket();
    for (const [reason, text] of [
      ['SEAT_SOLD', 'someone else bought one of these seats just before you'],
      ['STALE_EPOCH', 'your hold on one of these seats ran out, and someone else ordered it in the meantime'],
      ['INCOMPLETE', 'a fault on our side interrupted your order, so we could not complete it'],
      ['UNPROCESSABLE', 'a fault on our side kept us from booking one of these seats'],
      ['A_LATER_REASON', "we couldn't complete your order"],
    ] as const) {
      expect(await show('REJECTED', reason)).toBe(`Sorry, ${text}.`);
    }
    await page.getByText('Not charged: €190').waitFor();
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByText('Not booked').waitFor();
  });

  it('says that its event is cancelled before its order has ended', async () => {
    const { page } = await buyTicket();
    await page.route('**/halls/spring-gala', (route) =>
      route.fulfill({
        json: { ...galaPlan, cancelledAt: '2020-05-16T13:30:00Z' },
        headers: { 'access-control-allow-origin': '*' },
      }),
    );
    await page.reload();
    await page.getByRole('heading', { name: 'Sorry, this event has been cancelled' }).waitFor();
  });

  it('W26: explains a long wait, and can be cancelled during it', async () => {
    const { page, show } = await buyTicket();
    await show('PENDING', null);
    await page.clock.fastForward('00:15');
    await page.getByText('This is taking longer than usual.').waitFor();
    await page.getByRole('button', { name: 'Cancel and get a refund' }).click();
    await page.getByRole('button', { name: 'Cancel and refund €190' }).click();
    await page.getByRole('heading', { name: 'Your reservation is cancelled' }).waitFor();
  });
});
