// @module-tag long
/** What `demo --event` and `doctor` make of an event file that differs from its event. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { readSeats } from '@seatlog/booking-database';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { fixtureOfSuite, folderOfTest } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { Context } from '../context.ts';
import { readOwnEvents } from '../demo/own-events.ts';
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

async function apply(path: string): Promise<void> {
  expect((await runSeatlog(['events', 'apply', path], { env: { DATABASE_URL: fixture.url } })).code).toBe(0);
}

/** Does what the demo does before it creates the new events. Without an answer, there is no terminal. */
async function review(answer?: string) {
  const isTTY = answer !== undefined;
  const stdin = Object.assign(Readable.from([answer ?? '']), { isTTY });
  const stdout = Object.assign(new PassThrough(), { isTTY });
  const stderr = new PassThrough();
  const terminal = { stdin, stdout, stderr, env: {}, signal: new AbortController().signal };
  const context = new Context(terminal, () => ({ format: 'text' }));
  await readOwnEvents(context, [join(root, 'events')], { data: root }).editEvents?.(fixture.url);
  return { shown: await text(stderr.end()), price: (await readSeats(fixture.database, 'jazz'))[0]!.price / 100 };
}

it('E26: the demo changes an event only if a terminal has seen the plan and agrees', async () => {
  await apply(write('events', 30));
  expect(await review('y\n')).toEqual({ shown: '', price: 30 });
  write('events', 40);
  const shown = expect.stringMatching(/jazz.yaml would change jazz:.*from 30.00 to 40.00.*Apply the changes\?/s);
  expect(await review()).toEqual({ shown: '', price: 30 });
  for (const answer of ['', '\n', 'no\n']) expect(await review(answer)).toEqual({ shown, price: 30 });
  writeFileSync(join(root, 'events', 'swing.yaml'), '[');
  expect(await review('y\n')).toEqual({ shown: expect.stringContaining('swing.yaml cannot be used'), price: 40 });
});

it('T15: the demo does not ask during a replay', async () => {
  await apply(write('events', 30));
  write('events', 40);
  const setPending = (pending: string[]) => fixture.database.updateTable('recovery').set({ pending }).execute();
  onTestFinished(async () => void (await setPending([])));
  await setPending(['changes']);
  expect(await review('y\n')).toEqual({ shown: '', price: 30 });
});

it('doctor names each file that differs from its event, with the command', async () => {
  const { cluster, run } = await withBroker();
  const env = { BROKERS: cluster.bootstrapServers, DATABASE_URL: fixture.url, EVENTS_FOLDER: join(root, 'events') };
  const doctor = async () => (await run('doctor', { env })).stdout;
  await apply(write('events', 30));
  expect(await doctor()).toContain('✓ each event file agrees with its event');
  await apply(write('copy', 50));
  write('events', 10, 'soul');
  writeFileSync(join(root, 'events', 'swing.yaml'), '[');
  const lines = [
    /swing.yaml cannot be used/,
    /jazz.yaml differs from the event jazz, .* from 50.00 to 30.00.*\n.*seatlog events apply \S+jazz.yaml`/,
    /soul.yaml is not in/,
  ];
  expect((await doctor()).match(/^! .*\.yaml .*\n.*/gm)).toEqual(lines.map((line) => expect.stringMatching(line)));
});
