import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

const OTHER_COLOURS = [{ colorScheme: 'dark' }, { colorScheme: 'light', forcedColors: 'active' }] as const;

/** Checks a page in light, dark and forced colours. */
export async function expectAccessible(page: Page): Promise<void> {
  const check = async (rules: readonly string[] | null) => {
    const { violations } = await page.evaluate<AxeResults, readonly string[] | null>((only) => {
      // Cells have no text of their own, and would take most of the time. Three rows represent the others.
      const exclude = only === null ? '[role=row]:nth-child(n + 4)' : '[role=grid]';
      // Describing the elements that pass would take much of the rest.
      const options = { resultTypes: ['violations'], ...(only === null ? {} : { runOnly: only }) };
      return Reflect.get(window, 'axe').run({ include: 'body', exclude }, options);
    }, rules);
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => ({ id, html, failureSummary })),
    );
  };
  await page.evaluate(axe);
  // Live pages can change during a check, and new colours apply with the next frame.
  await expect.poll(() => check(null)).toEqual([]);
  for (const media of OTHER_COLOURS) {
    await page.emulateMedia(media);
    await expect.poll(() => check(['color-contrast']), { message: JSON.stringify(media) }).toEqual([]);
  }
  await page.emulateMedia({ colorScheme: 'light', forcedColors: 'none' });
}
