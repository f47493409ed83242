// @module-tag long
import { until } from '@seatlog/local-stack';
import { BookingApi, createSession } from '@seatlog/shop-client';
import { createVenue } from '@seatlog/load-tests';
import { By } from 'selenium-webdriver';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { openEngine } from './other-engines.ts';

const ENGINES = ['webkit', 'firefox'] as const;

/** Runs in the page. Returns whether something is painted on each canvas. */
function arePainted(): readonly boolean[] {
  return [...document.querySelectorAll('canvas')].map(
    (canvas) => canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data.some(Boolean) === true,
  );
}

describe('a buyer', { tags: 'long' }, () => {
  let stack: SaleStack;
  let api: BookingApi;
  beforeAll(async () => {
    // With two seats, one buyer is admitted at a time.
    const sections = [{ name: 'A', rows: 1, seatsPerRow: 2, price: 9500 }];
    stack = await SaleStack.start({
      seatMap: true,
      durable: false,
      events: ENGINES.map((engine) => ({ ...createVenue(engine, 1).event, sections })),
      appEnvironment: { WAITING_ROOM: 'auto', WAITING_ROOM_THRESHOLD: '1' },
    });
    api = new BookingApi(stack.endpoints.bookingApiUrl, 1);
  });
  afterAll(() => Promise.all([api?.destroy(), stack?.[Symbol.asyncDispose]()]));

  for (const engine of ENGINES) {
    it(`gets from the queue through a click on the map to the ticket in ${engine}`, { tags: engine }, async () => {
      await using resources = new AsyncDisposableStack();
      const browser = await openEngine(engine, resources);
      const expectText = (text: RegExp | string) =>
        expect.poll(() => browser.executeScript('return document.body.innerText'), { interval: 250 }).toMatch(text);
      const find = (selector: string) => until(selector, () => browser.findElement(By.css(selector)));

      const ahead = await createSession(api);
      await expect.poll(() => api.place('PUT', ahead, engine)).toMatchObject({ body: { state: 'admitted' } });
      await browser.get(`${stack.endpoints.bookingApiUrl}/hall/${engine}`);
      await expectText(/People ahead of you\s+0/);
      await expect.poll(() => api.place('DELETE', ahead, engine)).toMatchObject({ status: 204 });

      await expectText(/2\s+available/);
      await browser.executeScript(`
        window.errors = [];
        for (const type of ['error', 'unhandledrejection', 'securitypolicyviolation'])
          addEventListener(type, (event) => errors.push(String(event.message ?? event.reason ?? event.blockedURI)));
      `);
      await expect.poll(() => browser.executeScript(arePainted)).toEqual([true, true]);
      await (await find('button[data-section]')).click();
      await (await find('[role=gridcell][aria-label^="Row 1, seat 2,"]')).click();
      await expectText('Held for');
      await (await find('aside button[type=submit]')).click();

      await expectText('Your reservation is confirmed');
      const code = await (await find('svg[aria-label^="QR code"]')).getRect();
      const caption = await (await find('svg[aria-label^="QR code"] + div')).getRect();
      expect(code.x + code.width, 'no text covers the code').toBeLessThan(caption.x);
      expect(await stack.rows('SELECT seat_id FROM reservations WHERE event_id = $1', [engine])).toEqual([
        { seat_id: `${engine}:A-1-2` },
      ]);
      expect(await browser.executeScript('return errors')).toEqual([]);
    });
  }
});
