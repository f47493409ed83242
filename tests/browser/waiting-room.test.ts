import { systemClock, systemTimers } from '@seatlog/runtime';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BookingApi, createSession } from '@seatlog/shop-client';
import { Generator } from '@seatlog/load-tests/levels/sale/generator';
import { createVenue } from '@seatlog/load-tests/levels/sale/venue';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { expectAccessible } from './axe.ts';
import { openPage, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, pay } from './shop-page.ts';

describe('the waiting room', { tags: ['chromium', 'long'] }, () => {
  const club = createVenue('club', 19);
  // With two seats, one buyer is admitted at a time.
  const box = { ...club.event, eventId: 'box', sections: [{ name: 'A', rows: 1, seatsPerRow: 2, price: 9500 }] };
  let stack: SaleStack;
  let api: BookingApi;
  useBrowser();
  beforeAll(async () => {
    const appEnvironment = { WAITING_ROOM: 'auto', WAITING_ROOM_THRESHOLD: '1' };
    stack = await SaleStack.start({ seatMap: true, durable: false, events: [box, club.event], appEnvironment });
    api = new BookingApi(stack.endpoints.bookingApiUrl, 1);
  });
  afterAll(() => Promise.all([api?.destroy(), stack?.[Symbol.asyncDispose]()]));

  /** Returns the session that has the first place. */
  async function openQueue(eventId: string): Promise<string> {
    const session = await createSession(api);
    await expect.poll(() => api.place('PUT', session, eventId)).toMatchObject({ body: { state: 'admitted' } });
    return session;
  }

  it('Q3, Q7, Q8: keeps a place through a closed tab and a crash, opens the seat map in turn, and reports the end', async () => {
    const url = `${stack.endpoints.bookingApiUrl}/hall/box`;
    const first = await openQueue('box');
    const closed = await openPage(url);
    await closed.getByText('People ahead of you 0').waitFor();
    const phone = await openPage(url, { viewport: { width: 360, height: 740 } });
    await phone.getByText('People ahead of you 1').waitFor();
    await phone.getByRole('figure').getByText('2 available').waitFor();
    expect(await phone.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
    await expectAccessible(phone);

    const page = await closed.context().newPage();
    await closed.close();
    stack.process('booking-api').kill();
    await phone.getByText('Your place is safe').waitFor();
    await stack.process('booking-api').restart();
    await page.goto(url);
    await page.getByText('People ahead of you 0').waitFor();

    await expect.poll(() => api.place('DELETE', first, 'box')).toMatchObject({ status: 204 });
    await page.getByText('Please choose your seats by').waitFor();
    await chooseSeats(page, 'A-1-1', 'A-1-2');
    await pay(page);
    await confirmation(page).waitFor();
    await phone.getByRole('heading', { name: 'Sold out' }).waitFor();
    await page.goto(url);
    await page.getByRole('heading', { name: "You've placed your order" }).waitFor();
  });

  it('Q2, Q4: sells out to the buyers of the profile `crowd` with a clean audit', async () => {
    const first = await openQueue('club');
    await expect.poll(() => api.place('DELETE', first, 'club')).toMatchObject({ status: 204 });
    const settings = {
      profile: 'crowd',
      mix: 'pairs=1',
      connections: 16,
      'keep-alive': 'on',
      crowd: 'off',
      patience: 10,
      'warm-up': 0,
      think: 0,
    } as const;
    const venue = { ...club, seatIds: [club.openingSeatId, ...club.seatIds] };
    const venues = { 'warm-up': venue, measurement: venue };
    const job = { settings, venues, bookingApiUrl: stack.endpoints.bookingApiUrl, sessions: 0, seed: 1 };
    const generator = await Generator.prepare(job, {
      clock: systemClock,
      timers: systemTimers,
      now: Date.now,
      emit: () => {},
    });
    const { crowd, counts } = await generator.offer('measurement', 30, 2);
    expect(crowd).toMatchObject({
      errorPages: 0,
      queuedBuyers: counts.started,
      soldOutBuyers: counts.started - counts.acked,
    });
    expect((await stack.auditWhenIdle(generator.journal)).violations).toEqual([]);
  });
});
