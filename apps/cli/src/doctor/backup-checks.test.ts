import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { checkBackups } from './backup-checks.ts';

const DAILY = 'daily-2020-05-01-031700.dump';
const GB = 1e9;

function findings(names: readonly string[], time: string, space = { totalBytes: 100 * GB, usableBytes: 50 * GB }) {
  const folder = folderOfTest();
  for (const name of names) writeFileSync(join(folder, name), '');
  const found = checkBackups(folder, Date.parse(time), { diskSpace: () => space });
  return found.map(({ status, message }) => `${status}: ${message.replace(folder, 'F')}`);
}

it.each([
  [[DAILY], '2020-05-02T05:00Z', `ok: the latest daily backup is 25 h old: F/${DAILY}`],
  [[DAILY], '2020-05-02T06:20Z', `failed: the latest daily backup is 27 h old: F/${DAILY}`],
  [[`${DAILY}.7.partial`], '2020-05-01T04:00Z', 'warning: there is no daily backup in F'],
])('doctor judges %j at %s', (names, time, expected) => {
  expect(findings(names, time)).toEqual([expected]);
});

it.each([
  [100 * GB, 10 * GB, []],
  [100 * GB, 9 * GB, ['warning: the disk of the backups is nearly full, with 9 % free space (9000 MB)']],
  [1000 * GB, 5 * GB, ['warning: the disk of the backups is nearly full, with 0 % free space (5000 MB)']],
  [100 * GB, 0.05 * GB, ['failed: the disk of the backups is full, with 0 % free space (50 MB)']],
  [0.1 * GB, 0.05 * GB, []],
])('doctor judges a disk of %i bytes with %i free ones', (totalBytes, usableBytes, expected) => {
  expect(findings([DAILY], '2020-05-01T04:00Z', { totalBytes, usableBytes }).slice(1)).toEqual(expected);
});

it('doctor says nothing without a folder, and fails for a missing one', () => {
  expect(checkBackups('', 0)).toEqual([]);
  expect(checkBackups(join(folderOfTest(), 'missing'), 0)).toMatchObject([{ status: 'failed' }]);
});
