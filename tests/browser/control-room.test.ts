/**
 * A newcomer's first five minutes in the real demo. This command replaces the picture in the README:
 *
 *     UPDATE_PICTURE=true npx vitest run tests/browser/control-room.test.ts
 */
import { join } from 'node:path';
import { readRunningStack } from '@seatlog/local-stack';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Command, isolateLab } from '../command.ts';
import { expectAccessible } from './axe.ts';
import { hasBrowser, openPage, useBrowser } from './browser.ts';

const PICTURE = join(import.meta.dirname, '../../docs/images/control-room.png');
const UPDATES_PICTURE = process.env['UPDATE_PICTURE'] === 'true';

describe.runIf(hasBrowser)('the control room', () => {
  useBrowser();

  it('L10, L11, L12, L13: shows that a killed leader loses orders with acks=1 and none with acks=all', async () => {
    const data = join(isolateLab(), 'data');
    const demo = new Command('apps/cli/src/main.ts', ['demo', '--no-build', '--data', data, '--partitions', '3']);
    onTestFinished(async () => {
      demo.kill('SIGTERM');
      await demo.exited;
    });
    await demo.waitForOutput('Press Ctrl-C to stop', 180_000);
    const { endpoints, processes } = readRunningStack(data)!;
    const page = await openPage(`${endpoints.apps['console']}/control`, { viewport: { width: 1440, height: 1280 } });
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const choose = (setting: string, name: string) =>
      page.getByRole('group', { name: setting }).getByRole('button', { name, exact: true }).click();
    const changes = page.getByRole('region', { name: 'Changes' });
    const lost = page.getByRole('region', { name: 'Lost orders' });
    const verdicts = changes.getByText(/accepted orders? (was|were) lost/);
    // Each change in the picture has its comparison.
    const awaitComparisons = async () => {
      if (UPDATES_PICTURE)
        await expect.poll(() => changes.textContent(), { timeout: 60_000 }).not.toContain('Measuring');
    };
    const killLeader = async () => {
      const count = await verdicts.count();
      await awaitComparisons();
      await click('Hold, then kill');
      await verdicts.nth(count).waitFor();
      await awaitComparisons();
      return verdicts.first().textContent();
    };

    await page.locator('[name=rate]').fill('15');
    await click('Start a spike');
    await page.getByRole('heading', { name: /the shop accepts [1-9]/ }).waitFor();
    await choose('acks', '1');
    await changes.getByText('acks=1.').waitFor();
    // On a busy machine, no order may reach the leader during a hold.
    for (let attempt = 0; attempt < 3 && (await lost.getByRole('table').count()) === 0; attempt++) await killLeader();
    await lost.getByText('reserved on the card, not charged').first().waitFor();
    const losses = await lost.getByRole('heading').textContent();

    await choose('acks', 'all');
    await changes.getByText('acks=all.').waitFor();
    expect(await killLeader()).toContain('No accepted order was lost.');
    expect(await lost.getByRole('heading').textContent()).toBe(losses);
    await changes
      .getByText(/Accepted orders .* per second, the highest p99/)
      .first()
      .waitFor();
    await page.getByText(/[1-9][\d,]* sold/).waitFor();
    if (UPDATES_PICTURE) await page.screenshot({ path: PICTURE });

    await choose('Partitions', '12');
    await changes.getByText('12 partitions.').waitFor();
    await expectAccessible(page);
    const state = await (await fetch(`${endpoints.apps['console']}/api/control`)).json();
    expect(state.lag.map(({ group }: { group: string }) => group)).toEqual(
      expect.arrayContaining(['payments', 'mail']),
    );
    const running = await (await fetch(`${endpoints.apps['console']}/api/stage/processes`)).json();
    expect(running).toContainEqual(expect.objectContaining({ pid: processes['booking-api'], state: 'running' }));
    expect((await fetch(`${endpoints.bookingApiUrl}/lab/switches`)).status).toBe(404);

    const stop = page.getByRole('button', { name: 'Stop the spike' });
    if (await stop.isVisible()) await stop.click();
    // The ghost buyers are at another event.
    const visitor = await openPage(`${endpoints.bookingApiUrl}/hall/the-magic-flute`);
    await visitor.getByRole('button', { name: 'Send a crowd' }).click();
    await visitor.getByText(/^People ahead of you [1-9]/).waitFor();
    expect(new URL(visitor.url()).pathname).toBe('/hall/the-magic-flute/queue');
    await visitor.getByText(/^[1-9][\d,]* sold$/).waitFor();
  }, 240_000);
});
