// @module-tag long
/**
 * The picture in the README. This command replaces it:
 *
 *     UPDATE_PICTURE=true npx vitest run tests/browser/readme-picture.test.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { chooseSeats, seatCell } from './shop-page.ts';

const file = path.resolve(import.meta.dirname, '../../docs/images/seat-map.png');

/** Pictures are compared in squares of this size, so that differences between fonts and browsers do not matter. */
const SQUARE = 20;
/** Largest difference of the average colour of a square, of 255. */
const TOLERANCE = 40;

describe('the picture in the README', { tags: 'chromium' }, () => {
  useBrowser();

  it('shows the seat map as it is now', async () => {
    const shop = await startShop();
    const page = await openPage('about:blank');
    await page.clock.install();
    await page.goto(shop.url);
    await page.getByText('Audit passed').waitFor();
    await chooseSeats(page, 'A-4-18', 'A-4-19');
    shop.hall.isSilent = true;
    shop.hall.set('h', 'A-4-20');
    await seatCell(page, 'A-4-20').click();
    await page.getByRole('button', { name: 'Take seat 17' }).waitFor();
    await page.clock.fastForward('00:18');
    await seatCell(page, 'A-4-17').hover();
    await page.getByText('Row 4, seat 17 · €95').waitFor();
    const picture = await page.screenshot();
    if (process.env['UPDATE_PICTURE'] === 'true') writeFileSync(file, picture);
    const current = await averageColours(page, picture);
    const stored = await averageColours(page, readFileSync(file));
    expect(stored).toHaveLength(current.length);
    const different = stored.filter((colour, index) => Math.abs(colour - (current[index] ?? 0)) > TOLERANCE);
    expect(different, 'UPDATE_PICTURE=true replaces docs/images/seat-map.png').toEqual([]);
  });
});

/** Returns the red, green and blue of each square. */
function averageColours(page: Page, picture: Buffer): Promise<readonly number[]> {
  const parameters = { bytes: picture.toString('base64'), square: SQUARE };
  return page.evaluate(async ({ bytes, square }) => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(bytes), (byte) => byte.charCodeAt(0))]));
    const { width, height } = image;
    const context = new OffscreenCanvas(width, height).getContext('2d');
    if (context === null) throw new Error('There is no canvas');
    context.drawImage(image, 0, 0);
    const averages: number[] = [];
    for (let y = 0; y < height; y += square) {
      for (let x = 0; x < width; x += square) {
        const { data } = context.getImageData(x, y, square, square);
        const sum = [0, 0, 0];
        data.forEach((value, index) => (sum[index % 4] = (sum[index % 4] ?? 0) + value));
        averages.push(...sum.slice(0, 3).map((value) => value / square ** 2));
      }
    }
    return averages;
  }, parameters);
}
