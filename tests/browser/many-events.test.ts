// @module-tag long
import { createPlan } from '@seatlog/web/testing';
import { describe, expect, it } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage, startShop, useBrowser } from './browser.ts';

describe('the front page of a season', { tags: 'chromium' }, () => {
  useBrowser();

  it('finds a performance by its name and date, and keeps the search for a visitor who comes back', async () => {
    const plans = Array.from({ length: 120 }, (_, day) => ({
      ...createPlan(`show-${day}`, 1, 1, 4),
      name: 'Les Misérables',
      startsAt: new Date(Date.UTC(2335, 4, 1 + day, 12)).toISOString(),
    }));
    const page = await openPage(new URL((await startShop({ plans })).url).origin);
    const listed = page.getByRole('link', { name: /Les Misérables/ });
    await expect.poll(() => listed.count()).toBe(50);
    await page.getByRole('button', { name: 'Show more events' }).click();
    await expect.poll(() => listed.count()).toBe(100);
    expect(await page.locator(':focus').getAttribute('href')).toBe('/hall/show-50');
    await page.getByRole('searchbox').fill('miserables 20 aug');
    await page.getByText('1 event', { exact: true }).waitFor();
    await expectAccessible(page);
    await listed.click();
    await page.waitForURL('**/hall/show-111');
    await page.goBack();
    await page.getByText('1 event', { exact: true }).waitFor();
  });
});
