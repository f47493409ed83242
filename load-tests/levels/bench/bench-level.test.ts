import { expect, it } from 'vitest';
import { defaultSettings } from '../../engine/plan/settings.ts';
import { benchLevel, numbersByPath } from './bench-level.ts';

it('names each number of a benchmark by its path', () => {
  const read = { shape: 'read', rate: 5 };
  const report = { node: 'v24', missing: null, unique: [read, { shape: 'write', rate: 2 }], repeated: [read, read] };
  expect(Object.fromEntries(numbersByPath(report))).toEqual({
    '/unique/read/rate': 5,
    '/unique/write/rate': 2,
    '/repeated/0/rate': 5,
    '/repeated/1/rate': 5,
  });
});

it.each(['unknown', '../scripts/test'])('rejects the script %s', (script) => {
  expect(() => benchLevel.normalize({ ...defaultSettings, script }, {})).toThrow('Unknown benchmark');
});
