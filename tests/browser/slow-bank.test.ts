// @module-tag long
/** The real system with a slow and strict provider. It takes minutes, so it is part of the long run. */
import { audit, collectWhenIdle } from '@seatlog/audit';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../log-tails.ts';
import { openPage } from './browser.ts';
import { useConsoleStack } from './console-stack.ts';
import { chooseSeats, confirmation, pay } from './shop-page.ts';

const STRICT = { lostResponseShare: 0.1, rateLimit: 100, endpointRateLimit: 25 };
const PATIENCE = { timeout: 130_000 };
/**
 * Responses are lost only for this long. Each loss costs its buyer another call to the bank, so no patience would be
 * enough for every streak of bad luck. After this time, a decision takes three calls at most: the one that is under way,
 * its repetition and a lookup.
 */
const LOSSES_MS = 40_000;

const BANK_IS_WORKING = "We're waiting for the result of your payment.";
const bankIsWorking = (page: Page) => page.getByText(BANK_IS_WORKING).waitFor();
const myTickets = (page: Page) => page.getByRole('link', { name: 'My tickets (1)' });

/** A page that loads after the bank has answered has no payment to continue. It offers the ticket in its header. */
async function openTicket(page: Page): Promise<void> {
  await myTickets(page).click();
  await page.locator('main a[href^="/tickets/"]').click();
}

/** What a buyer does while the bank works. Each returns the page that shows the ticket. */
const habits: Readonly<Record<string, (page: Page) => Promise<Page>>> = {
  waits: async (page) => page,
  async reloads(page) {
    await page.reload();
    // The answer can reach the old page while the new one loads.
    await page.getByText(BANK_IS_WORKING).or(myTickets(page)).first().waitFor(PATIENCE);
    if (page.url().includes('/hall/') && !(await page.getByText(BANK_IS_WORKING).isVisible())) await openTicket(page);
    return page;
  },
  async 'opens another tab'(page) {
    const other = await page.context().newPage();
    await other.goto(page.url());
    await page.close();
    const link = other.getByRole('link', { name: 'Continue the payment' });
    await link.or(myTickets(other)).first().waitFor();
    // The link disappears when the bank answers, which can be in the middle of the click.
    while (await link.isVisible()) await link.click({ timeout: 5000 }).catch(() => undefined);
    if (!/\/(payment|tickets)\//.test(other.url())) await openTicket(other);
    return other;
  },
  async authenticates(page) {
    await page.getByRole('button', { name: 'Confirm payment' }).click(PATIENCE);
    return page;
  },
};

describe('a slow bank', { tags: ['chromium', 'long'] }, () => {
  const system = useConsoleStack({ paymentSimulator: {}, appEnvironment: { SEAT_LOCK_TTL_MS: '15000' } });

  it.for([
    [5000, false],
    [25_000, true],
  ] as const)(
    'P17: at %i ms and a tenth of the responses lost, every buyer gets a ticket for one authorization (API killed: %s)',
    { timeout: 600_000 },
    async ([latencyMs, isKilled]) => {
      const { stack } = system;
      reportLogTails(() => stack.processes.values());
      const eventId = await stack.putOnSale();
      const buyers: { page: Page; habit: string }[] = [];
      for (const [index, habit] of [...Object.keys(habits), ...Object.keys(habits)].entries()) {
        const page = await openPage(`${stack.endpoints.bookingApiUrl}/hall/${eventId}`);
        // The demo's cards are reusable, so each buyer gets a token that pays once.
        await page.context().route('**/reservations', (route) => {
          const postData = route.request().postData();
          const token = `"ctoken_${habit === 'authenticates' ? '3ds' : 'ok'}_${eventId}_${index}"`;
          return route.continue(postData === null ? {} : { postData: postData.replace('"tok_ok"', token) });
        });
        await chooseSeats(page, `A-1-${index + 1}`);
        buyers.push({ page, habit });
      }
      await stack.configureProvider({ ...STRICT, latencyMs });
      const endOfLosses = setTimeout(() => void stack.configureProvider({ lostResponseShare: 0 }), LOSSES_MS);
      onTestFinished(() => clearTimeout(endOfLosses));
      // The bank stands still until every page says that it is working. A slow browser could miss that otherwise.
      const bank = stack.process('payment-simulator');
      bank.kill('SIGSTOP');
      try {
        await Promise.all(buyers.map(({ page }) => pay(page).then(() => bankIsWorking(page))));
      } finally {
        bank.kill('SIGCONT');
      }
      const pages = buyers.map(async ({ page, habit }) => (await habits[habit]?.(page)) ?? page);
      if (isKilled) {
        // The API also serves the pages, so it is killed when those that wait for the bank have loaded.
        for (const page of await Promise.all(pages.filter((_, index) => buyers[index]?.habit !== 'authenticates'))) {
          await page.getByText(BANK_IS_WORKING).or(confirmation(page)).waitFor();
        }
        stack.process('booking-api').kill('SIGKILL');
      }
      for (const [index, page] of (await Promise.all(pages)).entries()) {
        await confirmation(page)
          .waitFor(PATIENCE)
          .catch(async () => {
            throw new Error(`The buyer who ${buyers[index]?.habit} sees: ${await page.locator('body').innerText()}`);
          });
      }
      const captured = `SELECT count(*) FROM payments WHERE event_id = $1 AND status = 'CAPTURED'`;
      await expect.poll(() => stack.queryNumber(captured, [eventId]), PATIENCE).toBe(buyers.length);

      await stack.configureProvider({ latencyMs: 0, lostResponseShare: 0 });
      const headers = { authorization: 'Bearer sk_test_simulator' };
      const listed = await fetch(`${stack.endpoints.paymentSimulatorUrl}/v1/payment_intents?limit=100`, { headers });
      const { data } = (await listed.json()) as { data: { status: string; metadata: Record<string, string> }[] };
      const statuses = data.filter(({ metadata }) => metadata['seatlog_event'] === eventId).map(({ status }) => status);
      expect(statuses).toEqual(buyers.map(() => 'succeeded'));
      expect(audit((await collectWhenIdle(stack.endpoints, [])).facts).violations).toEqual([]);
    },
  );
});
