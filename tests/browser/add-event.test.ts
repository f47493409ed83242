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
  });
});
