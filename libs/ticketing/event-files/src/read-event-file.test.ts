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
