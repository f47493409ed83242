import { expect, it } from 'vitest';
import type { Entry } from './load-options.ts';
import { planStudy } from './plan-study.ts';
import { listStudies, parseStudy } from './study-file.ts';

const plan = (text: string, ...overrides: Entry[]) =>
  planStudy(
    { ...parseStudy(text, 's.yaml'), folder: '/studies' },
    { overrides, command: '', readArrivals: () => [[5, 9, 9]] },
  );

const STUDY = `stages: [2s:0-20, 8s:20]
workers: 3
threshold: [p99Ms<1s, confirmP99Ms<2s]
questions:
  size:
    workers: [1, 2]
  failover:
    rate: 5
    brokers: 3
    fault: [hold-followers@2s, kill-leader]
    threshold: confirmP99Ms<9s
`;

const essence = ({ questions }: ReturnType<typeof plan>) =>
  questions.map(({ name, cells, load, seed, order }) => ({ name, cells, load, seed, order }));

it('a question overrides the shared options, and the command line overrides both', () => {
  const [size, failover] = plan(STUDY).questions;
  expect(size?.cells.map(({ settings }) => [settings.workers, settings.seconds])).toEqual([
    [1, 10],
    [2, 10],
  ]);
  expect(failover?.cells).toMatchObject([
    { settings: { workers: 3, rate: 5, fault: 'hold-followers@2s+kill-leader' } },
  ]);
  expect(failover?.load?.curve).toBeUndefined();
  expect(failover?.load?.thresholds).toMatchObject([
    { name: 'p99Ms', limit: 1000 },
    { name: 'confirmP99Ms', limit: 9000 },
  ]);

  const { questions } = plan(STUDY, { name: 'workers', value: '4' }, { name: 'stages', value: '7s:7' });
  expect(questions.flatMap(({ cells }) => cells)).toMatchObject(
    [1, 2].map(() => ({ settings: { workers: 4, seconds: 7 } })),
  );
});

it('--only runs the questions that it names, and so does the file of that run', () => {
  const only = (value: string, text = STUDY) => plan(text, { name: 'only', value }, { name: 'seed', value: '1' });
  const alone = only('failover');
  expect(essence(alone)).toEqual(essence(only('size,failover')).slice(1));
  expect(essence(plan(alone.plan.load?.file ?? ''))).toEqual(essence(alone));
  expect(only('Failover, size,').plan.questions).toEqual(['size', 'failover']);
  expect(() => only('failovr')).toThrow('Unknown question failovr. Did you mean failover?');
  expect(() => only(' ')).toThrow('--only is empty');
  expect(() => only('size', 'rate: 5')).toThrow('--only needs a study with questions');
});

it('the file of a run repeats its plan, with the overrides and the seed', () => {
  const first = plan(STUDY, { name: 'threshold', value: 'confirmP99Ms<3s' }, { name: 'junit', value: 'a.xml' });
  expect(first.plan.load?.file).not.toContain('junit');
  expect(essence(plan(first.plan.load!.file!))).toEqual(essence(first));
});

it('the paths of a file are relative to it, and the event of a target is no path', () => {
  expect(plan('arrivals: a.csv\nresults: ../runs').options).toMatchObject({
    arrivals: '/studies/a.csv',
    results: '/runs',
  });
  expect(plan('rate: 5\nevent: gala', { name: 'target', value: 'http://127.0.0.1:1' }).plan.load?.event).toBe('gala');
});

it.each([
  ['workers: 3', 'workers: many', 'line 2: --workers must be an integer'],
  ['8s:20', '8s', 'line 1: --stages: '],
  ['8s:20', '8h:20', 'line 1: The audit supports at most'],
  ['<9s', '<soon', 'line 11: --threshold: '],
  ['threshold: confirmP99Ms<9s', 'threshold:\n      - p99<1s\n      - p50Ms<1s', 'line 12: Unknown threshold p99.'],
  ['kill-leader', 'kill:nobody', 'line 10: '],
  ['hold-followers@2s', 'none', 'line 10: all faults of --fault occur in one test'],
  ['@2s', '@20s', 'line 10: The fault hold-followers would start after'],
  ['brokers: 3', 'patience: 5s', 'line 9: --patience needs --crowd'],
  ['workers: 3', 'event: missing.yaml', 'line 2: '],
  ['workers: 3', 'name: a b', 'line 2: "a b" cannot be the name'],
  ['stages: [2s:0-20, 8s:20]', 'seats: 900', 'line 5: no option says when the buyers arrive'],
  ['workers: [1, 2]', 'workers: [1, 2]\n    repeats: 101', 'line 7: a study has at most 200 tests. This makes 202'],
  ['rate: 5', 'rate: 1\n    seconds: 20h\n    repeats: 2', 'line 10: a study lasts at most 25 hours'],
])('names the line if %j becomes %j', (right, wrong, message) => {
  expect(() => plan(STUDY.replace(right, wrong))).toThrow(`s.yaml, ${message}`);
});

it('names no line for a mistake on the command line', () => {
  expect(() => plan(STUDY, { name: 'partitions', value: 'x' })).toThrow(/^--partitions must be/);
});

it.each(listStudies())(
  'the study $name has a question and a lesson, and takes less than ten minutes',
  { tags: 'long' },
  (study) => {
    const { question, estimatedSeconds, load } = planStudy(study, { overrides: [], command: '' }).plan;
    expect([question, load?.file]).toEqual([expect.stringMatching(/\?$/), expect.stringMatching(/^# /)]);
    expect(estimatedSeconds).toBeLessThan(600);
  },
);

it('compares session timeouts with three brokers, because a single one has no failover', () => {
  const [question] = plan('rate: 5\nquestions:\n  failover:\n    session-timeout: [3s, 9s]').questions;
  expect(question?.cells.map(({ settings }) => [settings['session-timeout'], settings.brokers])).toEqual([
    [3000, 3],
    [9000, 3],
  ]);
});
