import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readEventFiles } from './read-event-file.ts';

it('E13: leaves out a performance that is over and no longer fits the plan of its season', () => {
  const folder = mkdtempSync(join(tmpdir(), 'season-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'hall.csv'), 'section,row,seat,price\nStalls,A,1,10\nStalls,A,2,10\n');
  const write = (id: string, year: number, changes: object): void => {
    const settings = { id, name: id, timeZone: 'UTC', startsAt: `${year}-03-01 20:00`, currency: 'EUR' };
    writeFileSync(join(folder, `${id}.yaml`), JSON.stringify({ ...settings, plan: 'hall.csv', ...changes }));
  };
  const unfit = { blocked: ['Stalls/B/1'] };
  write('past', 2020, unfit);
  write('next', 2999, {});
  const warn = vi.fn();
  expect(readEventFiles([folder], warn)).toMatchObject([{ details: { eventId: 'next' } }]);
  expect(warn.mock.calls).toMatchObject([[{ file: join(folder, 'past.yaml') }]]);
  expect(() => readEventFiles([join(folder, 'past.yaml')])).toThrow('past.yaml');
  write('next', 2999, unfit);
  expect(() => readEventFiles([folder])).toThrow('next.yaml');
});

const textOf = (id: string) => `name: Süd
sections:
  - name: Stalls
    id: S
    rows: A
    seats: 1-3
    price: 10
id: ${id}
timeZone: Europe/Berlin
startsAt: 2999-03-01 20:00
currency: EUR
`;

function read(files: Record<string, string | Buffer>) {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-events-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  const skipped: string[] = [];
  return { events: readEventFiles([folder], undefined, (message) => skipped.push(message)), skipped };
}

it('E26: reads the other files, and names each that it cannot read', () => {
  const { events, skipped } = read({
    'a.yaml': textOf('good'),
    'b.yaml': Buffer.from(`${textOf('western')}[`, 'latin1'),
    'c.yaml': Buffer.from(`\uFEFF${textOf('wide')}[`, 'utf16le'),
    'd.yaml': `${textOf('without-plan')}plan: missing.csv`,
    'empty.yaml': '',
  });
  expect(events.map(({ details }) => details.eventId)).toEqual(['good']);
  expect(skipped).toEqual(
    ['b', 'c', 'd', 'empty'].map((name) => expect.stringContaining(`${name}.yaml cannot be used`)),
  );
});

it('leaves out both of two files with the same id', () => {
  const { events, skipped } = read({ 'a.yaml': textOf('same'), 'b.yaml': textOf('same'), 'c.yaml': textOf('good') });
  expect(events.map(({ details }) => details.eventId)).toEqual(['good']);
  expect(skipped).toEqual([expect.stringMatching(/b\.yaml.*a\.yaml has the same id/)]);
});

it('throws for a path that does not exist', () => {
  expect(() => readEventFiles(['missing.yaml'], undefined, () => {})).toThrow('missing.yaml');
});
