/** Runs tests in Chromium. They need the tag `chromium`, which skips them on a machine without it. */
import { occupyHall, ShopServer, type ShopServerOptions } from '@seatlog/web/testing';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { launchChromium } from '@seatlog/test-services/chromium';

/** How long a condition is waited for. */
const TIMEOUT_MS = 60_000;

let browser: Browser | undefined;

/** Starts one browser for all tests of a `describe`. They show the pages of the last `npm run build`. */
export function useBrowser(): void {
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser?.close());
}

/** Starts a shop whose hall looks like a running sale. It stops at the end of the test. */
export async function startShop(options: ShopServerOptions = {}): Promise<ShopServer> {
  const server = await ShopServer.start(options);
  onTestFinished(() => server.close());
  if (options.plans === undefined) {
    occupyHall(server.hall, { sold: 413, held: 33, reserved: ['A-4-16', 'A-4-17', 'A-4-18', 'A-4-19', 'A-4-20'] });
  }
  return server;
}

/** Opens an address in a browser profile of its own. The test fails if the page throws or violates its policy. */
export async function openPage(url: string, options: BrowserContextOptions = {}, script?: () => void): Promise<Page> {
  if (browser === undefined) throw new Error('Call `useBrowser` first');
  const context = await browser.newContext({
    viewport: { width: 1440, height: 1000 },
    locale: 'en-GB',
    reducedMotion: 'reduce',
    ...options,
  });
  context.setDefaultTimeout(TIMEOUT_MS);
  if (script !== undefined) await context.addInitScript(script);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) errors.push(message.text());
  });
  // A missing script or response shows only as a timeout, so the error of a failed test names the last failed request.
  let lastFailure = '';
  context.on('requestfailed', (request) => {
    const cause = request.failure()?.errorText;
    if (cause !== 'net::ERR_ABORTED') lastFailure = `\n${cause} for ${request.url()}`;
  });
  onTestFinished(async ({ task }) => {
    const [error] = task.result?.errors ?? [];
    if (error !== undefined) error.message += lastFailure;
    await context.close();
    expect(errors).toEqual([]);
  });
  await page.goto(url);
  return page;
}
