import { expect, it } from 'vitest';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import type { StoredRun } from '../../run/run-folder/run-folder.ts';
import { disturbed, syntheticList } from '../../run/testing/synthetic-run.ts';
import { renderReport, terminalReport } from '../render-report.ts';
import { studyJunit } from './study-formats.ts';
import { studyResultOf } from './study-result.ts';

/** A question that lists the values of one setting, of which those in `slow` miss the limit. */
function question(name: string, values: (string | number)[], slow: unknown[] = [], more: Partial<Attempt> = {}): Run {
  const run = syntheticList({ [name]: values }, (settings) => ({
    figures: { confirmP99Ms: slow.includes(Reflect.get(settings, name)) ? 7000 : 300 },
    ...more,
  }));
  const thresholds = [{ name: 'confirmP99Ms', operator: '<', limit: 2000 } as const];
  return { ...run, plan: { ...run.plan, name, question: `Which ${name}?`, load: { thresholds, settleMs: 0 } } };
}

const studyOf = (...questions: Run[]): StoredRun => ({
  plan: { ...questions[0]!.plan, question: 'Will it hold?' },
  attempts: [],
  capacities: [],
  questions,
});

const size = question('workers', [2, 3, 4], [2]);
const key = question('key', ['seat', 'event'], ['event']);
const single = question('partitions', [6]);

it.each<[Run[], string]>([
  [[single, question('acks', ['1', 'all'])], '✓ The limits of every question were met.'],
  [[size, key, single], '→ The limits were met with 3 workers, and with the key "seat". Some other values did not'],
  [
    [question('acks', ['all', '1', '0'], ['all']), question('acks', ['all', '1'], ['1'])],
    '→ The limits were met with acks=1 or acks=0 in question 1, and with acks=all in question 2.',
  ],
  [
    [size, question('partitions', [6], [6]), single],
    '✗ The limits were missed in question 2. The limits were met in questions 1 and 3, but not with every value.',
  ],
  [[single, { ...key, attempts: [] }], '! The study has not finished question 2. The limits were met in question 1.'],
])('L22 a study answers its own question with what its questions have found: %#', async (questions, answer) => {
  const study = studyOf(...questions);
  expect(terminalReport(study)).toContain(`Will it hold?\n${answer}`);
  expect((await renderReport(study, 'md'))['report.md']).toContain(`# Will it hold?\n\n**${answer}`);
  expect(studyResultOf(study).verdict).toEqual([expect.stringContaining(answer.slice(2))]);
  expect(studyJunit(study).split('\n')[1]?.replaceAll('&#34;', '"')).toContain(answer.slice(2));
});

it('gives no green badge to a question that some values have failed', async () => {
  const page = (await renderReport(studyOf(key), 'html'))['report.html'];
  expect(page).toContain('<h1>The limits were met with the key &#34;seat&#34;.</h1>');
  expect(page).not.toContain('Passed');
});

it('says before its first chart that the machine was disturbed', async () => {
  const study = studyOf(single, question('acks', ['1', 'all'], [], disturbed));
  const warning = /2 of 3 tests were disturbed, .*Other programs used 45\s% of the machine/;
  expect((await renderReport(study, 'html'))['report.html']?.split('<figure')[0]).toMatch(warning);
  expect(terminalReport(study).split('\n\n')[0]).toMatch(warning);
});

it('says once for the study, and once for each question, what could not be checked', async () => {
  const unchecked = ['Not checked: the log.'];
  const study = studyOf(
    question('partitions', [6], [], { unchecked }),
    question('acks', ['1', 'all'], [], { unchecked }),
  );
  const { verdict, questions } = studyResultOf(study);
  for (const sentences of [verdict, ...questions.map(({ result }) => result?.verdict)])
    expect(sentences?.slice(1)).toEqual(unchecked);
  expect((await renderReport(study, 'html'))['report.html']?.split('<figure')[0]).toContain(unchecked[0]);
});
