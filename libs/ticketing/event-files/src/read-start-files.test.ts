import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readStartFiles } from './read-start-files.ts';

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
  return readStartFiles([folder], () => {});
}

it('reads the other files, and names the event of each that it cannot read', () => {
  const { events, unreadable } = read({
    'a.yaml': textOf('good'),
    'b.yaml': Buffer.from(`${textOf('western')}[`, 'latin1'),
    'c.yaml': Buffer.from(`\uFEFF${textOf('wide')}[`, 'utf16le'),
    'd.yaml': `${textOf('without-plan')}plan: missing.csv`,
    'empty.yaml': '',
  });
  expect(events.map(({ details }) => details.eventId)).toEqual(['good']);
  expect(unreadable.map(({ eventId }) => eventId)).toEqual(['western', 'wide', 'without-plan', 'empty']);
  expect(unreadable[0]?.error.message).toContain('b.yaml');
});

it('leaves out both of two files with the same id', () => {
  const { events, unreadable } = read({ 'a.yaml': textOf('same'), 'b.yaml': textOf('same'), 'c.yaml': textOf('good') });
  expect(events.map(({ details }) => details.eventId)).toEqual(['good']);
  expect(unreadable.map(({ error }) => error.message)).toEqual([
    expect.stringMatching(/b\.yaml.*a\.yaml has the same id/),
  ]);
});

it('throws for a path that does not exist', () => {
  expect(() => readStartFiles(['missing.yaml'], () => {})).toThrow('missing.yaml');
});
