// @module-tag long
/** Pages of the console whose facts change, or lie in the past, while somebody looks at them. */
import { randomUUID } from 'node:crypto';
import { reservationCancelledEvents, reservationCreatedEvents, reservationEvents } from '@seatlog/booking';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { expectAccessible } from './axe.ts';
import { openPage } from './browser.ts';
import { useConsoleStack } from './console-stack.ts';
import { chooseSeats, pay } from './shop-page.ts';

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

describe('the console states only what is true', { tags: 'chromium' }, () => {
  const system = useConsoleStack();

  it('shows an operator and the buyer the same timeline, with the wait for the worker', async () => {
    const eventId = await system.stack.putOnSale();
    const ticket = await openPage(`${system.stack.endpoints.bookingApiUrl}/hall/${eventId}`);
    await chooseSeats(ticket, 'A-4-10');
    const worker = system.stack.process('reservation-worker');
    worker.kill('SIGSTOP');
    await pay(ticket);
    await ticket.waitForURL(/\/tickets\//).finally(() => worker.kill('SIGCONT'));
    const resumedAt = Date.now();
    await ticket.getByText('Timeline of this order').click();
    const [row = {}] = await system.stack.rows('SELECT * FROM reservations WHERE event_id = $1', [eventId]);
    const page = await system.open(`/orders/${row['order_id']}`);
    const timesOf = async (of: Page) => {
      const timeline = of.getByRole('list', { name: 'Timeline' });
      await timeline.getByText('Payment captured').waitFor();
      const times = await timeline.locator('time').evaluateAll((all) => all.map((one) => one.getAttribute('datetime')));
      return times.map((time) => Date.parse(time ?? ''));
    };
    const times = await timesOf(page);
    expect(await timesOf(ticket)).toEqual(times);
    const [placed = NaN, authorized = NaN, accepted = NaN, confirmed = NaN] = times;
    expect(Math.max(placed, authorized, accepted)).toBeLessThan(Math.min(resumedAt, confirmed));
    await expectAccessible(page);
    await expectAccessible(ticket);

    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByText(`partition ${row['source_partition']}, offset ${row['source_offset']}`).click();
    await page.getByText('✓ equal').waitFor();
    const cut = (cells: Element[]) => cells.filter((cell) => cell.scrollWidth > cell.clientWidth).length;
    expect(
      await page
        .getByRole('table', { name: /^Fields/ })
        .locator('td')
        .evaluateAll(cut),
    ).toBe(0);

    await page.goBack();
    await click(page, 'Cancel and refund …');
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Cancel and refund/ })
      .click();
    await page.locator('h1:focus', { hasText: 'cancelled' }).waitFor();
  });

  it('ends a pause when Back leads to another event', async () => {
    const eventId = await system.stack.putOnSale();
    const page = await system.open(`/sale?event=${eventId}`);
    const other = await system.stack.putOnSale();
    await page.getByRole('combobox', { name: 'Event' }).selectOption(other);
    await page.locator(`a[href$="box-office?event=${other}"]`).waitFor();
    await click(page, 'Pause view');
    await page.goBack();
    await page.locator(`a[href$="box-office?event=${eventId}"]`).waitFor();
    await page.getByRole('button', { name: 'Pause view' }).waitFor();
  });

  it('follows the latest order, and not a later cancellation', async () => {
    const eventId = await system.stack.putOnSale();
    const seats = [{ seatId: `${eventId}:A-1-1`, epoch: 1, amount: 0 }];
    const order = { orderId: randomUUID(), eventId, userId: 'ann', currency: 'EUR', seats };
    const events = [
      ...reservationCreatedEvents(order, { paymentReference: 'free', lockedUntil: 1, occurredAt: Date.now() }),
      ...reservationCancelledEvents(order, Date.now()),
    ];
    await using producer = system.stack.client.producer();
    for (const event of events)
      await producer.send({ topic: reservationEvents.name, key: event.seatId, value: JSON.stringify(event) });
    const page = await system.open('/walk/application');
    expect(JSON.parse(await page.getByText(order.orderId).innerText())).toMatchObject({ type: 'ReservationCreated' });
  });

  it('takes the steps to an offset away when retention deletes it', async () => {
    const page = await system.open('/walk/offset');
    await page.getByLabel('Find offset').fill('5');
    await page.locator('a[href*="/at/5?"]').waitFor();
    const isDeleted = async () => {
      await click(page, 'Send 80 records');
      await page.getByText('Stored at').waitFor();
      return page.getByText('Record 5 has been deleted').isVisible();
    };
    await expect.poll(isDeleted).toBe(true);
    expect(await page.getByText('View the bytes').count()).toBe(0);
    await page.goto(`${system.url}/topics/five-steps/0/at/5`);
    await page.getByRole('heading', { name: 'Record 5 has been deleted' }).waitFor();
  });

  it('does not sync the single sends that measure what a batch saves, although the brokers of a shop sync', async () => {
    const settings = async () => (await fetch(`${system.url}/api/topics/playground/configs`)).json();
    const noSync = { name: 'flush.messages', value: '9223372036854775807', source: expect.stringMatching(/topic/i) };
    await expect.poll(settings).toContainEqual(noSync);
  });

  it('reports a failed send although the next one would succeed', async () => {
    const page = await system.open('/walk/zero-copy');
    await page.route('**/api/produce', (route) => route.abort(), { times: 1 });
    await click(page, 'Measure now');
    await page.getByText('Sending…').waitFor({ state: 'detached' });
    expect(await page.getByRole('alert').innerText()).toContain('This may have been done');
  });
});
