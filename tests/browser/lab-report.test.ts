// @module-tag long
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { folderOfTest } from '@seatlog/local-stack/testing';
import axe from 'axe-core';
import { expect, it } from 'vitest';
import { renderReport, runWithAllCharts } from '@seatlog/load-tests/testing';
import { summarizeRun } from '@seatlog/load-tests';
import { launchChromium } from '@seatlog/test-services/chromium';

it('the report of the lab is accessible on a phone without a network', { tags: 'chromium' }, async () => {
  const file = join(folderOfTest(), 'report.html');
  const report = await renderReport(summarizeRun(runWithAllCharts([3])), 'html');
  writeFileSync(file, report['report.html'] ?? '');
  await using browser = await launchChromium();
  const page = await browser.newPage({ viewport: { width: 360, height: 740 }, offline: true });
  // The policy of the page blocks all scripts and requests, and reports them here.
  const messages: string[] = [];
  page.on('console', (message) => messages.push(message.text()));
  await page.goto(pathToFileURL(file).href);
  await page.getByText('CPU time by process · ').click();
  expect(messages).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);

  await page.evaluate(axe.source);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
    expect(violations.map(({ id, nodes }) => [colorScheme, id, nodes[0]?.html, nodes[0]?.failureSummary])).toEqual([]);
  }
});
