// @module-tag long
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { renderReport, syntheticList } from '@seatlog/load-tests/testing';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage, useBrowser } from './browser.ts';

async function writeReport(): Promise<string> {
  const run = syntheticList({ workers: [1, 2] }, ({ workers }) => ({
    check: 'full',
    confirmations: Array.from({ length: 11 }, (_, index) => {
      const ticketP99Ms = (1000 * (index + 1)) / workers;
      return { second: index + 1, confirmed: 5, backlog: 3, longestMs: 500, ticketP99Ms };
    }),
  }));
  const file = join(folderOfTest(), 'report.html');
  writeFileSync(file, (await renderReport(run, 'html'))['report.html'] ?? '');
  return pathToFileURL(file).href;
}

describe('the report of a load test', { tags: 'chromium' }, () => {
  useBrowser();

  it.each([
    ['hover', { viewport: { width: 1280, height: 800 } }],
    ['tap', { viewport: { width: 390, height: 844 }, hasTouch: true, colorScheme: 'dark' }],
  ] as const)('L8 has its chart on the first screen, and a %s shows the figures of a moment', async (point, device) => {
    const page = await openPage(await writeReport(), { ...device, offline: true });
    const { y, height } = (await page.getByRole('img', { name: 'Time to the ticket' }).boundingBox())!;
    expect(y + height).toBeLessThan(device.viewport.height);
    await page.locator('.moments').first()[point]();
    expect(await page.locator('.moments p:visible').innerText()).toMatch(/^5 to 6 s\n.*: 6 s\n.*: 3 s$/);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(device.viewport.width);
    await expectAccessible(page);
  });
});
