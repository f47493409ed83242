// @module-tag long
import { DEMO_EVENTS_FOLDER, readEventFile } from '@seatlog/event-files';
import { createSeatingPlan } from '@seatlog/seating-plans';
import { BookingError, createPlan } from '@seatlog/web/testing';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { confirmation } from './shop-page.ts';
import { textFaults } from './text-faults.ts';

const phone = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };
const smallest = { ...phone, viewport: { width: 320, height: 568 } };

/** Returns whether a finger reaches the top and the bottom of an element without scrolling. */
const isUncovered = (locator: Locator) =>
  locator.evaluate((element) => {
    const { x, width, top, bottom } = element.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x + width / 2, y)));
  });

/** Returns what is too small for a finger, and whether the page is wider than the screen. */
const problemsOf = (page: Page) =>
  page.evaluate(() => {
    const targets = [...document.querySelectorAll<HTMLElement>('a, button, select, input, summary, [role=gridcell]')];
    const small = targets.flatMap((target) => {
      const { width, height } = target.getBoundingClientRect();
      // Links in a sentence may be as high as its lines.
      const isInText = target.matches('small *, p *');
      const min = isInText ? 16 : 31.9;
      return width > 0 && target.checkVisibility() && Math.min(width, height) < min
        ? [`${target.tagName} ${target.ariaLabel ?? target.textContent} ${width} × ${height}`]
        : [];
    });
    const { scrollWidth, clientWidth } = document.documentElement;
    return { small, isTooWide: scrollWidth > clientWidth };
  });
const none = { small: [], isTooWide: false };

describe('a phone', { tags: 'chromium' }, () => {
  useBrowser();

  it('W15: can buy two seats from the list', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, phone);
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).tap();
    await page.getByRole('checkbox', { name: 'Row 4, seat 19,' }).tap();
    await page.getByText('2 seats · €190').waitFor();
    await expect.poll(() => problemsOf(page)).toEqual(none);
    const hasFocus = () => page.evaluate(() => document.activeElement !== document.body);
    await page.getByRole('button', { name: 'Pay', exact: true }).tap();
    await expect.poll(() => problemsOf(page)).toEqual(none);
    await expect.poll(hasFocus).toBe(true);
    await page.getByRole('button', { name: 'Remove row 4, seat 18' }).tap();
    await page.getByText('1 seat · €95').waitFor();
    await expect.poll(hasFocus).toBe(true);
    await page.getByRole('button', { name: 'Remove row 4, seat 19' }).tap();
    await page.getByText('1 seat · €95').waitFor({ state: 'detached' });
    await expect.poll(hasFocus).toBe(true);
    await page.getByRole('checkbox', { name: 'Row 4, seat 18,' }).tap();
    await page.getByRole('checkbox', { name: 'Row 4, seat 19,' }).tap();
    await page.getByRole('button', { name: 'Pay', exact: true }).tap();
    await page.getByRole('button', { name: 'Pay €190' }).tap();
    await confirmation(page).waitFor();
    await expect.poll(() => problemsOf(page)).toEqual(none);
    await page.getByRole('button', { name: 'Cancel and get a refund' }).tap();
    await page.getByRole('button', { name: 'Cancel and refund €190' }).tap();
    await page.getByText('the seats are free again').waitFor();
    const faults = await textFaults(page.getByRole('list').filter({ hasText: 'Seats free' }));
    // The labels of the chart stand beside the scale, in its margin.
    expect(faults.filter((fault) => !fault.endsWith('leaves its div'))).toEqual([]);
    expect((await page.locator('h1:focus').boundingBox())?.y).toBeGreaterThanOrEqual(0);
  });

  it('W15: moves no button when the basket gets its first place, and calls a blocked row not for sale', async () => {
    const sections = [
      {
        name: 'A',
        price: 9000,
        rows: [
          { name: '1', from: 1, count: 2, blocked: [0, 1] },
          { name: '2', from: 1, count: 2 },
        ],
      },
      { name: 'B', price: 5000, standing: true, rows: [{ name: '1', from: 1, count: 4 }] },
    ];
    const plan = { ...createPlan('club', 2, 2, 2), sections };
    const page = await openPage((await startShop({ plans: [plan] })).url, phone);
    await page.getByRole('listitem').filter({ hasText: 'Row 1' }).getByText('Not for sale').waitFor();
    const more = page.getByRole('button', { name: 'One place more in B' });
    const boxes = () => Promise.all([more.boundingBox(), page.getByRole('complementary').boundingBox()]);
    const before = await boxes();
    for (const summary of ['1 place · €50', '2 places · €100']) {
      await page.touchscreen.tap(before[0]!.x + 10, before[0]!.y + 10);
      await page.getByText(summary).waitFor();
    }
    await page.getByText('Held for').first().waitFor();
    expect(await boxes()).toEqual(before);
  });

  it.each([
    ['++-', 1],
    ['+-', 0],
    ['+-+', 1],
    ['+++---', 0],
    ['+--++', 2],
  ])('holds the standing places of the taps %s during a slow request', async (taps, count) => {
    const sections = [{ name: 'B', price: 5000, standing: true, rows: [{ name: '1', from: 1, count: 8 }] }];
    const shop = await startShop({ plans: [{ ...createPlan('club', 1, 1, 8), sections }] });
    const page = await openPage(shop.url, phone);
    const slow = Promise.withResolvers<void>();
    await page.route('**/basket/best', (route) => slow.promise.then(() => route.continue()));
    for (const tap of taps) await page.getByRole('button', { name: tap === '+' ? 'place more' : 'place fewer' }).tap();
    const shown = page.getByRole('group', { name: 'Standing places in B' }).locator('output');
    expect(await shown.textContent()).toBe(String(count));
    const picked = page.waitForResponse('**/basket/best');
    slow.resolve();
    await picked;
    await expect.poll(() => shop.hall.counts.held).toBe(count);
    await expect.poll(() => page.locator('aside li').count()).toBe(count);
    expect(await shown.textContent()).toBe(String(count));
  });

  it('W15: finds seats at a chosen price, and shows them in the list', async () => {
    const page = await openPage((await startShop()).url, smallest);
    await page.getByLabel('Price', { exact: true }).selectOption({ label: '€25' });
    await page.getByRole('button', { name: 'Find seats' }).tap();
    await page.getByText('2 seats · €50').waitFor();
    await page.getByRole('button', { name: /Balcony/, expanded: true }).waitFor();
    await expect.poll(() => isUncovered(page.getByRole('checkbox', { checked: true }).first())).toBe(true);
    await expect.poll(() => problemsOf(page)).toEqual(none);
  });

  it.each([
    [320, 568, 1],
    [320, 568, 6],
    [320, 568, 3],
    [390, 720, 6],
  ])(
    'W15: shows the pay button and the field for the address on %i × %i pixels with %i seats',
    async (width, height, count) => {
      const shop = await startShop({ plans: [createPlan('club', 2, 8, 6)] });
      const page = await openPage(shop.url, { ...phone, viewport: { width, height } });
      const seats = page.getByRole('checkbox');
      expect(await isUncovered(seats.nth(5)), 'the first row').toBe(true);
      for (let seat = 0; seat < count; seat += 1) await seats.nth(seat).tap();
      await page.getByRole('button', { name: 'Pay', exact: true }).tap();
      await expect.poll(() => isUncovered(page.getByRole('button', { name: /^Pay €/ }))).toBe(true);
      const contact = [page.getByLabel('Email'), page.getByText('Without an email address')];
      for (const part of [...contact, page.getByRole('button', { expanded: true, name: /seats? · / })])
        expect(await isUncovered(part)).toBe(true);
    },
  );

  it('W15: shows a card that is incomplete or declined, which the pay button has covered', async () => {
    const shop = await startShop({ hasStripe: true, plans: [{ ...createPlan('club', 2, 8, 6), test: undefined }] });
    const page = await openPage(shop.url, smallest);
    for (let seat = 0; seat < 4; seat += 1) await page.getByRole('checkbox').nth(seat).tap();
    await page.getByRole('button', { name: 'Pay', exact: true }).tap();
    const card = page.getByLabel('Card number');
    const payFromTop = async () => {
      // The pay button then stands directly below the contact fields.
      await page.locator('[data-open]').evaluate((panel) => {
        panel.scrollTop = 0;
        const button = panel.querySelector('[type=submit]')!;
        panel.scrollTop = button.getBoundingClientRect().bottom - panel.getBoundingClientRect().bottom;
      });
      expect(await isUncovered(card)).toBe(false);
      // Playwright's own tap would scroll the button to its place in the form.
      const { x, y } = (await page.getByRole('button', { name: /^Pay €/ }).boundingBox())!;
      await page.touchscreen.tap(x + 20, y + 20);
    };
    await payFromTop();
    await expect.poll(() => isUncovered(page.getByText('Your card number is incomplete.'))).toBe(true);
    expect(await isUncovered(card)).toBe(true);

    const effect = new BookingError(402, 'PAYMENT_DECLINED', { reason: 'card_declined' });
    shop.addFault({ method: 'POST', path: '/events/club/reservations', effect });
    await card.fill('ctoken_1');
    await payFromTop();
    await expect.poll(() => isUncovered(page.locator('#problem'))).toBe(true);
    await expect.poll(() => isUncovered(card)).toBe(true);
  });

  it('W15: can choose seats on the map with single taps', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url, phone);
    await page.getByRole('button', { name: 'Map' }).tap();
    await page.getByRole('button', { name: /^B Rear stalls 150 left/ }).waitFor();
    await expect.poll(() => problemsOf(page)).toEqual(none);
    await page.getByLabel('Price', { exact: true }).selectOption({ label: '€25' });
    await page.getByRole('button', { name: 'One seat more' }).tap();
    const map = await page.locator('canvas').first().boundingBox();
    if (map === null) throw new Error('There is no map');
    // The first tap opens the section, and chooses nothing.
    await page.touchscreen.tap(map.x + map.width / 2, map.y + map.height * 0.27);
    await page.getByRole('button', { name: 'Whole hall' }).waitFor();
    expect(await page.getByText(/^\d seats? · /).count()).toBe(0);
    await page.getByRole('gridcell', { name: 'Row 4, seat 18,' }).tap();
    await page.getByText('1 seat · €95').waitFor();
    await expect.poll(() => problemsOf(page)).toEqual(none);
    await page.getByRole('button', { name: 'Whole hall' }).tap();
    expect(await page.getByLabel('Price', { exact: true }).inputValue()).toBe('2500');
    await page.getByRole('button', { name: 'Find seats' }).tap();
    await page.getByText('3 seats · €75').waitFor();
  });

  it('names the large sections of a theatre in the narrow aisles between them', async () => {
    const { details, hall } = readEventFile(`${DEMO_EVENTS_FOLDER}/the-magic-flute.yaml`);
    const plan = createSeatingPlan({ ...details, sections: hall.sections, revision: 1 }, hall);
    const page = await openPage((await startShop({ plans: [plan] })).url, phone);
    await page.getByRole('button', { name: 'Map' }).tap();
    for (const name of [/^Stalls.*available$/, /^Dress circle.*available$/]) {
      expect(await page.getByRole('button', { name }).getAttribute('data-kind')).toBe('free');
      expect(await page.getByRole('button', { name }).getAttribute('data-covers')).toBeNull();
    }
  });

  it('W15: shows the email field, the card and the pay button together, also with six seats', async () => {
    const page = await openPage((await startShop()).url, { ...phone, viewport: { width: 360, height: 640 } });
    for (let count = 2; count < 6; count += 1) await page.getByRole('button', { name: 'One seat more' }).tap();
    await page.getByRole('button', { name: 'Find seats' }).tap();
    await page.getByText(/^6 seats · /).waitFor();
    await page.getByRole('button', { name: 'Pay', exact: true }).tap();
    const parts = [page.getByLabel('Email'), page.getByLabel('Card'), page.getByRole('button', { name: /^Pay €/ })];
    await expect.poll(() => Promise.all(parts.map(isUncovered))).toEqual([true, true, true]);
  });
});
