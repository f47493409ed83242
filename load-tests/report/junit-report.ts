/** The checks and thresholds of a load test, in the XML that CI servers read. */
import { terminalText } from '@seatlog/runtime';
import { judgeThresholds, limitOf, mainAttempt, outcomeOf, wasInterrupted } from '../engine/statistics/load-figures.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { failedChecks, thresholdText } from './load-headline.ts';
import { headline } from './sentences.ts';

type Case = readonly [name: string, failure: string | null];

const escaped = (text: string): string =>
  terminalText(text).replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

export function junitReport(summary: RunSummary): string {
  const cases = casesOf(summary);
  const failures = cases.filter(([, failure]) => failure !== null).length;
  const counts = `tests="${cases.length}" failures="${failures}" errors="0" time="${summary.attempts[0]?.seconds ?? 0}"`;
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

function casesOf(summary: RunSummary): Case[] {
  const attempt = mainAttempt(summary);
  const { load } = summary.plan;
  const { text, detail } = headline(summary);
  if (attempt === undefined || attempt.status === 'failed' || (load && outcomeOf(load, attempt) === 'inconclusive'))
    return [['the load test runs', `${text} ${detail}`]];
  const checks: Case = wasInterrupted(summary)
    ? ['the load test runs', ['The test was interrupted.', ...failedChecks(attempt)].join(' ')]
    : ['the sale is correct', failedChecks(attempt).join(' ') || null];
  if (load?.findsLimit)
    return [checks, ['a rate meets the thresholds', limitOf(attempt).held ? null : `${text} ${detail}`]];
  const thresholds = judgeThresholds(load?.thresholds ?? [], attempt);
  return [
    checks,
    ...thresholds.map((one): Case => [`${one.name}${one.operator}${one.limit}`, one.held ? null : thresholdText(one)]),
  ];
}
