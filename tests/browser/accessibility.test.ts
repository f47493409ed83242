// @module-tag long
import { BookingError, createPlan, galaPlan } from '@seatlog/web/testing';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage, startShop, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, heldFor, pay } from './shop-page.ts';

/** Chooses a seat and closes the section. Its cells would take most of the time of each check. */
async function chooseSeatAndLeave(page: Page, label: string): Promise<void> {
  await chooseSeats(page, label);
  await page.keyboard.press('Escape');
  await page.getByRole('grid').waitFor({ state: 'detached' });
}

/** Runs in the page. Returns whether the middle of an element is on the screen, and not covered. */
function isInSight(element: Element): boolean {
  const { x, y, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}

/** Waits for the end of a movement first, in which the element may only pass through the screen. */
async function restsInSight(locator: Locator): Promise<boolean> {
  await (await locator.elementHandle())?.waitForElementState('stable');
  return locator.evaluate(isInSight);
}

describe('accessibility', { tags: 'chromium' }, () => {
  useBrowser();

  it('W16: of the events, an empty list of tickets and a missing page', { tags: 'long' }, async () => {
    const shop = await startShop({ plans: [galaPlan, createPlan('Club', 1, 10, 12)] });
    const page = await openPage(shop.url);
    await page.getByText('120 available').waitFor();
    await expectAccessible(page);
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByText('There are no tickets in this browser yet.').waitFor();
    await expectAccessible(page);
    await page.goto(`${shop.url}/hall/nothing`);
    await page.getByText("This event doesn't exist").waitFor();
    await expectAccessible(page);
  });

  it('W16: of the seat map, the list and the basket', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await page.getByText('554 available').waitFor();
    await expectAccessible(page);
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    shop.hall.isSilent = true;
    shop.hall.set('h', 'A-4-20');
    await page.getByRole('gridcell', { name: 'Row 4, seat 20,' }).click();
    await page.getByRole('button', { name: 'Take seat 17' }).waitFor();
    await expectAccessible(page);
    await page.getByRole('button', { name: 'List' }).click();
    await expectAccessible(page);
  });

  it.each([
    [200, { width: 683, height: 325 }],
    [400, { width: 341, height: 162 }],
  ])(
    'W3: keeps the basket on the screen and one Tab from a chosen seat, at a zoom of %i percent',
    async (_, viewport) => {
      const page = await openPage((await startShop()).url, { viewport });
      await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).press('Space');
      const timer = page.getByRole('button', { name: /1 seat · €95/ });
      for (const part of [timer, page.getByRole('button', { name: 'Pay', exact: true }), page.locator(':focus')]) {
        await expect.poll(() => part.evaluate(isInSight)).toBe(true);
      }
      await page.keyboard.press('Tab');
      await page.keyboard.press('Enter');
      await expect.poll(() => page.getByText('Total', { exact: true }).evaluate(isInSight)).toBe(true);
      await page.getByRole('button', { name: 'Pay €95' }).focus();
      for (const part of [timer, page.locator(':focus')]) await expect.poll(() => part.evaluate(isInSight)).toBe(true);
      await page.keyboard.press('Enter');
      await confirmation(page).waitFor();
    },
  );

  it('W3: closes the basket of an enlarged page when the focus returns from the address bar', async () => {
    const page = await openPage((await startShop()).url, { viewport: { width: 683, height: 325 } });
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).press('Space');
    await page.getByRole('button', { name: 'Pay', exact: true }).click();
    await page.getByRole('button', { name: 'Pay €95' }).focus();
    await page.locator(':focus').blur();
    await page.getByRole('link', { name: 'My tickets' }).focus();
    await expect.poll(() => page.locator(':focus').evaluate(isInSight)).toBe(true);
  });

  it('W3: follows the focus through a map that is higher than the screen', async () => {
    const shop = await startShop();
    const viewport = { width: 480, height: 235 };
    const page = await openPage(`${shop.url}/hall/spring-gala?view=map`, { viewport, reducedMotion: 'reduce' });
    await page.locator('[data-section="0"]').press('Enter');
    const seat = page.locator('[role=gridcell]:focus');
    await seat.waitFor();
    for (const key of ['Space', ...Array(6).fill('ArrowDown'), ...Array(6).fill('ArrowUp')]) {
      await page.keyboard.press(key);
      await expect.poll(() => seat.evaluate(isInSight)).toBe(true);
    }
  });

  it.each(['reduce', 'no-preference'] as const)(
    'W3: follows the focus into each section and out of it on an enlarged page, with reduced motion set to %s',
    async (reducedMotion) => {
      const shop = await startShop();
      const viewport = { width: 341, height: 162 };
      const page = await openPage(`${shop.url}/hall/spring-gala?view=map`, { viewport, reducedMotion });
      for (const index of galaPlan.sections.keys()) {
        const section = page.locator(`[data-section="${index}"]`);
        const seat = page.locator('[role=gridcell]:focus');
        await section.press('Enter');
        await expect.poll(() => restsInSight(seat)).toBe(true);
        await page.keyboard.press('Space');
        await page.getByRole('button', { name: 'Pay', exact: true }).waitFor();
        await page.keyboard.press('Escape');
        await expect.poll(() => restsInSight(section)).toBe(true);
      }
    },
  );

  it('W3: does not scroll an enlarged page when a click opens a section', async () => {
    const options = { viewport: { width: 683, height: 325 }, reducedMotion: 'no-preference' } as const;
    const page = await openPage(`${(await startShop()).url}/hall/spring-gala?view=map`, options);
    const name = page.locator('[data-section="0"]');
    await expect.poll(() => restsInSight(name)).toBe(true);
    const { x = 0, y = 0, height = 0 } = (await name.boundingBox()) ?? {};
    await page.mouse.click(x + 20, y + height + 5);
    await expect.poll(() => restsInSight(page.locator('[role=gridcell]:focus'))).toBe(true);
    expect(await page.evaluate(() => scrollY)).toBe(0);
  });

  it('W8: brings the result of a payment onto the screen at a zoom of 400 percent', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, { viewport: { width: 341, height: 162 } });
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).press('Space');
    await page.getByRole('button', { name: 'Pay', exact: true }).click();
    await pay(page, 'tok_declined');
    await expect.poll(() => page.getByText('Your card was declined.').evaluate(isInSight)).toBe(true);

    await page.route('**/events/*/reservations', (route) => route.abort(), { times: 1 });
    shop.addFault({ method: 'POST', path: '/events', effect: new BookingError(409, 'SALE_ENDED') });
    await pay(page, 'tok_ok');
    await expect.poll(() => page.getByText("We can't tell whether").evaluate(isInSight)).toBe(true);
  });

  it.each([
    ['the focus has left it', { width: 683, height: 325 }],
    ['the buyer has closed it', { width: 390, height: 720 }],
  ])('W8: opens the basket for the result of a payment after %s', async (cause, viewport) => {
    const page = await openPage(`${(await startShop()).url}/hall/spring-gala?view=list`, { viewport });
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).press('Space');
    await page.getByRole('button', { name: 'Pay', exact: true }).click();
    const closed = Promise.withResolvers<void>();
    await page.route('**/events/*/reservations', (route) => closed.promise.then(() => route.continue()));
    await pay(page, 'tok_declined');
    if (cause === 'the focus has left it') await page.getByRole('link', { name: 'My tickets' }).focus();
    else await page.getByRole('button', { name: '1 seat' }).click();
    await page.getByRole('form', { name: 'Payment' }).waitFor({ state: 'hidden' });
    closed.resolve();
    await expect.poll(() => page.getByText('Your card was declined.').evaluate(isInSight)).toBe(true);
    await page.locator('form :focus').waitFor();
  });

  it('W3: opens the basket of a low screen when its seats are held again', async () => {
    const shop = await startShop();
    const page = await openPage(`${shop.url}/hall/spring-gala?view=list`, { viewport: { width: 844, height: 390 } });
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).press('Space');
    await page.getByRole('button', { name: 'Pay', exact: true }).click();
    await page.route('**/events/*/reservations', async (route) => {
      await page.request.put(`${shop.url}/events/spring-gala/basket`, { data: { seats: [] } });
      await route.continue();
    });
    await pay(page);
    await page.getByRole('button', { name: 'Hold them again' }).click();
    await page.getByRole('button', { name: '1 seat', expanded: true }).waitFor();
    expect(await page.locator(':focus').evaluate(isInSight)).toBe(true);
  });

  it('W16: of the text on the main button in forced colours', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, { forcedColors: 'active' });
    await chooseSeatAndLeave(page, 'A-4-18');
    const button = page.getByRole('button', { name: /^Pay €/ });
    const before = await button.screenshot();
    await button.evaluate((element) => (element.textContent = 'Pay €59'));
    // Axe does not know that browsers can paint a rectangle behind texts.
    expect(before.equals(await button.screenshot())).toBe(false);
  });

  it('W16: of a payment that is declined, and of one whose outcome is unknown', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeatAndLeave(page, 'A-4-18');
    await pay(page, 'tok_declined');
    await page.getByText('Your card was declined.').waitFor();
    await expectAccessible(page);
    const effect = new BookingError(503, 'RESERVATION_UNKNOWN');
    for (let times = 0; times < 20; times += 1) shop.addFault({ method: 'POST', path: '/events', effect });
    await pay(page, 'tok_ok');
    await page.getByText("Please don't pay again.").waitFor();
    await expectAccessible(page);
  });

  it('W16: of a hold that is about to end, and of one that has ended', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.goto(shop.url);
    await chooseSeatAndLeave(page, 'A-4-18');
    await page.clock.fastForward('03:10');
    await page.getByRole('dialog').waitFor();
    await expectAccessible(page);
    await page.clock.fastForward('01:00');
    await page.getByText('Your seats are no longer held.').first().waitFor();
    await expectAccessible(page);
  });

  it('W16: of a map that is incomplete, or not up to date', { tags: 'long' }, async () => {
    const shop = await startShop();
    shop.hall.startBuilding(400, 1000);
    const page = await openPage(shop.url);
    await page.getByRole('progressbar').waitFor();
    await expectAccessible(page);
    shop.hall.finishBuilding();
    await page.getByText('554 available').waitFor();
    await page.context().setOffline(true);
    shop.hall.disconnectAll();
    await page.getByText('Reconnecting').waitFor();
    await expectAccessible(page);
  });

  it('W16: of a ticket, its cancellation, and the list of tickets', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    await heldFor(page).waitFor();
    await pay(page);
    await confirmation(page).waitFor();
    await page.getByText('18.4 ms from click to seat map').waitFor();
    await expectAccessible(page);
    await page.getByRole('button', { name: 'Cancel and get a refund' }).click();
    await expectAccessible(page);
    await page.getByRole('button', { name: 'Cancel and refund €190' }).click();
    await page.getByText('Refunded, and the seats are free again').waitFor();
    await expectAccessible(page);
    await page.getByRole('link', { name: 'My tickets' }).click();
    await page.getByText('These are the tickets of this browser.').waitFor();
    await expectAccessible(page);
  });
});
