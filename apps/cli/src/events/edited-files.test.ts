// @module-tag long
/** What a start and `doctor` make of an event file after `events apply`. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSeats } from '@seatlog/booking-database';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { readEventFile, readStartFiles } from '@seatlog/event-files';
import { fixtureOfSuite, folderOfTest } from '@seatlog/local-stack/testing';
import { applyAtStart, applyEventDefinitions } from '@seatlog/provisioning';
import { beforeEach, expect, it } from 'vitest';
import { runSeatlog, withBroker } from '../testing/run-seatlog.ts';

const fixture = fixtureOfSuite(databaseFixture);
let root: string;
beforeEach(async () => {
  await fixture.database.deleteFrom('seats').where('event_id', '=', 'jazz').execute();
  await fixture.database.deleteFrom('events').where('id', '=', 'jazz').execute();
  root = folderOfTest();
});

function write(folder: string, price: number, id = 'jazz'): string {
  const sections = [{ name: 'A', rows: 1, seats: 1, price }];
  const settings = { id, name: id, timeZone: 'UTC', currency: 'EUR', startsAt: '2999-01-01 20:00', sections };
  mkdirSync(join(root, folder), { recursive: true });
  const path = join(root, folder, `${id}.yaml`);
  writeFileSync(path, JSON.stringify(settings));
  return path;
}

async function apply(path: string, env: Record<string, string> = {}): Promise<void> {
  const { code } = await runSeatlog(['events', 'apply', path], { env: { DATABASE_URL: fixture.url, ...env } });
  expect(code).toBe(0);
}

const changeInConsole = (price: number) => applyEventDefinitions(fixture.database, [readEventFile(write('x', price))]);

/** Returns the price after the start. */
async function start(folder = 'events'): Promise<number> {
  const warn = (): void => {};
  await applyAtStart(fixture.url, readStartFiles([join(root, folder)], warn), { warn });
  return (await readSeats(fixture.database, 'jazz'))[0]!.price / 100;
}

it.each([true, false])('E26: a start applies the next edit of an applied file (started before: %s)', async (hasRun) => {
  const path = write('events', 30);
  await (hasRun ? start() : apply(path));
  for (const [applied, edited] of [
    [35, 40],
    [45, 40],
  ] as const) {
    await apply(write('events', applied));
    // An equal copy changes nothing, so it does not take the event over.
    await apply(write('copy', applied));
    write('events', edited);
    expect(await start()).toBe(edited);
  }
});

it('E26: a start knows an applied file of EVENTS_FOLDER that it sees in another place', async () => {
  write('mounted', 30);
  await start('mounted');
  await apply(write('events', 35), { EVENTS_FOLDER: join(root, 'events') });
  write('events', 40);
  cpSync(join(root, 'events'), join(root, 'mounted'), { recursive: true });
  expect(await start('mounted')).toBe(40);
});

it.each([
  ['another file', () => apply(write('copy', 50))],
  ['the console', () => changeInConsole(50)],
])('E26: a start keeps what %s has changed after a file was applied', async (_, change) => {
  write('events', 30);
  await start();
  await apply(write('events', 35));
  await change();
  expect(await start()).toBe(50);
  write('events', 40);
  expect(await start()).toBe(50);
});

it('doctor names each file that differs from its event', async () => {
  const { cluster, run } = await withBroker();
  const doctor = async (env: Record<string, string> = {}) =>
    (await run('doctor', { env: { BROKERS: cluster.bootstrapServers, DATABASE_URL: fixture.url, ...env } })).stdout;
  write('events', 30);
  await start();
  expect(await doctor()).toContain('✓ each event file agrees with its event');
  await changeInConsole(50);
  expect(await doctor()).toMatch(/! the file \S+jazz.yaml differs from the event jazz, .* from 50.00 to 30.00/);
  write('events', 10, 'soul');
  writeFileSync(join(root, 'events', 'swing.yaml'), '[');
  const named = (await doctor({ EVENTS_FOLDER: join(root, 'events') })).match(/^! .*\.yaml .*/gm);
  expect(named).toEqual(
    [/swing.yaml cannot be read/, /differs/, /soul.yaml is not in/].map((line) => expect.stringMatching(line)),
  );
});
