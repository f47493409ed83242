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
  folder.write('plan.json', '{"version":5}');
  return folder;
}

describe('the folder of a run', () => {
  it('has a format version', () => {
    const folder = RunFolder.create(plan, folderOfTest());
    expect(JSON.parse(readFileSync(join(folder.path, 'plan.json'), 'utf8'))).toMatchObject({ version: 4 });
    expect(folder.plan()).toEqual(plan);
  });

  it('is refused if it is newer, and does not hide other runs', () => {
    const root = folderOfTest();
    createNewerRun(root);
    const known = RunFolder.create({ ...plan, run: '2019-01-01-000000-known' }, root);
    expect(() => findRun('later', root).read()).toThrow('has format version 5');
    expect(() => findRun('later', root).openEvents()).toThrow('has format version 5');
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

  it.each([
    ['# A\nthink: 3\nwork-per-seat: 0, 50\nsettle: 9s\n', '# A\nthink: 3ms\nwork-per-seat: 0ms, 50ms\nsettle: 9s\n'],
    ['stages: 3:40, 8s:2, 1m:2, 2s:5-9\n', 'stages: 3s:40, 8s:40-2, 1m:2, 2s:5-9\n'],
    ['pace: 80,120\nthreshold:\n  - failedShare<1\n', 'pace: 80, 120\nthreshold:\n  - failedShare<100%\n'],
    [
      'rate: 5\nquestions:\n  a:\n    patience: 3\n    mode: sync,async\n',
      'rate: 5\nquestions:\n  a:\n    patience: 3s\n    mode: sync,async\n    seconds: 12\n    fault: stall-postgres\n    threshold: p99Ms<1s, confirmP99Ms<15s\n',
    ],
  ])('gives the study %j of version 3 the form that repeats it', (file, expected) => {
    const folder = RunFolder.create(plan, folderOfTest());
    const fileOf = (version: number) => {
      folder.write('plan.json', JSON.stringify({ ...plan, version, load: { file } }));
      return folder.plan().load?.file;
    };
    expect([3, 4].map(fileOf)).toEqual([expected, file]);
  });

  it('has the figures that version 2 derived', () => {
    const folder = RunFolder.create(plan, folderOfTest());
    const attempt = {
      counts: { offered: 200 },
      figures: { noResponseBuyers: 1 },
      latencyMs: { toRow: { count: 9, p50: 7 } },
    };
    folder.write('plan.json', JSON.stringify({ ...plan, version: 2 }));
    folder.write('attempts.jsonl', `${JSON.stringify(attempt)}\n`);
    expect(folder.read().attempts[0]?.figures).toEqual({ noResponseBuyers: 1, noResponseShare: 0.005, toRowP50Ms: 7 });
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
