import { createPlan, galaPlan } from '@seatlog/web/testing';
import type { Request } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';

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

  it('W1: opens the seat map directly if there is one event, and has no extras without a console', async () => {
    const shop = await startShop({ hasConsole: false });
    const page = await openPage(shop.url);
    await page.getByRole('heading', { name: 'Spring Gala' }).waitFor();
    expect(new URL(page.url()).pathname).toBe('/hall/spring-gala');
    await page.getByText('554 available').waitFor();
    expect(await page.getByText(/Console|Ghost buyers|Audit/).count()).toBe(0);
  });

  it('is small', async () => {
    const shop = await startShop();
    // A pointer over the page loads the checkout, and the headless shell has one.
    const page = await openPage('about:blank', {}, () =>
      addEventListener('pointerover', (event) => event.stopPropagation(), true),
    );
    const finished: Request[] = [];
    page.on('requestfinished', (request) => finished.push(request));
    const all = new Set<string>();
    page.on('request', (request) => all.add(request.url()));
    await page.goto(`${shop.url}/`);
    await page.getByText('554 available').waitFor();
    await page.waitForLoadState('load');
    // The audit and the ghost buyers exist only next to a console. Browsers load the icon when they are idle.
    const own = [...all].filter((url) => !url.includes('/api/') && !url.endsWith('.svg'));
    expect(own.length).toBeLessThanOrEqual(8);
    const sizes = { script: 0, stylesheet: 0, font: 0, total: 0 };
    for (const request of finished) {
      const { responseBodySize } = await request.sizes();
      const type = request.resourceType();
      if (type === 'script' || type === 'stylesheet' || type === 'font') sizes[type] += responseBodySize;
      sizes.total += responseBodySize;
    }
    expect(sizes.script).toBeGreaterThan(10_000);
    expect(sizes.script).toBeLessThanOrEqual(43_000);
    expect(sizes.stylesheet).toBeLessThanOrEqual(8000);
    expect(sizes.font).toBeLessThanOrEqual(34_000);
    expect(sizes.total).toBeLessThanOrEqual(100_000);
  });
});
