// @module-tag long
/** The pages stay correct in browsers that translate them, hide them, or sleep. */
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, pay, seatCell, secondsLeft } from './shop-page.ts';

const METHODS = ['replaces', 'wraps', 'copies'] as const;

/** Runs in the page, and changes its nodes as translators do. The words stay the same. */
function translate(method: (typeof METHODS)[number]): void {
  document.body.normalize();
  for (const element of document.body.querySelectorAll('*')) {
    const children = [...element.childNodes];
    const texts = children.filter((node) => node instanceof Text);
    if (texts.length === 0 || element.closest('font, svg, select') !== null) continue;
    const font = (nodes: readonly Node[]): Element => {
      const wrapper = document.createElement('font');
      wrapper.append(...nodes);
      return wrapper;
    };
    if (method === 'replaces') for (const text of texts) text.replaceWith(font([text.cloneNode()]));
    if (method === 'wraps') element.append(font(children));
    if (method === 'copies' && element.querySelector('input, select, button') === null)
      element.replaceChildren(font(children.map((node) => node.cloneNode(true))));
  }
}

/** Without the countdown, which differs between two pages. */
const textOf = async (page: Page): Promise<string> =>
  (await page.locator('body').textContent())?.replaceAll(/\d:\d\d/g, '') ?? '';

describe('a page', { tags: 'chromium' }, () => {
  useBrowser();

  it.each(METHODS)('has the same text with a translator that %s nodes as without one', async (method) => {
    const open = async (): Promise<Page> => {
      const page = await openPage((await startShop({ hasConsole: false })).url);
      await chooseSeats(page, 'A-4-16');
      await page.getByRole('button', { name: /^Pay €/ }).waitFor();
      return page;
    };
    const [original, translated] = await Promise.all([open(), open()]);
    for (const seat of ['A-4-17', 'A-4-18', 'A-4-16']) {
      await translated.evaluate(translate, method);
      for (const page of [original, translated]) await seatCell(page, seat).click();
      await expect.poll(async () => (await textOf(translated)) === (await textOf(original))).toBe(true);
    }
    await translated.evaluate(translate, method);
    await expect.poll(() => secondsLeft(translated)).toBeLessThan(await secondsLeft(translated));
    // Text that has not changed keeps its translation.
    expect(await translated.locator('button[type=submit] font').allTextContents()).toContainEqual(
      expect.stringMatching(/^Pay €/),
    );
    await pay(translated);
    await confirmation(translated).waitFor();
  });

  it('has a stream only while it is visible, and catches up when it is shown', async () => {
    const shop = await startShop();
    const page = await openPage('about:blank', {}, () => {
      Object.defineProperty(document, 'hidden', { value: true, writable: true });
    });
    const streams: string[] = [];
    page.on('request', (request) => request.url().includes('/stream') && streams.push(request.url()));
    const setHidden = (isHidden: boolean) =>
      page.evaluate(
        (hidden) => Object.assign(document, { hidden }).dispatchEvent(new Event('visibilitychange')),
        isHidden,
      );
    await page.goto(shop.url);
    await page.getByText('Audit passed').waitFor();
    expect(streams).toEqual([]);
    await setHidden(false);
    await page.getByText('554 available').waitFor();
    await Promise.all([
      page.waitForEvent('requestfailed', (request) => streams.includes(request.url())),
      setHidden(true),
    ]);
    shop.hall.set('s', 'A-4-16');
    await setHidden(false);
    await page.getByText('553 available').waitFor();
  });

  it('counts the time in which the device has slept, and says so while its stream does not respond', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'A-4-16');
    await page.route(/\/(stream|basket)/, () => undefined);
    await page.evaluate(() => {
      const now = Date.now.bind(Date);
      Date.now = () => now() + 100_000;
    });
    await page.getByText('Reconnecting').waitFor();
    expect(await secondsLeft(page)).toBeLessThanOrEqual(140);
  });

  it.each([/\/halls\//, /\/stream/])('says that it cannot reach the seat map while %s fails', async (url) => {
    const page = await openPage('about:blank');
    await page.route(url, (route) => route.abort());
    await page.goto((await startShop()).url);
    await page.getByText('cannot be reached').waitFor();
    await page.unrouteAll();
    await page.getByText('554 available').waitFor();
  });
});
