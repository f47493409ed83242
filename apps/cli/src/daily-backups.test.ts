import { readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { deleteOldBackups, deleteUnfinishedBackups, isBackupDue, listDailyBackups } from './daily-backups.ts';

const NOW = Date.parse('2020-05-31T12:00:00Z');
const nameOf = (day: number): string => `daily-2020-05-${String(day).padStart(2, '0')}-031700.dump`;
const firstDays = (count: number): string[] => Array.from({ length: count }, (_, index) => nameOf(index + 1));

function folderWith(names: readonly string[]): string {
  const folder = folderOfTest();
  for (const name of names) writeFileSync(join(folder, name), '');
  return folder;
}

const deleted = (folder: string, createdAt = '2020-01-01'): string[] =>
  deleteOldBackups(folder, Date.parse(createdAt), NOW).map((file) => basename(file));

it('keeps the latest 14 backups, however old they are, and every other file', () => {
  const others = ['README.md', 'seatlog-2020-01-02-031700.dump', 'daily-copy.dump', 'daily-2300-01-01-031700.dump'];
  expect(deleted(folderWith(firstDays(14)))).toEqual([]);
  const folder = folderWith([...firstDays(16), ...others]);
  expect(deleted(folder)).toEqual([nameOf(2), nameOf(1)]);
  expect(readdirSync(folder).sort()).toEqual([...firstDays(16).slice(2), ...others].sort());
});

it('keeps the backups of a lost database, which alone have the names of its buyers', () => {
  expect(deleted(folderWith(firstDays(20)), '2020-05-05T12:00Z')).toEqual([nameOf(6)]);
});

it.each([
  [[], '2020-05-02T12:00Z', true],
  [[nameOf(1)], '2020-05-02T03:16Z', false],
  [[nameOf(1)], '2020-05-02T03:17Z', true],
  [[nameOf(1)], '2020-05-09T01:00Z', true],
  [[nameOf(1), nameOf(2)], '2020-05-02T03:18Z', false],
  [[nameOf(1), nameOf(30)], '2020-05-02T12:00Z', true],
  [[nameOf(1), `${nameOf(2)}.7.partial`], '2020-05-02T12:00Z', true],
])('with %j at %s, a backup is due: %s', (names, time, isDue) => {
  const now = Date.parse(time);
  expect(isBackupDue(listDailyBackups(folderWith(names), now)[0], now)).toBe(isDue);
});

it('deletes the file of a killed backup, but not that of a running one', () => {
  const [killed, running] = [`${nameOf(30)}.7.partial`, `${nameOf(31)}.8.partial`];
  const folder = folderWith([nameOf(1), killed, running]);
  for (const name of [nameOf(1), killed]) utimesSync(join(folder, name), 0, 0);
  deleteUnfinishedBackups(folder, NOW);
  expect(readdirSync(folder).sort()).toEqual([nameOf(1), running]);
});
