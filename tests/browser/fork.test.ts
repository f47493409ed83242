// @module-tag long
/** A copy of the checkout, with the changes that docs/reference/extending.md describes. */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { isOwnMigration, readMigrations } from '@seatlog/booking-database';
import { query, repositoryRoot } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { migrate } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { readRunningStack } from '@seatlog/ticketing-stack';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Command, runCommand } from '../command.ts';
import { orderOf, placeOrder, send, untilStatus } from '../compatibility/releases/shop-requests.ts';
import { loggingProcessesIn, reportLogTails } from '../log-tails.ts';
import { openPage, useBrowser } from './browser.ts';
import { chooseSeats, confirmation, pay } from './shop-page.ts';

const TIMEOUT_MS = 180_000;
const COPIED = [
  'apps',
  'libs',
  'load-tests',
  'examples/events',
  'package.json',
  'tsconfig.base.json',
  'node_modules/@seatlog',
];

/** The copy is inside the checkout, so it finds the installed packages. It has its own libraries, and runs their sources. */
function createFork() {
  const root = fs.mkdtempSync(join(repositoryRoot, '.cache/fork-'));
  onTestFinished(() => {
    fs.rmSync(root, { recursive: true });
    vi.unstubAllEnvs();
  });
  for (const name of COPIED)
    fs.cpSync(join(repositoryRoot, name), join(root, name), { recursive: true, verbatimSymlinks: true });
  for (const folder of [join(repositoryRoot, '.cache/redis'), join(root, '.cache')])
    fs.mkdirSync(folder, { recursive: true });
  fs.symlinkSync(join(repositoryRoot, '.cache/redis'), join(root, '.cache/redis'));
  vi.stubEnv('TEST_BUNDLES', 'false');
  const edit = (file: string, text: string | RegExp, replacement: string) =>
    fs.writeFileSync(join(root, file), fs.readFileSync(join(root, file), 'utf8').replace(text, replacement));
  const seatlog = relative(repositoryRoot, join(root, 'apps/cli/src/main.ts'));
  return {
    root,
    seatlog,
    edit,
    migration: (file: string) => join(root, 'libs/ticketing/booking-database/src/migrations', file),
    declare: (field: string) =>
      edit('libs/ticketing/booking/src/order-details.ts', 'orderDetailFields = {', `$&${field},`),
    /** Returns a function that stops it. */
    async startDemo(data: string, expected: string) {
      const demo = new Command(seatlog, ['demo', '--no-build', '--brokers', '1', '--data', data]);
      const stop = async () => {
        demo.kill('SIGTERM');
        await demo.exited;
      };
      onTestFinished(stop);
      await demo.waitForOutput(expected, TIMEOUT_MS);
      return stop;
    },
  };
}

describe('a fork with fields of its own', { tags: ['chromium', 'long'] }, () => {
  useBrowser();

  it('asks for them in each order, and shows them to the organiser after the next release', async () => {
    const [fork, data] = [createFork(), join(folderOfTest(), 'data')];
    reportLogTails(() => loggingProcessesIn(data));
    const startDemo = (expected: string) => fork.startDemo(data, expected);
    fork.declare("testColour: detailChoice('Test colour', ['Red', 'Blue']), motto: detailText('Test motto', 30)");
    const stopRefused = await startDemo('ALTER TABLE orders ADD COLUMN "test_colour" text;');
    await stopRefused();

    // The guide of release 0.7.0 put a fork's migration among those of Seatlog.
    const next = String(readMigrations().filter((each) => !isOwnMigration(each)).length + 1).padStart(4, '0');
    fs.writeFileSync(fork.migration(`${next}-fields.sql`), 'ALTER TABLE orders ADD test_colour text, ADD motto text;');
    const stop = await startDemo('Seatlog is running');
    const before = readRunningStack(data)!.endpoints;
    const json = { 'content-type': 'application/json' };
    await fetch(`${before.apps['console']}/api/stage/ghosts`, {
      method: 'PUT',
      headers: json,
      body: '{"perMinute":0}',
    });
    const hall = `${before.bookingApiUrl}/hall/spring-gala`;
    const page = await openPage(hall);
    const [name, colour, motto] = [
      page.locator('[name=name]'),
      page.getByLabel('Test colour'),
      page.getByLabel('Test motto'),
    ];
    const entered = () => Promise.all([name, colour, motto].map((field) => field.inputValue()));
    await chooseSeats(page, 'C-6-1');
    await name.fill('Ann');
    await colour.selectOption('Blue');
    await motto.fill('=<b>Hi</b>');
    await pay(page, 'tok_3ds');
    await page.getByRole('button', { name: 'Fail the check' }).click();
    await page.getByRole('link', { name: 'Back to your seats' }).click();
    expect(await entered()).toEqual(['Ann', 'Blue', '=<b>Hi</b>']);
    await pay(page, 'tok_3ds');
    await page.getByRole('button', { name: 'Confirm payment' }).click();
    await page.getByText('Test colour: Blue').waitFor();
    await page.getByText('card ending in 3184').waitFor();
    for (const seat of ['C-5-1', 'C-4-1'] as const) {
      await page.goto(hall);
      await chooseSeats(page, seat);
      expect(await entered()).toEqual(['Ann', '', '']);
      await motto.fill('Without a colour');
      await pay(page, 'tok_ok');
      await confirmation(page).waitFor();
    }
    await page.goto('about:blank');
    await stop();

    fs.writeFileSync(fork.migration(`${next}-release.sql`), 'ALTER TABLE orders ADD of_release integer DEFAULT 1;');
    fs.renameSync(fork.migration(`${next}-fields.sql`), fork.migration('own/9000-fields.sql'));
    await startDemo('Seatlog is running');
    const { databaseUrl, apps, operatorSecret } = readRunningStack(data)!.endpoints;
    const { rows } = await query(databaseUrl, 'SELECT id, of_release FROM orders WHERE test_colour IS NOT NULL');
    expect(rows).toMatchObject([{ of_release: 1 }]);
    await page.goto(`${apps['console']}/orders/${String(rows[0]?.['id'])}#secret=${operatorSecret}`);
    await page.getByText('Test motto: =<b>Hi</b>').waitFor();
    const headers = { authorization: `Bearer ${operatorSecret}` };
    const exported = await (await fetch(`${apps['console']}/api/sale/spring-gala/orders.csv`, { headers })).text();
    expect(exported.replaceAll('"', '')).toMatch(/,Test colour,Test motto.*,Blue,'=<b>Hi<\/b>/s);
  });
});

describe('a fork with the business rule of the guide', { tags: ['chromium', 'long'] }, () => {
  useBrowser();

  it('sells four seats per e-mail address, also to orders that arrive together', async () => {
    const [fork, data] = [createFork(), join(folderOfTest(), 'data')];
    reportLogTails(() => loggingProcessesIn(data));
    const guide = fs.readFileSync(join(repositoryRoot, 'docs/reference/extending.md'), 'utf8');
    const [, file = '', code = ''] = /Create `(\S+email-limit\.ts)`:\s+```ts\n(.*?)```/s.exec(guide) ?? [];
    fork.edit('libs/ticketing/seat-lock/src/types.ts', "| 'address'", "$& | 'email'");
    fork.edit('libs/ticketing/contracts/src/problem.ts', "'card', 'address'", "$&, 'email'");
    fs.writeFileSync(join(fork.root, file), code);
    fork.edit('apps/booking-api/src/reservations/reservations.module.ts', 'buyer-limits.ts', 'email-limit.ts');
    fork.edit('apps/booking-api/src/reservations/reservations.module.ts', /BuyerLimits/g, 'EmailLimit');
    const tsc = join(repositoryRoot, 'node_modules/.bin/tsc');
    const build = promisify(execFile)(tsc, ['-p', join(fork.root, 'apps/booking-api'), '--singleThreaded']);
    expect((await build.catch((failure: { stdout: string }) => failure)).stdout).toBe('');

    await fork.startDemo(data, 'Seatlog is running');
    const { bookingApiUrl: api, apps } = readRunningStack(data)!.endpoints;
    const headers = { 'content-type': 'application/json' };
    await send(`${apps['console']}/api/stage/ghosts`, 'PUT', { headers, body: '{"perMinute":0}' });
    const { seats } = (await send(`${api}/events/spring-gala/seats`)).body as { seats: Record<string, string>[] };
    const free = seats.flatMap(({ seatId = '', state }) =>
      state === 'FREE' && !seatId.endsWith('C-6-1') ? seatId : [],
    );
    const order = (email: string) => orderOf(api, 'ann', free.splice(-2), { email });

    const declined = await order('ann@example.org');
    expect((await placeOrder(api, { ...declined, body: declined.body.replace('tok_ok', 'tok_declined') })).status).toBe(
      402,
    );
    const orders = await Promise.all(
      ['ann', 'Ann', 'ANN', ' ann', 'ann', 'aNN'].map((name) => order(`${name}@example.org`)),
    );
    const responses = await Promise.all(orders.map((each) => placeOrder(api, each)));
    const refusal = { status: 409, body: { code: 'PURCHASE_LIMIT_REACHED', holder: 'email', maxSeats: 4 } };
    expect(responses.filter(({ status }) => status !== 202)).toMatchObject([refusal, refusal, refusal, refusal]);
    const first = responses.findIndex(({ status }) => status === 202);
    const repeated = await Promise.all(orders.slice(first, first + 1).map((each) => placeOrder(api, each)));
    expect(repeated).toEqual([responses[first]]);
    expect((await placeOrder(api, await order('bob@example.org'))).status).toBe(202);

    // An order that waits for 3-D Secure cannot change to an address that is at its limit.
    const other = await order('eve@example.org');
    const waiting = { ...other, body: other.body.replace('tok_ok', 'tok_3ds') };
    expect((await placeOrder(api, waiting)).body['code']).toBe('PAYMENT_ACTION_REQUIRED');
    expect(await placeOrder(api, { ...waiting, body: waiting.body.replace('eve@', 'ann@') })).toMatchObject(refusal);
    expect((await placeOrder(api, waiting)).body['code']).toBe('PAYMENT_ACTION_REQUIRED');

    const page = await openPage(`${api}/hall/spring-gala`);
    await chooseSeats(page, 'C-6-1');
    await page.locator('[name=email]').fill('ann@example.org');
    await pay(page, 'tok_ok');
    await page.getByText('This event is limited to 4 seats per buyer').first().waitFor();
    await page.goto('about:blank');

    const statusUrl = api + String(responses[first]?.body['statusUrl']);
    await untilStatus(statusUrl, 'CONFIRMED');
    await send(statusUrl, 'DELETE');
    const again = await order('ann@example.org');
    await expect.poll(async () => (await placeOrder(api, again)).status).toBe(202);
  });
});

it("a backup covers what a fork's migrations create, and an older one gets them", {
  tags: ['pg-dump', 'long'],
}, async () => {
  await using services = await testServices();
  const [fork, folder] = [createFork(), folderOfTest()];
  vi.stubEnv('DATABASE_URL', services.databaseUrl).stubEnv('BROKERS', '').stubEnv('REDIS_URL', '');
  const sql = async (text: string) => (await query(services.databaseUrl, text)).rows;
  const seatlog = async (command: string, file: string, ...flags: string[]) => {
    const { code, output } = await runCommand(fork.seatlog, [command, join(folder, file), ...flags]);
    expect([code, output]).toEqual([0, expect.not.stringContaining('warning')]);
    return output;
  };
  await migrate(services.databaseUrl);
  await seatlog('backup', 'older.dump');
  fs.writeFileSync(
    fork.migration('own/9000-points.sql'),
    `BEGIN;
    create type test_tier as enum ('gold');
    create table if not exists "Test Points" (id serial primary key, order_id uuid references public.orders, tier test_tier);
    create function test_best(test_tier) returns test_tier language sql as $$ select $1 $$;
    create function test_touch() returns trigger language plpgsql as $$ begin return new; end $$;
    create trigger test_touch before update on orders for each row execute function test_touch();
    create view test_members as select test_best(tier) as tier from "Test Points";
    COMMIT;`,
  );
  expect(await seatlog('restore', 'older.dump')).toContain('migrated');
  await sql(`INSERT INTO "Test Points" (tier) VALUES ('gold'); CREATE TABLE of_others (id serial)`);
  expect(await seatlog('backup', 'newer.dump')).toMatch(/leaves out .*of_others/);
  await seatlog('restore', 'older.dump');
  expect(await sql('TABLE test_members')).toEqual([]);
  await sql('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
  await seatlog('restore', 'newer.dump');
  expect(await sql('TABLE test_members')).toEqual([{ tier: 'gold' }]);
});
