// @module-tag long
import type { OrderTickets, ReservationStatus, SeatingPlan } from '@seatlog/contracts';
import { seatIdsOf } from '@seatlog/contracts';
import { createPlan } from '@seatlog/web/testing';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { isLongRun } from '../long-run.ts';
import { openPage, startShop, useBrowser } from './browser.ts';
import { textFaults } from './text-faults.ts';

const WORDS = [
  'Parterre',
  'Ground floor ',
  'W',
  'Großer Saal, 1. Rang Mitte links (Hörplätze) ',
  '東京文化会館大ホール',
  'قاعة الحفلات الكبرى ',
  'ที่นั่งชั้นล่าง',
  '<b>&amp;</b> ',
];
const PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="2000" height="100"/>';

/** Repeats one of the words up to this length. */
const textOf = (number: number, length: number): string => ''.padEnd(length, WORDS[number % WORDS.length]).trim();
const pick = <T>(number: number, choices: readonly [T, ...T[]]): T => choices[number % choices.length] ?? choices[0];

/** Each number gives another mix of words, lengths up to the limits of an event file, and seats. All seats are ordered. */
function generatedPlan(number: number): SeatingPlan {
  const [sections, rows, seats] = pick<readonly [number, number, number]>(number, [
    [1, 1, 4],
    [1, 1, 20],
    [1, 1, 1],
    [5, 2, 2],
    [20, 1, 1],
  ] as const);
  const plan = createPlan(`event-${number}`, sections, rows, seats);
  const long = textOf(number + 1, 200);
  return {
    ...plan,
    name: textOf(number + 2, pick(number, [9, 200, 40, 14, 90, 200, 25])),
    venue: { name: textOf(number + 3, 30), address: long },
    description: `${long}\n\n${textOf(number, 200)}`,
    organiser: {
      name: textOf(number + 4, pick(number, [20, 200])),
      email: `${'x'.repeat(60)}@example.org`,
      terms: `https://example.org/${'x'.repeat(200)}`,
      logo: { url: '/logo', width: 2000, height: 100 },
    },
    maxSeatsPerOrder: 20,
    sections: plan.sections.map((section, index) => ({
      ...section,
      name: `S${index}`,
      title: textOf(number + index, pick(number + index, [8, 12, 100])),
      rows: section.rows.map((row) => ({
        ...row,
        from: 11,
        label: textOf(number + 5, pick(number, [2, 2, 2, 2, 2, 2, 100])),
        flags: { 'restricted-view': [0] },
      })),
    })),
  };
}

/** Responds for the booking API. The token of each plan's order is its event id. */
async function prepareOrders(page: Page, plans: readonly SeatingPlan[]): Promise<void> {
  await page.route('**/logo', (route) => route.fulfill({ contentType: 'image/svg+xml', body: PICTURE }));
  for (const [number, plan] of plans.entries()) {
    const { eventId } = plan;
    const confirmed = { status: 'CONFIRMED', reason: null } as const;
    const price = { amount: 9000, currency: 'EUR' };
    const seats = seatIdsOf(plan).map((seatId) => ({
      ...confirmed,
      seatId,
      reservationId: seatId,
      price,
      refund: null,
      admitted: false,
      source: null,
    }));
    const orderId = '12345678-0000-4000-8000-000000000000';
    const status: ReservationStatus = {
      ...confirmed,
      orderId,
      eventId,
      seats,
      nextPollMs: null,
    };
    const place = `${plan.sections[0]?.title}, row ${plan.sections[0]?.rows[0]?.label}, seat 11`;
    const tickets: OrderTickets = {
      eventName: plan.name,
      when: 'Saturday 18 May 2030, 19:30 UTC',
      where: plan.venue?.address ?? null,
      name: textOf(number + 6, pick(number, [200, 12])),
      simulated: true,
      tickets: seats.map(({ seatId }) => ({ seatId, place, state: 'valid', code: seatId, admittedAt: null })),
    };
    await page.route(`**/reservations/${eventId}?*`, (route) => route.fulfill({ json: { ...status, tickets } }));
  }
}

describe('real text', { tags: 'chromium' }, () => {
  useBrowser();

  it('W27, E17: neither overlaps nor is cut off on a ticket, at any width or in print', {
    timeout: 600_000,
  }, async () => {
    const plans = Array.from({ length: isLongRun ? 40 : 4 }, (_, number) => generatedPlan(number));
    const shop = await startShop({ plans, hasConsole: false });
    const page = await openPage('about:blank');
    await prepareOrders(page, plans);
    await page.goto(`${shop.url}/tickets`);
    await page.getByRole('heading', { name: 'My tickets' }).waitFor();
    for (const { eventId, name, organiser } of plans) {
      // The shop's router follows a link without loading the page again.
      await page.evaluate((href) => {
        document
          .querySelector('main')
          ?.appendChild(Object.assign(document.createElement('a'), { href }))
          .click();
      }, `/tickets/${eventId}`);
      const card = page.locator('section[aria-label=Ticket]', {
        has: page.getByRole('heading', { name, exact: true }),
      });
      const mark = card.getByText('Test ticket');
      await mark.waitFor();
      expect(await card.textContent()).toContain('Restricted view');
      expect(await card.textContent()).toContain(organiser?.name);
      for (const width of [1440, 700, 320]) {
        await page.setViewportSize({ width, height: 568 });
        expect(await textFaults(page.locator('main')), `${eventId} at ${width}`).toEqual([]);
      }
      expect((await mark.boundingBox())?.y).toBeLessThan(400);
      // The width of A4 between its margins.
      await page.setViewportSize({ width: 718, height: 1000 });
      await page.emulateMedia({ media: 'print' });
      expect(await textFaults(page.locator('main')), `${eventId} in print`).toEqual([]);
      expect(await page.locator('main').innerText()).toMatch(/Restricted view[^]*Organised by/);
      await page.emulateMedia({ media: 'screen' });
    }
  });

  it('W27, E18: fits into the checkout, which states the terms and what it needs before the payment', {
    tags: 'long',
  }, async () => {
    const final = { ...generatedPlan(1), refundableUntil: '2020-01-01T12:00:00Z', requireContact: true };
    const refundable = { ...generatedPlan(8), refundableUntil: '2999-01-01T12:00:00Z' };
    const plans = [final, refundable];
    const shop = await startShop({ plans, hasConsole: false });
    const page = await openPage('about:blank');
    await prepareOrders(page, plans);
    const form = page.getByRole('form', { name: 'Payment' });
    for (const [{ eventId, organiser }, terms, isRequired] of [
      [final, /needs your name and email.*cannot be cancelled or refunded/, true],
      [refundable, /Without an email address you get no mail.*full refund until Tuesday,? 1 January 2999/, false],
    ] as const) {
      await page.setViewportSize({ width: 1280, height: 900 });
      await page.goto(`${shop.url}/hall/${eventId}`);
      await page.getByRole('region', { name: 'About the event' }).getByText('Organised by').waitFor();
      expect(await textFaults(page.locator('aside'))).toEqual([]);
      await page.getByRole('button', { name: 'Find seats' }).click();
      await expect.poll(() => form.textContent(), { timeout: 60_000 }).toMatch(terms);
      expect(await form.getByRole('link', { name: 'Terms' }).getAttribute('href')).toBe(organiser?.terms);
      expect(await form.evaluate((element: HTMLFormElement) => element.checkValidity())).toBe(!isRequired);
      expect(await textFaults(page.locator('aside'))).toEqual([]);
      await page.setViewportSize({ width: 320, height: 740 });
      await page.getByRole('button', { name: 'Pay', exact: true }).click();
      await form.waitFor();
      expect(await textFaults(page.locator('aside'))).toEqual([]);
    }
  });
});
