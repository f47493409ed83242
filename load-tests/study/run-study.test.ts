import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { afterEach, expect, it, vi } from 'vitest';
import type { Settings } from '../run/plan/settings.ts';
import { emptyMeasurement, type Measurement } from '../run/run-folder/attempt.ts';
import type { LabEvent } from '../run/run-folder/events.ts';
import { findRun, RunFolder } from '../run/run-folder/run-folder.ts';
import { activeRun } from '../run/runner/machine-lock.ts';
import type { Trial } from '../run/runner/subject.ts';
import { outcome, withLatency } from '../run/testing/synthetic-run.ts';
import { runLab } from '../lab.ts';
import { ticketingLevel } from '../sale/ticketing-level.ts';
import { studyJunit, terminalStudyReport } from '../report/load/study-formats.ts';
import { compareStudies } from '../report/load/study-gate.ts';
import { studyResultOf } from '../report/load/study-result.ts';
import { renderReport, reportFormats, terminalReport } from '../report/render-report.ts';
import { describeRun } from '../server/describe-run.ts';
import { planStudy } from './plan-study.ts';
import { parseStudy } from './study-file.ts';

afterEach(() => vi.unstubAllEnvs());

/** With simulated work, a test does not wait for a quiet machine. */
const STUDY = `rate: 5
work-per-seat: 5ms
threshold: p99Ms<100
questions:
  size: { question: How many workers?, workers: [1, 2] }
  single: { workers: 2 }
`;

/** Runs a study in which a response takes `msOf` its settings. */
async function run(text: string, msOf: (settings: Settings) => number, signal = new AbortController().signal) {
  const root = folderOfTest();
  vi.stubEnv('TMPDIR', root);
  const { plan, questions } = planStudy(parseStudy(text, 'sale.yaml'), { overrides: [], command: 'seatlog load' });
  const folder = RunFolder.create(plan, root, questions);
  const measurementOf = (settings: Settings): Measurement => ({
    ...emptyMeasurement,
    ...withLatency(msOf(settings)),
    seconds: 10,
    counts: { ...emptyMeasurement.counts, offered: 50, acked: 50 },
    verdict: { lost: outcome(0), oversold: outcome(0) },
  });
  const prepare = (settings: Settings): Trial => ({
    measure: async () => expect(activeRun()?.run).toBe(folder.id),
    evaluate: async () => measurementOf(settings),
    [Symbol.asyncDispose]: async () => undefined,
  });
  const level = { ...ticketingLevel(), createSubject: () => ({ prepare }) };
  const holders: (string | undefined)[] = [];
  const onEvent = ({ type }: LabEvent) => type === 'progress' && holders.push(activeRun()?.run);
  const write = vi.spyOn(folder, 'write');
  const code = await runLab(folder, { signal, onEvent, level });
  const reports = write.mock.calls.filter(([file]) => file === 'report.html').length;
  return { code, folder: findRun('sale', root), holders, reports };
}

it('a study has one folder and one report, which includes the file that repeats it', async () => {
  const { code, folder } = await run(STUDY, ({ workers }) => (workers === 1 ? 500 : 5));
  const read = (file: string): string => readFileSync(join(folder.path, file), 'utf8');
  expect([code, folder.state()]).toEqual([0, 'finished']);
  expect(readdirSync(join(folder.path, 'questions', 'size'))).not.toContain('report.html');
  expect(terminalStudyReport(studyResultOf(folder.read()))).toMatch(
    /^sale\n[→!] The limits were met with 2 workers\..*\n1\. How many workers\?\n[→!] Only 2 workers met/s,
  );
  expect(read('report.md')).toContain(read('study.yaml'));
  expect(read('result.csv').match(/^\w+/gm)).toEqual(['question', 'size', 'size', 'single']);
  expect(JSON.parse(read('result.json'))).toMatchObject({ ok: true, file: expect.stringContaining('seed: ') });
  expect(studyJunit(folder.read())).toMatch(/<testsuites tests="\d+" failures="0"/);
});

it.each([STUDY, STUDY.replace(/questions:.*/s, 'repeats: 3')])('a run draws its report once: %#', async (text) => {
  expect(await run(text, () => 5)).toMatchObject({ code: 0, reports: 1 });
});

it('the progress of a study counts the attempts and the time of all its questions', async () => {
  const { folder } = await run(STUDY, () => 5);
  const began = folder.events().filter((event) => event.type === 'attempt-began');
  expect(began.map(({ number, attempts }) => `${number} of ${attempts}`)).toEqual(['1 of 3', '2 of 3', '3 of 3']);
  expect(folder.events().flatMap((event) => (event.type === 'attempt-ended' ? event.number : []))).toEqual([1, 2, 3]);
  expect(began[1]?.etaSeconds).toBeGreaterThan(folder.questions()[1]!.plan().estimatedSeconds);
  expect(describeRun(folder, 'running')).toMatchObject({ finishedAttempts: 3, attempt: { number: 3, of: 3 } });
});

it('a study keeps the machine between its questions, and releases it at its end', async () => {
  const { folder, holders } = await run(STUDY, () => 5);
  expect([holders, activeRun()]).toEqual([[folder.id, folder.id], null]);
});

it('a question that misses a limit fails the study, and the next one is still answered', async () => {
  const { code, folder } = await run(STUDY.replace('[1, 2]', '[1, 3]'), ({ workers }) => (workers === 2 ? 5 : 500));
  const { exitCode, questions } = studyResultOf(folder.read());
  expect([code, exitCode, ...questions.map(({ result }) => result?.exitCode)]).toEqual([99, 99, 99, 0]);
});

it('an interrupted study does not pass, also not as JUnit', async () => {
  const stop = new AbortController();
  let tests = 0;
  const { code, folder, reports } = await run(STUDY, () => (++tests === 2 && stop.abort(), 5), stop.signal);
  expect([code, folder.state(), reports]).toEqual([130, 'interrupted', 1]);
  expect(studyResultOf(folder.read())).toMatchObject({ exitCode: 130, questions: [{}, { result: null }] });
  expect(studyJunit(folder.read())).toMatch(/name="sale: single" tests="1" failures="1"/);
});

it('two runs of a study are compared value by value', { tags: 'long' }, async () => {
  const text = `repeats: 3\n${STUDY}`;
  const before = (await run(text, () => 5)).folder.read();
  const after = (await run(text, ({ workers }) => (workers === 1 ? 20 : 5))).folder.read();
  expect(compareStudies(before, after)).toMatchObject({
    exitCode: 99,
    parts: [
      { name: 'size --workers 1', comparison: { outcome: 'worse' } },
      { name: 'size --workers 2', comparison: { outcome: 'not-worse' } },
      { name: 'single', comparison: { outcome: 'not-worse' } },
    ],
  });
});

const storedSale = () => new RunFolder(join(import.meta.dirname, 'stored-lab-sale')).read();

it.each(reportFormats)('a sale that `lab run` has stored opens as %s', async (format) => {
  const text = Object.values(await renderReport(storedSale(), format)).join();
  expect(text).toContain('none');
  expect(text).not.toMatch(/NaN|undefined/);
});

it('a sale that `lab run` has stored has its own figures and limits', () => {
  const stored = storedSale();
  const reportWith = (thresholds: Record<string, number>) =>
    terminalReport({ ...stored, plan: { ...stored.plan, thresholds } }).replaceAll(/\s+/g, ' ');
  expect(reportWith({})).toContain('! 1 seat was oversold with guards=none');
  expect(reportWith({})).toContain('guards acknowledged refused all 1 59 index 1 59 none 10 50');
  expect(reportWith({ refused: 55 })).toMatch(/✗ .*refused of guards=all is 59, but the threshold is 55/);
});
