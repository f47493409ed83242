import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { parseMatrix } from '../plan/matrix.ts';
import { planRun } from '../../lab.ts';
import { findRun, RunFolder } from './run-folder.ts';

const plan = planRun(parseMatrix({ rate: 100, repeats: 1 }), { name: 'known', command: 'test' });

function createNewerRun(root: string): RunFolder {
  const folder = RunFolder.create({ ...plan, run: '2020-01-01-000000-later' }, root);
  folder.write('plan.json', '{"version":4}');
  return folder;
}

describe('the folder of a run', () => {
  it('has a format version', () => {
    const folder = RunFolder.create(plan, folderOfTest());
    expect(JSON.parse(readFileSync(join(folder.path, 'plan.json'), 'utf8'))).toMatchObject({ version: 3 });
    expect(folder.plan()).toEqual(plan);
  });

  it('is refused if it is newer, and does not hide other runs', () => {
    const root = folderOfTest();
    createNewerRun(root);
    const known = RunFolder.create({ ...plan, run: '2019-01-01-000000-known' }, root);
    expect(() => findRun('later', root).read()).toThrow('has format version 4');
    expect(() => findRun('later', root).openEvents()).toThrow('has format version 4');
    expect(findRun('known', root).id).toBe(known.id);
  });

  it('translates the settings of version 1', () => {
    const folder = RunFolder.create(plan, folderOfTest());
    const cells = [{ cell: 'pace=0.4', settings: { pace: 0.4, 'queue-pace': 80, profile: 'crowd' } }];
    const dimensions = [{ name: 'pace', values: [0.4] }];
    folder.write('plan.json', JSON.stringify({ ...plan, version: 1, cells, dimensions }));
    expect(folder.plan()).toMatchObject({
      cells: [{ cell: 'pace=0.4', settings: { 'time-factor': 0.4, pace: 80, profile: 'queue' } }],
      dimensions: [{ name: 'time-factor' }],
    });
  });

  it('keeps its logs if it is newer', () => {
    const root = folderOfTest();
    const logs = [createNewerRun(root), RunFolder.create({ ...plan, run: '2019' }, root)].map(({ path }) =>
      join(path, 'logs'),
    );
    for (const path of logs) mkdirSync(path);
    for (let run = 0; run < 10; run += 1) RunFolder.create({ ...plan, run: `2021-${run}` }, root);
    expect(logs.map((path) => existsSync(path))).toEqual([true, false]);
  });
});
