// @module-tag long
import { describe, expect, it } from 'vitest';
import { useConsoleStack } from './console-stack.ts';

describe('Add an event', { tags: 'chromium' }, () => {
  const system = useConsoleStack();

  it('keeps the typed text for a corrected list, sells at its prices, and takes it for a second event', async () => {
    const page = await system.open('/sale/new');
    const editor = page.locator('#event-file');
    const choose = (name: string, price: string) =>
      page.locator('input[type=file]').setInputFiles({
        name,
        mimeType: 'text/csv',
        buffer: Buffer.from(`row;seat;category;price\nA;1;Premium;£80,00\nA;2;Premium;${price}\n`),
      });
    const fillIn = async (name: string) => {
      for (const [setting, value] of Object.entries({
        name,
        timeZone: 'UTC',
        startsAt: '2999-03-01 20:00',
        currency: 'GBP',
      })) {
        await page
          .getByRole('listitem')
          .filter({ hasText: `${setting} is missing` })
          .getByRole('button')
          .click();
        await page.keyboard.insertText(value);
      }
    };
    const putOnSale = async (name: string) => {
      await page.getByRole('button', { name: 'Put on sale' }).click();
      await page.getByRole('heading', { name: new RegExp(`${name}.* is in the shop`) }).waitFor();
    };

    await choose('hall.csv', '8o,00');
    await page.getByText('hall.csv, line 3').waitFor();
    await fillIn('Jazz');
    await choose('hall (1).csv', '80,00');
    await page.getByText('£80').first().waitFor();
    expect(await editor.inputValue()).toContain('name: Jazz');
    await putOnSale('Jazz');

    await choose('hall (1).csv', '80,00');
    await fillIn('Soul');
    await putOnSale('Soul');

    // E27: the corrected list of a performance that is on sale.
    await choose('hall (2).csv', '22,50');
    await fillIn('SOUL');
    await page.getByRole('heading', { name: /would be on sale twice/ }).waitFor();
    await page.getByRole('button', { name: /^Change hall-.* instead/ }).click();
    await page.getByText('change the price from 80.00 to 22.50').waitFor();
    await page.getByRole('button', { name: 'Apply the changes' }).click();
    await page.getByRole('heading', { name: /SOUL.* is changed/ }).waitFor();
    expect(await system.stack.queryNumber('SELECT count(*) FROM events WHERE NOT test')).toBe(2);
  });

  it('opens an event for a change, and keeps the draft until it is applied or discarded', async () => {
    const page = await system.open('/sale?event=spring-gala', { viewport: { width: 1280, height: 800 } });
    const editor = page.locator('#event-file');
    const apply = page.getByRole('button', { name: 'Apply the changes' });
    const rename = async (name: string) => {
      await page.getByRole('heading', { name: /would not change/ }).waitFor();
      await editor.fill((await editor.inputValue()).replace(/^name: .*/m, `name: ${name}`));
    };
    await page.getByRole('link', { name: 'Change', exact: true }).click();
    await rename('Winter Gala');
    await page.getByRole('link', { name: 'Orders' }).click();
    await page.goBack();
    await page.getByRole('heading', { name: /Winter Gala.* would have 1 change/ }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: /Winter Gala.* would have 1 change/ }).waitFor();
    expect((await apply.boundingBox())?.y).toBeLessThan(700);

    await page.getByRole('button', { name: 'Discard the draft' }).click();
    await rename('Autumn Gala');
    await apply.click();
    await page.getByRole('heading', { name: /Autumn Gala.* is changed/ }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: /Autumn Gala.* would not change/ }).waitFor();
    expect(await page.getByRole('button', { name: 'Discard the draft' }).count()).toBe(0);
  });

  it('offers to repeat a preview that has failed', async () => {
    const page = await system.open('/sale');
    await page.route('**/api/events/preview', (route) => route.abort(), { times: 1 });
    await page.getByRole('link', { name: 'Add an event' }).click();
    await page.getByRole('button', { name: 'Try again' }).click();
    await page.getByRole('heading', { name: 'Fill in the event file' }).waitFor();
  });
});
