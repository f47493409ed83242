// @module-tag long
import { createPlan, galaPlan } from '@seatlog/web/testing';
import type { Request } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { confirmation, heldFor, pay } from './shop-page.ts';

describe('the first visit', { tags: 'chromium' }, () => {
  useBrowser();

  it('W1: lists events with their price and available seats, and requests nothing from elsewhere', async () => {
    const plans = [galaPlan, createPlan('Club', 1, 10, 12)];
    const shop = await startShop({ plans });
    shop.hall.set('s', 'A-1-1');
    const page = await openPage('about:blank');
    const origins = new Set<string>();
    page.on('request', (request) => origins.add(new URL(request.url()).origin));
    await page.goto(shop.url);
    const event = page.getByRole('link', { name: /Spring Gala/ });
    await event.getByText('999 available').waitFor();
    expect(await event.textContent()).toContain('from €25');
    await page.getByRole('link', { name: 'Console' }).waitFor();
    await event.click();
    await page.getByText('999 available').waitFor();
    await page.getByText('Audit passed').waitFor();
    expect(shop.origins).toEqual(expect.arrayContaining([...origins]));
  });

  it('W1: offers no seats of a sale that is cancelled, has ended or has not started, whatever the clock of the device', async () => {
    const plans = [
      { ...createPlan('off', 1, 1, 2), cancelledAt: '2020-01-01T00:00:00Z' },
      { ...createPlan('past', 1, 1, 2), saleEndsAt: '2020-01-01T00:00:00Z' },
      { ...createPlan('later', 1, 1, 2), saleStartsAt: '2999-01-01T10:00:00Z' },
      { ...createPlan('open', 1, 1, 2), saleStartsAt: '2020-01-01T00:00:00Z' },
    ];
    const page = await openPage((await startShop({ plans })).url, {}, () => {
      Date.now = () => 1000;
    });
    await page.getByText('2 available').waitFor();
    const listed = await page.locator('[data-event]').allTextContents();
    expect(listed.map((text) => text.replace(/^.*?UTC/, ''))).toEqual([
      'CancelledDetails',
      'The sale has endedDetails',
      expect.stringMatching(/^On sale from .*1 January 2999, 10:00 UTCfrom €90Details$/),
      '2 availablefrom €90Choose seats',
    ]);
    await page.getByRole('link', { name: /^off/ }).click();
    await page.getByText('This event has been cancelled.').waitFor();
    expect(await page.getByText(/available|Find seats/).count()).toBe(0);
  });

  it('W1: opens the seat map directly if there is one event, and has no extras without a console', async () => {
    const shop = await startShop({ hasConsole: false });
    const page = await openPage(shop.url);
    await page.getByRole('heading', { name: 'Spring Gala' }).waitFor();
    expect(new URL(page.url()).pathname).toBe('/hall/spring-gala');
    await page.getByText('554 available').waitFor();
    expect(await page.getByText(/Console|Ghost buyers|Audit/).count()).toBe(0);
  });

  it('loads a document, a script and a font for a whole purchase', async () => {
    const shop = await startShop({ hasConsole: false });
    const page = await openPage('about:blank');
    const requests: Request[] = [];
    page.on('request', (request) => requests.push(request));
    await page.goto(`${shop.url}/hall/spring-gala`);
    await page.getByRole('button', { name: 'Find seats' }).click();
    await heldFor(page).waitFor();
    await pay(page);
    await confirmation(page).waitFor();
    const files = requests.filter((request) => request.resourceType() !== 'fetch');
    const maxBytes: Readonly<Record<string, number>> = { document: 12_000, font: 34_500, script: 65_000 };
    expect(files.map((file) => file.resourceType()).toSorted()).toEqual(Object.keys(maxBytes));
    for (const file of files) {
      expect((await file.sizes()).responseBodySize, file.url()).toBeLessThanOrEqual(maxBytes[file.resourceType()] ?? 0);
    }
    const calls = requests
      .filter((request) => !files.includes(request) && request.url().startsWith(`${shop.url}/`))
      .map((request) => new URL(request.url()).pathname);
    // The rest are the order's status and its tickets.
    expect(calls.filter((path) => !path.startsWith('/reservations/'))).toEqual([
      '/events/spring-gala/basket/best',
      '/events/spring-gala/reservations',
    ]);
  });
});
