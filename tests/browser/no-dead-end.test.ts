// @module-tag long
/** Whatever fails or is blocked, a page says so, and goes on by itself when it can. */
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { galaPlan } from '@seatlog/web/testing';
import type { Page, Route } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage, startShop, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, heldFor, pay } from './shop-page.ts';

/** Runs in the page. */
function shortenPauses(): void {
  const original = window.setTimeout.bind(window);
  Reflect.set(window, 'setTimeout', (run: () => void, ms = 0) => original(run, ms / 50));
}

/** Runs in the page. */
function lengthenPauses(): void {
  const original = window.setTimeout.bind(window);
  Reflect.set(window, 'setTimeout', (run: () => void, ms = 0) => original(run, ms >= 1000 ? 100 * ms : ms));
}

/** Returns a page, and the addresses of the documents that it requests from now on. */
async function openBlankPage(): Promise<readonly [Page, readonly string[]]> {
  const page = await openPage('about:blank', {}, shortenPauses);
  const documents: string[] = [];
  page.on('request', (request) => request.isNavigationRequest() && documents.push(request.url()));
  return [page, documents];
}

const abort = (route: Route): Promise<void> => route.abort();

describe('a visitor', { tags: 'chromium' }, () => {
  useBrowser();

  it('gets from a refused navigation to the shop, and keeps the explanation while the server is down', async () => {
    const url = `${(await startShop()).url}/hall/spring-gala?view=list`;
    const [page, documents] = await openBlankPage();
    const path = join(repositoryRoot, 'apps/web/dist/shop/busy.html');
    await page.route(url, (route) =>
      route.request().isNavigationRequest() ? route.fulfill({ status: 503, path }) : abort(route),
    );
    await page.goto(url);
    await page.waitForEvent('requestfailed');
    await page.getByRole('heading', { name: 'The shop is very busy' }).waitFor();
    await page.unrouteAll();
    await page.getByRole('heading', { name: 'Spring Gala' }).waitFor();
    expect(documents).toEqual([url, url]);
  });

  it('reads that the script is missing, and gets the shop after an outage and a new deployment', async () => {
    const [page, documents] = await openBlankPage();
    let status = 503;
    await page.route('**/*.js', (route) => (documents.length === 1 ? route.fulfill({ status }) : route.continue()));
    await page.goto((await startShop()).url);
    await page.getByRole('heading', { name: 'The shop is loading' }).waitFor();
    status = 404;
    await page.getByText('554 available').waitFor();
    expect(documents).toHaveLength(2);
  });

  it('gets five more tries for a page that loads on demand, and then advice', async () => {
    const [page, documents] = await openBlankPage();
    await page.route('**/door-page-*.js', abort);
    await page.goto(`${(await startShop()).url}/door`, { waitUntil: 'commit' });
    await page.getByText('whether a blocker stops it').waitFor();
    expect(documents).toHaveLength(6);
    await page.unrouteAll();
    await page.getByRole('button', { name: 'Load it again' }).click();
    await page.getByRole('heading', { name: /door/i }).waitFor();
  });

  it('sees the code of a ticket while the seat map is silent, and can cancel it', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'A-4-18');
    await pay(page);
    await confirmation(page).waitFor();
    const status = await (await page.request.get(page.url().replace('tickets', 'reservations'))).json();
    const tickets = [{ seatId: 'spring-gala:A-4-18', place: 'Stalls, seat 18', state: 'valid', code: 'T1' }];
    const json = { ...status, tickets: { eventName: 'Spring Gala', when: 'Saturday at 19:30', tickets } };
    await page.route(/with=tickets/, (route) => route.fulfill({ json }), { times: 1 });
    await page.route('**/halls/*', () => {});
    await page.route('**/events/spring-gala', abort);
    await page.reload();
    await page.getByLabel('QR code for Stalls, seat 18').waitFor();
    await page.getByText('Saturday at 19:30').waitFor();
    await page.route('**/events/spring-gala', (route) => route.fulfill({ json: { ...galaPlan, venue: null } }));
    await page.getByRole('button', { name: 'Cancel and get a refund' }).click();
    await page
      .getByRole('dialog')
      .getByText(/^Spring Gala \(.*\d:\d\d UTC\)$/)
      .waitFor();
    await page.getByRole('button', { name: 'Cancel and refund €95' }).click();
    await page.getByRole('heading', { name: 'Your reservation is cancelled' }).waitFor();
  });

  it('sees the card of a ticket together with its codes, so that they do not jump', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'A-4-18');
    await pay(page);
    await confirmation(page).waitFor();
    await page.addInitScript(lengthenPauses);
    const request = Promise.withResolvers<Route>();
    await page.route('**/halls/*', request.resolve, { times: 1 });
    await page.reload();
    const plan = await request.promise;
    expect(await page.locator('main').innerText()).toBe('Waiting for the ticket …');
    await plan.continue();
    await confirmation(page).waitFor();
  });

  it('gets back to the events on a phone while the seat map is down', async () => {
    const page = await openPage('about:blank', { viewport: { width: 390, height: 720 } });
    await page.route('**/halls/*', abort);
    await page.goto(`${(await startShop()).url}/hall/spring-gala`);
    await page.getByText('cannot be reached').waitFor();
    expect(await page.getByRole('link', { name: 'All events' }).getAttribute('href')).toBe('/');
  });

  it('reads whether a slow cancellation still needs the page', async () => {
    const page = await openPage((await startShop()).url);
    await chooseSeats(page, 'A-4-18');
    await pay(page);
    await page.getByRole('button', { name: 'Cancel and get a refund' }).click();
    let failing = 'DELETE';
    await page.route('**/reservations/*', (route) =>
      route.request().method() === failing ? abort(route) : route.continue(),
    );
    await page.getByRole('button', { name: 'Cancel and refund €95' }).click();
    await page.getByText('please keep this page open').waitFor();
    failing = 'GET';
    await page.getByText('You can close this page').waitFor();
    await page.waitForEvent('requestfailed');
    expect(await page.getByText('the codes there are valid').count()).toBe(0);
    await page.unrouteAll();
    await page.getByRole('heading', { name: 'Your reservation is cancelled' }).waitFor();
  });

  it.each([
    ['/tickets', '**/reservations', 'Lost the link to your tickets?'],
    ['/tickets/token', '**/reservations/*', 'Waiting for the ticket'],
    ['/hall/spring-gala', '**/halls/*', 'Waiting for the seat map'],
  ])('gets more than an empty page at %s while %s is silent', async (path, silent, text) => {
    const page = await openPage('about:blank', {}, () => {
      AbortSignal.timeout = () => new AbortController().signal;
    });
    await page.route(silent, () => {});
    await page.goto((await startShop()).url + path);
    await expect.poll(() => page.getByText(text).isVisible()).toBe(true);
  });

  it('reads for which performance a payment has failed', async () => {
    const page = await openPage('about:blank');
    await page.route('**/challenges/*', (route) => route.fulfill({ status: 402, json: { code: 'PAYMENT_DECLINED' } }));
    await page.route('**/events/spring-gala', (route) => route.fulfill({ json: galaPlan }));
    await page.goto(`${(await startShop()).url}/hall/spring-gala/payment/1`);
    await expect.poll(() => page.locator('main').innerText()).toMatch(/not go through\s+Spring Gala \(.*\d:\d\d UTC\)/);
  });

  it('reads why no seats are found while the basket cannot be read, and gets them afterwards', async () => {
    const page = await openPage('about:blank');
    await page.addInitScript(() => localStorage.setItem('seatlog.user', 'guest-1'));
    await page.route('**/basket', abort);
    await page.goto((await startShop()).url);
    await page.getByRole('button', { name: 'Find seats' }).click();
    await page.getByText("We can't reach the shop.").waitFor();
    await page.unrouteAll();
    await heldFor(page).waitFor();
  });

  it('reads what the shop needs if scripts are off', async () => {
    const page = await openPage((await startShop()).url, { javaScriptEnabled: false });
    await expect.poll(() => page.getByText('The shop needs JavaScript').isVisible()).toBe(true);
  });

  it.each([
    ['has no canvas', 'HTMLCanvasElement.prototype.getContext = () => null'],
    ['cannot set up the map', 'window.ResizeObserver = undefined'],
    [
      'fails to paint the chosen seats',
      `addEventListener('submit', () => delete CanvasRenderingContext2D.prototype.fill)`,
    ],
  ])('gets the list of seats and buys if the browser %s', async (_, fault) => {
    // The page reports the error, which would fail the test.
    const page = await openPage('about:blank', {}, () => addEventListener('error', (event) => event.preventDefault()));
    await page.addInitScript(fault);
    await page.goto(`${(await startShop()).url}/hall/spring-gala`);
    await page.getByText('554 available').waitFor();
    await page.getByRole('button', { name: 'Find seats' }).click();
    await heldFor(page).waitFor();
    await page.getByText('could not draw the map').waitFor();
    await page.getByRole('button', { name: 'List', pressed: true }).waitFor();
    await pay(page);
    await confirmation(page).waitFor();
  });

  it('buys with blocked storage and fonts, as soon as Stripe.js loads', async () => {
    const shop = await startShop({ hasStripe: true, plans: [{ ...galaPlan, test: undefined }] });
    const page = await openPage('about:blank', {}, () => {
      for (const name of ['localStorage', 'sessionStorage', 'BroadcastChannel']) {
        Object.defineProperty(window, name, {
          get: () => {
            throw new DOMException('Access is denied', 'SecurityError');
          },
        });
      }
    });
    await page.route(/\.woff2|stripe\.js/, abort);
    await page.goto(shop.url);
    await chooseSeats(page, 'A-4-18');
    await page.getByText('please allow stripe.com').waitFor();
    await page.unrouteAll();
    await page.getByLabel('Card number').fill('ctoken_1');
    expect(await page.getByText('please allow stripe.com').count()).toBe(0);
    await pay(page);
    await confirmation(page).waitFor();
    await page.getByRole('link', { name: 'My tickets (1)' }).waitFor();
  });
});
