// @module-tag long
import type { Page } from 'playwright-core';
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
    expect(await editor.isEditable()).toBe(false);
    await page.getByRole('button', { name: 'Add another performance' }).click();
    await editor.fill((await editor.inputValue()).replace('2999-03-01', '2999-03-02'));
    await page.getByRole('heading', { name: /Jazz.* 2 Mar.* would go on sale/ }).waitFor();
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
    expect(await system.stack.queryNumber('SELECT count(*) FROM events WHERE NOT test')).toBe(3);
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

  const upload = async (page: Page, files: Record<string, string>) => {
    const chosen = Object.entries(files).map(([name, text]) => ({
      name,
      mimeType: 'text/plain',
      buffer: Buffer.from(text),
    }));
    await page.locator('input[type=file]').setInputFiles(chosen);
  };
  const edit = async (page: Page, from: string, to: string) => {
    const editor = page.locator('#event-file');
    await editor.fill((await editor.inputValue()).replace(from, to));
  };
  const press = (page: Page, name: string | RegExp) => page.getByRole('button', { name }).click();
  const heading = (page: Page, name: RegExp) => page.getByRole('heading', { name }).waitFor();
  const LIST = 'section,row,seat\nPit,A,1\nPit,A,2\nPit,A,3\n';

  async function addEvent(id: string): Promise<Page> {
    const page = await system.open('/sale/new');
    const settings = `id: ${id}\nname: ${id}\ntimeZone: Asia/Tokyo\nstartsAt: 2999-02-05 20:00\ncurrency: GBP\nplan: hall.csv\n`;
    const seats = 'prices: { Pit: 20, Box: 50 }\nblocked: [Pit/A/1]\nflags: { wheelchair: [Pit/A/2] }\n';
    await upload(page, { [`${id}.yaml`]: settings + seats, 'hall.csv': `${LIST}Box,A,1\n` });
    await press(page, 'Put on sale');
    await page.getByRole('link', { name: 'Change it' }).click();
    await heading(page, /would not change/);
    return page;
  }

  it('refuses an edit of a revision that somebody has changed, also as a draft, and keeps it', async () => {
    const [first, second] = [await addEvent('ballet'), await system.open('/sale/new?event=ballet')];
    await edit(second, 'currency:', 'description: Late\ncurrency:');
    await heading(second, /would have 1 change/);
    await edit(first, '02-05 20:00', '03-12 20:00\nprices: { Pit: 25 }');
    await press(first, 'Apply the changes');
    await heading(first, /is changed/);

    await press(second, 'Apply the changes');
    const refusal = second.getByRole('alert').filter({ hasText: /It was.*5 Feb.*20\.00.*It is.*12 Mar.*25\.00/ });
    await refusal.waitFor();
    await second.reload();
    await refusal.waitFor();
    expect(await second.locator('#event-file').inputValue()).toContain('description: Late');
    expect(await second.getByRole('button', { name: 'Apply the changes' }).isDisabled()).toBe(true);
    expect(await system.stack.queryNumber(`SELECT revision FROM events WHERE id = 'ballet'`)).toBe(2);
    await press(second, 'Continue with my version');
    await press(second, 'Apply the changes');
    await heading(second, /5 Feb.* is changed/);
  });

  it('keeps prices and marks for a corrected list, asks before it ends an event, and still shows its sale', async () => {
    const page = await addEvent('opera');
    await upload(page, { 'hall.csv': `${LIST}Pit,A,3\n` });
    await page.getByText('hall.csv, line 5').waitFor();
    expect(await page.getByRole('button', { name: 'Apply the changes' }).isDisabled()).toBe(true);
    await upload(page, { 'hall.csv': LIST });
    await heading(page, /would have [12] change/);
    await page.getByText(/^remove 1 seat/).waitFor();
    expect(await page.getByText(/^(unblock|change the price|remove the flag)/).count()).toBe(0);
    await press(page, 'Apply the changes');
    await heading(page, /is changed/);

    const office = await system.open('/sale/box-office?event=opera');
    await press(office, /seat 2 \(wheelchair place\), on sale/);
    await office.getByLabel('Email').fill('ann@example.org');
    await expect
      .poll(
        async () => {
          // The booking API learns of a new event within seconds.
          await office
            .getByRole('button', { name: /^Issue 1 ticket/ })
            .click({ timeout: 1000 })
            .catch(() => {});
          return office.getByRole('region', { name: 'Issued order' }).count();
        },
        { timeout: 60_000, interval: 1000 },
      )
      .toBe(1);
    await heading(office, /The tickets are issued/);
    await office.goto(`${system.url}/mailbox`);
    await office.getByText(/ann@example.org, .* (JST|GMT\+9)/).waitFor();

    await press(page, 'Change it again');
    await heading(page, /would not change/);
    await edit(page, '2999-02-05', '2020-02-05');
    await heading(page, /2020.* would have/);
    await press(page, 'Apply the changes');
    await page.getByRole('dialog', { name: 'End an event with 1 order?' }).waitFor();
    await press(page, 'End the event');
    await heading(page, /is changed/);
    await page.goto(`${system.url}/sale`);
    await page.getByLabel('Event', { exact: true }).selectOption('opera');
    await page.getByText('The event is over. Its totals are below').waitFor();
    await heading(page, /1 seat is sold/);

    // E19: the buyer knows the corrected date already.
    await page.getByRole('link', { name: 'Change', exact: true }).click();
    await heading(page, /would not change/);
    await edit(page, '2020-02-05', '2999-02-05');
    await heading(page, /2999.* would have/);
    await press(page, 'Apply the changes');
    await heading(page, /is changed/);
    expect(await system.stack.queryNumber(`SELECT count(*) FROM mails WHERE request->>'kind' = 'moved'`)).toBe(0);
  });

  it.each([
    ['Add an event', /Fill in the event file/],
    ['Change', /would not change/],
  ])('%s: locks the editor after a preview that has failed, and offers to repeat it', async (link, loaded) => {
    const page = await system.open('/sale?event=spring-gala');
    await page.route('**/api/events/preview', (route) => route.abort(), { times: 1 });
    await page.getByRole('link', { name: link, exact: true }).click();
    await heading(page, /can't be checked/);
    expect(await page.locator('#event-file').isEditable()).toBe(false);
    expect(await page.locator('input[type=file]').isDisabled()).toBe(link === 'Change');
    await press(page, 'Try again');
    await heading(page, loaded);
    expect(await page.locator('#event-file').isEditable()).toBe(true);
  });
});
