/** The result of a load test for other programs: JSON, CSV, and the XML that CI servers read. */
import { terminalText } from '@seatlog/runtime';
import { csvText } from '../data-reports.ts';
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

/** One row for each test. */
export function resultCsv(result: LoadResult): string {
  const tests = testsOf(result);
  const names = [...new Set(tests.flatMap(({ figures }) => Object.keys(figures)))];
  const rows = tests.map(({ value, repeat, outcome, orders, keptUp, figures, disturbances }) => [
    ...[value?.replaceAll('--', ''), repeat, outcome, orders.accepted, orders.confirmed, orders.lost, orders.soldTwice],
    keptUp === null ? null : String(keptUp),
    ...names.map((name) => (name in figures ? rounded(figures[name] ?? 0) : null)),
    disturbances.join(' '),
  ]);
  const header = ['value', 'repeat', 'outcome', 'accepted', 'confirmed', 'lost', 'soldTwice', 'keptUp'];
  return csvText([[...header, ...names, 'disturbances'], ...rows]);
}

type Case = readonly [name: string, failure: string | null];

const escaped = (text: string): string =>
  terminalText(text).replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

export function junitReport(result: LoadResult): string {
  const tests = testsOf(result);
  const cases = tests.flatMap((test) => {
    const which = [test.value, tests.some(({ repeat }) => repeat > 1) && `test ${test.repeat}`]
      .filter(Boolean)
      .join(', ');
    return casesOf(test).map(([name, failure]): Case => [which ? `${which}: ${name}` : name, failure]);
  });
  if (!result.ok && cases.every(([, failure]) => failure === null))
    cases.push(['the load test runs', result.verdict.join(' ')]);
  const failures = cases.filter(([, failure]) => failure !== null).length;
  const seconds = tests.reduce((total, { figures }) => total + (figures['sellingMs'] ?? 0) / 1000, 0);
  const counts = `tests="${cases.length}" failures="${failures}" errors="0" time="${rounded(seconds)}"`;
  const lines = cases.map(([name, failure]) => {
    const start = `    <testcase classname="seatlog.load" name="${escaped(name)}"`;
    return failure === null ? `${start}/>` : `${start}><failure message="${escaped(failure)}"/></testcase>`;
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="seatlog load" ${counts}>`,
    ...lines,
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

function casesOf({ outcome, verdict, problems, thresholds, steps }: TestResult): Case[] {
  if (['no-result', 'inconclusive', 'interrupted'].includes(outcome))
    return [['the load test runs', verdict.join(' ')]];
  const checks: Case = ['the sale is correct', problems.join(' ') || null];
  if (steps.length > 0)
    return [checks, ['a rate meets the thresholds', steps.some(({ held }) => held) ? null : verdict.join(' ')]];
  return [
    checks,
    ...thresholds.map((one): Case => [`${one.name}${one.operator}${one.limit}`, one.held ? null : thresholdText(one)]),
  ];
}
