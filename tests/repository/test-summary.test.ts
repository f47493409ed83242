// The ids in this file belong to no real rule, because a title with a real one would count as its test.
import { expect, it } from 'vitest';
import {
  describeSlowest,
  joinResults,
  summarize,
  summarizeQuickRun,
  type TestResult,
} from '../../scripts/test-summary.ts';

const result = (name: string, state: TestResult['state'], more = {}): TestResult => ({
  id: name,
  file: 'a.test.ts',
  name,
  state,
  ...more,
});
const rules = { ids: ['A1'], excusesMachine: false };
const withoutKcat = result('A1: reads', 'skipped', { remedy: 'Install kcat.' });

it('passes if a test of each rule has passed, and ends with the counts', () => {
  const results = [result('a suite > A2, A1: works', 'passed'), result('slow', 'passed', { isLong: true })];
  expect(summarize(results, rules)).toEqual({ text: '2 passed, 0 failed, 0 skipped', hasPassed: true });
});

it.for([
  ['is skipped', result('A1: works', 'skipped')],
  ['is left to a later run', result('A1: works', 'skipped', { isLong: true })],
  ['has failed', result('A1: works', 'failed')],
  ['lacks a program', withoutKcat],
  ['belongs to a rule with a longer id', result('A12: works', 'passed')],
] as const)('fails if the only test of a rule %s', ([, only]) => {
  expect(summarize([only], rules)).toEqual({ text: expect.stringContaining('rule A1 has no test'), hasPassed: false });
});

it('names a test that lacks a program, with what to install', () => {
  expect(summarize([withoutKcat], { ...rules, excusesMachine: true })).toEqual({
    text: 'SKIPPED 1 test. Install kcat.\n  a.test.ts A1: reads\n0 passed, 0 failed, 1 skipped',
    hasPassed: true,
  });
});

it('names a test that is switched off, unless the run is a selection', () => {
  const results = [result('A1: works', 'passed'), result('forgotten', 'skipped', { isLong: true })];
  expect(summarize(results, rules).text).toContain('a.test.ts forgotten');
  expect(summarize(results).text).toBe('1 passed, 0 failed, 1 skipped');
});

it('tells the tests that a quick run leaves out from those that lack a program', () => {
  const results = [result('quick', 'passed'), result('slow', 'skipped', { isLong: true }), withoutKcat];
  const { text, hasPassed } = summarizeQuickRun(results);
  expect(text).toMatch(
    /^SKIPPED 1 test\. Install kcat.*\nLEFT OUT.*npm run test:all.*\n1 passed, 0 failed, 1 skipped$/s,
  );
  expect(hasPassed).toBe(true);
  expect(summarizeQuickRun([...results, result('broken', 'failed')]).hasPassed).toBe(false);
});

it('counts each test of two runs once, and keeps the failures of the first', () => {
  const first = [result('quick', 'passed'), result('broken', 'failed', { error: 'why' }), result('slow', 'skipped')];
  const rest = [result('quick', 'skipped'), result('broken', 'skipped'), result('slow', 'passed')];
  expect(summarize(joinResults(first, rest))).toEqual({
    text: 'FAILED: a.test.ts broken\n  why\n2 passed, 1 failed, 0 skipped',
    hasPassed: false,
  });
});

it('lists the twenty slowest files, and the slowest first', () => {
  const files = Array.from({ length: 25 }, (_, index) => ({ file: `${index}.test.ts`, ms: index * 1500 }));
  const lines = describeSlowest(files).split('\n');
  expect(lines.slice(0, 3)).toEqual(['The 20 slowest files:', '    36.0 s  24.test.ts', '    34.5 s  23.test.ts']);
  expect(lines.slice(20)).toEqual(['     7.5 s  5.test.ts']);
});
