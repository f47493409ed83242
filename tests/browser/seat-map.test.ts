// @module-tag long
import { DEMO_EVENTS_FOLDER, readEventFile } from '@seatlog/event-files';
import { createSeatingPlan } from '@seatlog/seating-plans';
import { createPlan } from '@seatlog/web/testing';
import { describe, expect, it } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage, startShop, useBrowser } from './browser.ts';
import { basketSeats, chooseSeats, openSection, seatCell, shownStates } from './shop-page.ts';

const SEATS_IN_A = 320;

describe('the seat map', { tags: 'chromium' }, () => {
  useBrowser();

  it('W11: continues after a cut connection with changes only', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await openSection(page, 'A');
    await page.getByRole('gridcell').first().waitFor();
    const snapshots = shop.hall.sent.snapshot;
    await page.context().setOffline(true);
    shop.hall.disconnectAll();
    await page.getByText('Reconnecting').waitFor();
    shop.hall.set('s', ...shop.hall.freeSeats.slice(0, 50));
    await page.context().setOffline(false);
    await expect.poll(() => shownStates(page)).toBe(shop.hall.states.slice(0, SEATS_IN_A));
    expect(shop.hall.sent.snapshot).toBe(snapshots);
  });

  it('W12: shows the progress of a rebuilt map, and no older states', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await openSection(page, 'A');
    await page.getByRole('gridcell').first().waitFor();
    const states = shop.hall.states.slice(0, SEATS_IN_A);
    shop.hall.startBuilding(100, 1000);
    await page.getByRole('progressbar').waitFor();
    expect(await shownStates(page)).toBe(states);
    shop.hall.finishBuilding();
    await page.getByRole('progressbar').waitFor({ state: 'detached' });
    expect(await shownStates(page)).toBe(states);
  });

  it('W13: repaints only changed seats at 200 changes a second', async () => {
    const shop = await startShop({ plans: [createPlan('hall', 5, 10, 40)] });
    const page = await openPage(shop.url, {}, countPaintedSeats);
    await openSection(page, 'A');
    await page.getByRole('gridcell').first().waitFor();
    await page.getByText('2,000 available').waitFor();
    // The font causes one repaint.
    await page.evaluate(async () => void (await document.fonts.ready));
    const measure = () =>
      page.evaluate(() => ({ ...Reflect.get(window, 'painted'), nodes: document.querySelectorAll('*').length }));
    const before = await measure();
    let changes = 0;
    for (let tick = 0; tick < 30; tick += 1) {
      const seats = Array.from({ length: 20 }, (_, index) => (tick * 20 + index * 97) % 2000);
      for (const seat of new Set(seats)) shop.hall.set(shop.hall.stateOf(seat) === '.' ? 's' : '.', seat);
      changes += new Set(seats).size;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    const { free } = shop.hall.counts;
    await page
      .getByText(`${free.toLocaleString('en-GB')} available`)
      .first()
      .waitFor();
    const after = await measure();
    expect(after.seats - before.seats).toBeGreaterThan(100);
    expect(after.seats - before.seats).toBeLessThanOrEqual(changes);
    expect(after.full - before.full).toBe(0);
    expect(after.layouts - before.layouts).toBe(0);
    expect(after.nodes).toBe(before.nodes);
  });

  it('keeps the counts of an arena inside the toolbar, at any width', async () => {
    const shop = await startShop({ plans: [createPlan('arena', 20, 25, 40)] });
    const { hall } = shop;
    hall.set('s', ...hall.freeSeats.slice(0, 2000));
    hall.set('h', ...hall.freeSeats.slice(0, 2000));
    const page = await openPage(`${shop.url}/hall/arena`);
    await page.getByText('2,000 sold').waitFor();
    const find = page.getByRole('button', { name: 'Find seats' });
    const overflow = () =>
      find.evaluate((button) => {
        const toolbar = button.closest('form')!.parentElement!;
        return { width: innerWidth, right: toolbar.scrollWidth - toolbar.clientWidth, height: toolbar.clientHeight };
      });
    for (const width of [900, 960, 1100, 1240, 1280, 1366, 1400]) {
      await page.setViewportSize({ width, height: 800 });
      await expect.poll(overflow).toEqual({ width, right: 0, height: 56 });
    }
  });

  it('W14: shows 20,000 seats, with few elements, and finds each one at every zoom level', {
    tags: 'long',
  }, async () => {
    const shop = await startShop({ plans: [createPlan('arena', 20, 25, 40)] });
    const page = await openPage(shop.url);
    await page.getByText('20,000 available').waitFor();
    await openSection(page, 'G');
    const cells = page.getByRole('gridcell');
    await cells.first().waitFor();
    for (const [zooms, label] of ['G-12-20', 'G-13-21', 'G-14-22'].entries()) {
      if (zooms > 0) await page.getByRole('button', { name: 'Zoom in' }).click();
      expect(await cells.count()).toBeLessThanOrEqual(600);
      const box = await seatCell(page, label).boundingBox();
      if (box === null) throw new Error(`${label} is not visible`);
      await page.mouse.click(box.x + box.width * 0.4, box.y + box.height * 0.6);
      const [section, row, number] = label.split('-');
      await expect.poll(() => basketSeats(page)).toContain(`${section} · row ${row} · seat ${number}`);
    }
    expect(await basketSeats(page)).toHaveLength(3);
  });

  it('E4: shows a theatre with its labels, flags and prices, and sells its best seats and standing places', {
    tags: 'long',
  }, async () => {
    const { details, hall } = readEventFile(`${DEMO_EVENTS_FOLDER}/the-magic-flute.yaml`);
    const plan = createSeatingPlan({ ...details, sections: hall.sections, revision: 1 }, hall);
    const page = await openPage((await startShop({ plans: [plan] })).url);
    await page.getByRole('list', { name: 'Legend' }).getByText('Wheelchair place').waitFor();
    await page.getByRole('button', { name: 'Find seats' }).click();
    await page.getByRole('button', { name: 'One place more in Promenade' }).dblclick();
    await page.getByRole('button', { name: 'Pay £202' }).waitFor();
    await page.getByRole('button', { name: 'One place fewer in Promenade' }).click();
    await openSection(page, 'Stalls');
    await page
      .getByRole('gridcell', { name: /^Row M, seat 1, wheelchair place, 68 British pounds, available/ })
      .click();
    await page.getByRole('button', { name: 'Pay £258' }).waitFor();
    await page.getByText('Promenade · standing').waitFor();
    const focused = () => page.evaluate(() => document.activeElement?.ariaLabel);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(focused).toMatch(/^Row M, seat 3, companion seat/);
    await expectAccessible(page);
  });

  it('says that seats are sold out only when none is in a basket, and names the accessible ones', async () => {
    const { details, hall } = readEventFile(`${DEMO_EVENTS_FOLDER}/the-magic-flute.yaml`);
    const plan = createSeatingPlan({ ...details, sections: hall.sections, revision: 1 }, hall);
    const shop = await startShop({ plans: [plan, createPlan('other', 1, 1, 2)] });
    const seats = shop.hall.freeSeats;
    const wheelchair = seats.filter((seat) => shop.hall.layout.flagsOf(seat).includes('wheelchair'));
    shop.hall.set('h', ...seats);
    const front = await openPage(shop.url);
    await front.getByText('The last seats are in baskets').waitFor();
    const page = await openPage(`${shop.url}/hall/${plan.eventId}`);
    await page.getByText('last places in baskets').waitFor();
    await page.getByRole('button', { name: 'List' }).click();
    await page.getByText('Last seats in baskets').first().waitFor();
    expect(await page.getByText(/sold out/i).count()).toBe(0);

    shop.hall.set('.', ...wheelchair);
    await page.getByText('4 available').first().waitFor();
    await page.getByRole('button', { name: 'Find seats' }).click();
    const basket = page.getByRole('region', { name: 'Your basket' });
    await basket.getByText(/apart from wheelchair places.*other baskets may come back/).waitFor();

    shop.hall.set('s', ...seats);
    await front.getByText('Sold out').waitFor();
    await page.getByText('standing, sold out').waitFor();
    expect(await page.getByText('Last seats in baskets').count()).toBe(0);
  });

  it('keeps the open section when the window becomes narrow', { tags: 'long' }, async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.setViewportSize({ width: 360, height: 740 });
    await page.getByText('Whole hall').waitFor();
    await page.getByRole('gridcell').first().waitFor();
  });

  it('W17: names the focused seat, and announces only what concerns the visitor, once', async () => {
    const shop = await startShop();
    const page = await openPage(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.keyboard.press('ArrowRight');
    await expect
      .poll(() => page.evaluate(() => document.activeElement?.ariaLabel))
      .toBe('Row 4, seat 19, 95 euros, available');
    await page.evaluate(() => {
      const announced: string[] = [];
      Reflect.set(window, 'announced', announced);
      for (const region of document.querySelectorAll('[role=status], [role=alert], [aria-live]')) {
        const options = { childList: true, characterData: true, subtree: true };
        new MutationObserver(() => announced.push(region.textContent ?? '')).observe(region, options);
      }
    });
    const announced = () => page.evaluate(() => Reflect.get(window, 'announced') as readonly string[]);
    shop.hall.set('s', ...shop.hall.freeSeats.slice(-100));
    await page.getByText(`${shop.hall.counts.free} available`).first().waitFor();
    expect(await announced()).toEqual([]);
    shop.hall.isSilent = true;
    shop.hall.set('h', 'A-4-19');
    await page.keyboard.press('Space');
    const refusal = 'Seat 19 has just been taken.';
    await expect.poll(announced).toContain(refusal);
    expect((await announced()).filter((text) => text === refusal)).toHaveLength(1);
  });
});

/** Runs in the page. Counts painted seats, repaints of the whole canvas, and measurements that force a layout. */
function countPaintedSeats(): void {
  const painted = { seats: 0, full: 0, layouts: 0 };
  Reflect.set(window, 'painted', painted);
  const context = CanvasRenderingContext2D.prototype;
  const { drawImage, putImageData } = context;
  context.drawImage = function count(...parameters: unknown[]) {
    painted.seats += 1;
    Reflect.apply(drawImage, this, parameters);
  };
  context.putImageData = function count(...parameters: unknown[]) {
    painted.full += 1;
    Reflect.apply(putImageData, this, parameters);
  };
  const { getBoundingClientRect } = Element.prototype;
  Element.prototype.getBoundingClientRect = function count() {
    painted.layouts += 1;
    return getBoundingClientRect.call(this);
  };
}
