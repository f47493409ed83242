// @module-tag long
/**
 * A newcomer's first five minutes in the real demo. This command replaces the pictures in the README:
 *
 *     UPDATE_PICTURE=true npx vitest run tests/browser/control-room.test.ts
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { layoutDirectory } from '@seatlog/local-stack';
import { readRunningStack } from '@seatlog/ticketing-stack';
import type { ControlRoom, Sale } from '@seatlog/contracts';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Command, isolateLab } from '../command.ts';
import { expectAccessible } from './axe.ts';
import { openPage, useBrowser } from './browser.ts';

const PICTURES = join(import.meta.dirname, '../../docs/images');
const UPDATES_PICTURES = process.env['UPDATE_PICTURE'] === 'true';

/** A spike with an idle worker, whose orders wait while both workers are paused. */
async function followWaitingOrders(page: Page) {
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const choose = (setting: string, name: string) =>
    page.getByRole('group', { name: setting }).getByRole('button', { name, exact: true }).click();
  await choose('Partitions', '1');
  await choose('Workers', '2');
  await choose('Work per seat', '20 ms');
  const picture = page.getByRole('figure', { name: 'Partitions and workers' });
  await picture.getByText(/1 of \d partitions in use/).waitFor();
  await picture.getByText('idle: no partition').waitFor();
  await click('Pause reservation-worker');
  await click('Pause reservation-worker-2');
  await page.locator('[name=rate]').fill('10');
  await page.locator('[name=seconds]').fill('60');
  await click('Start a spike');
  const phone = await openPage(page.url(), {
    viewport: { width: 390, height: 844 },
    storageState: await page.context().storageState(),
  });
  await expect.poll(() => phone.locator('[name=rate]').inputValue()).toBe('10');
  expect((await phone.getByRole('button', { name: 'Faults' }).boundingBox())!.y).toBeLessThan(844);
  await phone.close();
  await page.getByRole('heading', { name: /the shop accepts [1-9]\d*, the workers confirm 0/ }).waitFor();
  await page.getByRole('row', { name: /^waiting in the partition/ }).waitFor();
  await page.getByText(/^Lag: .* The oldest order has waited/).waitFor();
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.evaluate(() => scrollTo(0, 0));
  const screenEnd = (await page.getByRole('contentinfo').boundingBox())!.y;
  for (const part of [
    page.getByRole('figure', { name: 'Wait for a ticket' }),
    page.getByRole('group', { name: 'acks' }),
  ]) {
    const { y, height } = (await part.boundingBox())!;
    expect(y + height).toBeLessThan(screenEnd);
  }
  await click('Stop the spike');
  await page.getByText(/\d+ orders are waiting in the log for a worker. None is lost./).waitFor();
  await click('Resume reservation-worker');
  await click('Resume reservation-worker-2');
  await page.getByText(/The workers have caught up.* none is lost/).waitFor();
  await page.getByText(/[1-9][\d,]* sold/).waitFor();
  await expectAccessible(page);
}

describe('the control room', { tags: 'chromium' }, () => {
  useBrowser();

  it('L10, L11, L13, L24, L25: guided experiments show what the log does, and that a killed leader loses orders with acks=1 and none with acks=all', async () => {
    const data = join(isolateLab(), 'data');
    const demo = new Command('apps/cli/src/main.ts', ['demo', '--no-build', '--data', data, '--partitions', '3']);
    onTestFinished(async () => {
      demo.kill('SIGTERM');
      await demo.exited;
    });
    await demo.waitForOutput('Press Ctrl-C to stop', 180_000);
    const { endpoints, processes } = readRunningStack(data)!;
    // A demo that starts later replaces this file, and the spikes must still know their own shop.
    writeFileSync(layoutDirectory('latest-demo'), join(data, 'another-demo'));
    const consoleUrl = endpoints.apps['console'];
    const link = `${consoleUrl}/control#secret=${endpoints.operatorSecret}`;
    const page = await openPage(link, { viewport: { width: 1440, height: 900 } });
    // The links of the shop have no secret, so the browser must remember it.
    await page.waitForURL(`${consoleUrl}/control`);
    await page.goto(endpoints.bookingApiUrl);
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const read = async <T = ControlRoom>(path: string): Promise<T> => (await fetch(`${consoleUrl}/api/${path}`)).json();
    const result = page.getByRole('region', { name: 'Result' });
    const runExperiment = async (name: string, picture: string) => {
      await click(name);
      await result.getByText('Stop the experiment').waitFor();
      await result.getByText(/^It took/).waitFor({ timeout: 240_000 });
      if (UPDATES_PICTURES) await page.screenshot({ path: join(PICTURES, picture) });
    };
    await page.getByRole('link', { name: 'Experiment with partitions and acks' }).click();
    if (UPDATES_PICTURES) await runExperiment('More partitions', 'control-room.png');

    await runExperiment('With and without the log', 'control-room-log.png');
    const { steps, note } = (await read('control')).experiment!;
    // Only with the log does a response come before the confirmation.
    const waitsAfterResponse = steps.map(({ result }) => result && result.ticketMs! > result.value);
    expect(waitsAfterResponse, note).toEqual([false, false, expect.any(Boolean), true]);
    expect(steps.flatMap(({ result }) => result?.verdict ?? [])).toEqual([]);
    await expectAccessible(page);

    await runExperiment('acks=all or 1, across regions', 'control-room-acks.png');
    const { experiment, lost, lostCount } = await read('control');
    const [, added, lostWithAll, lostWithOne] = experiment!.steps.map(({ result }) => result?.value);
    expect(added, experiment!.note).toBeTypeOf('number');
    expect([lostWithAll, lostWithOne], experiment!.note).toEqual([0, lostCount]);
    expect(new Set(lost.map(({ acks }) => acks))).toEqual(new Set(['1']));
    await result.getByRole('row', { name: new RegExp(`Kill, acks=1 about 40 lost.* ${lostCount} lost`) }).waitFor();
    await result.getByText('Simulated: 30 ms between brokers').waitFor();
    for (const part of [result, page.getByRole('figure', { name: 'Copies of the orders' })]) {
      const { y, height } = (await part.boundingBox())!;
      expect(y + height).toBeLessThan(850);
    }
    await page.getByText('reserved on the card, not charged').first().waitFor();
    expect(await page.getByRole('contentinfo').textContent()).toMatch(/^\d+ accepted orders? (was|were) lost/);
    await expect
      .poll(async () => (await read<Sale>(`sale/${lost[0]?.eventId}`)).unrecorded.lost)
      .toBe(lostCount * 5000);
    await expectAccessible(page);

    await click('Take the controls');
    await page.getByRole('group', { name: 'acks' }).getByRole('button', { name: 'all', pressed: true }).waitFor();
    await followWaitingOrders(page);
    const { lag, lostCount: laterCount } = await read('control');
    expect(laterCount).toBe(lostCount);
    expect(lag!.map(({ group }) => group)).toEqual(expect.arrayContaining(['payments', 'mail']));
    // On a busy machine, one reading can time out. The back office then says so, and reads again.
    const minutesWithPeople = async () => {
      const { statistics, unavailable } = await read<Sale>(`sale/${lost[0]?.eventId}`);
      return statistics?.minutes.filter(({ people }) => people > 0) ?? unavailable;
    };
    await expect.poll(minutesWithPeople, { timeout: 60_000 }).toEqual([]);
    expect(await read('stage/processes')).toContainEqual(
      expect.objectContaining({ pid: processes['booking-api'], state: 'running' }),
    );
    expect((await fetch(`${endpoints.bookingApiUrl}/lab/switches`)).status).toBe(404);

    // The ghost buyers are at another event.
    const visitor = await openPage(`${endpoints.bookingApiUrl}/hall/the-magic-flute`);
    await visitor.getByRole('button', { name: 'Send a crowd' }).click();
    await visitor.getByText(/People ahead of you\s+[1-9]/).waitFor();
    expect(new URL(visitor.url()).pathname).toBe('/hall/the-magic-flute/queue');
    await visitor.getByText('Show the hall').click();
    await visitor.getByText(/^[1-9][\d,]* sold$/).waitFor();
  }, 600_000);
});
