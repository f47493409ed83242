/** The result of a load test for other programs: JSON, CSV, and the XML that CI servers read. */
import { terminalText } from '@seatlog/runtime';
import { sum } from '../../run/statistics/sum.ts';
import type { LoadResult } from './result.ts';
import type { TestResult } from './test-result.ts';
import { thresholdText } from './verdict.ts';

/** More than any other format prints, so that they round to the same text. */
const DIGITS = 6;

const rounded = (value: number): number => (Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS)));
const testsOf = (result: LoadResult): readonly TestResult[] => (result.tests.length > 0 ? result.tests : [result]);

/** One line. The seconds are left out, because they grow with the length of a test. */
export function resultJson(result: object): string {
  return JSON.stringify(result, (key, value: unknown) => {
    if (key === 'seconds' && Array.isArray(value)) return undefined;
    return typeof value === 'number' ? rounded(value) : value;
  });
}

/** One row for each test, by the names of the columns. */
export function resultRows(result: LoadResult): Record<string, unknown>[] {
  return testsOf(result).map(({ value, repeat, outcome, buyers, orders, figures, disturbances }) => ({
    ...{ value: value?.replaceAll('--', ''), repeat, outcome, ...orders },
    ...Object.fromEntries(Object.entries(buyers ?? {}).map(([name, count]) => [`${name}Buyers`, count])),
    ...Object.fromEntries(Object.entries(figures).map(([name, figure]) => [name, rounded(figure)])),
    disturbances: disturbances.join(' '),
  }));
}

type Case = readonly [name: string, failure: string | null];

/** XML cannot contain lone surrogates, U+FFFE or U+FFFF, not even as references. */
const escaped = (text: string): string =>
  terminalText(text)
    .toWellFormed()
    .replaceAll(/[\uFFFE\uFFFF]/g, '\uFFFD')
    .replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

export const junitReport = (result: LoadResult): string => junitSuites([{ name: 'seatlog load', result }]);

/** `title` names all suites together. */
export function junitSuites(
  suites: readonly { readonly name: string; readonly result: LoadResult }[],
  title?: string,
): string {
  const countsOf = (results: readonly LoadResult[]): string => {
    const cases = results.flatMap(casesOfRun);
    const failures = cases.filter(([, failure]) => failure !== null).length;
    const seconds = sum(results.flatMap(testsOf).map(({ figures }) => (figures['sellingMs'] ?? 0) / 1000));
    return `tests="${cases.length}" failures="${failures}" errors="0" time="${rounded(seconds)}"`;
  };
  const lines = suites.flatMap(({ name: suite, result }) => [
    `  <testsuite name="${escaped(suite)}" ${countsOf([result])}>`,
    ...casesOfRun(result).map(([name, failure]) => {
      const start = `    <testcase classname="seatlog.load" name="${escaped(name)}"`;
      return failure === null ? `${start}/>` : `${start}><failure message="${escaped(failure)}"/></testcase>`;
    }),
    `    <system-out>${escaped(result.verdict.join(' '))}</system-out>`,
    '  </testsuite>',
  ]);
  const counts = `${countsOf(suites.map(({ result }) => result))}${title ? ` name="${escaped(title)}"` : ''}`;
  return ['<?xml version="1.0" encoding="UTF-8"?>', `<testsuites ${counts}>`, ...lines, '</testsuites>\n'].join('\n');
}

/** A list is one case, because its values are expected to differ. */
function casesOfRun(result: LoadResult): Case[] {
  const failure = result.ok ? null : result.verdict.join(' ');
  if (result.comparison) return [['a value meets all limits', failure]];
  const tests = testsOf(result);
  const cases = tests.flatMap((test) =>
    casesOf(test).map(([name, own]): Case => [tests.length > 1 ? `test ${test.repeat}: ${name}` : name, own]),
  );
  return failure !== null && cases.every(([, own]) => own === null)
    ? [...cases, ['the load test runs', failure]]
    : cases;
}

function casesOf({ outcome, verdict, problems, thresholds, steps }: TestResult): Case[] {
  if (['no-result', 'inconclusive', 'interrupted'].includes(outcome))
    return [['the load test runs', verdict.join(' ')]];
  const checks: Case = ['the sale is correct', outcome === 'failed-check' ? problems.join(' ') : null];
  if (steps.length > 0)
    return [checks, ['a rate meets all limits', steps.some(({ held }) => held) ? null : verdict.join(' ')]];
  return [
    checks,
    ...thresholds.map((one): Case => [`${one.name}${one.operator}${one.limit}`, one.held ? null : thresholdText(one)]),
  ];
}
