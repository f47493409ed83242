/** The result of a load test as a page. */
import { formatValue } from '../labels.ts';
import {
  type Content,
  html,
  htmlTable,
  list,
  type Markup,
  page,
  section,
  unbrokenFlags,
  unbrokenUnits,
  withCode,
} from '../markup.ts';
import { stageBars } from '../stage-charts.ts';
import { chartsOfTest, chartsOfValues, stageFile } from './charts.ts';
import { type LoadResult, markOf } from './result.ts';
import { type Section, sectionsOf, testSections } from './sections.ts';
import type { TestResult } from './test-result.ts';

const MAX_ROWS = 120;

const BADGES = {
  '✓': html`<b class="badge good">✓ Passed</b>`,
  '!': html`<b class="badge warn">! Needs attention</b>`,
  '✗': html`<b class="badge damage">✗ Failed</b>`,
};

export function htmlLoadReport(result: LoadResult): Markup {
  const { name, createdAt, command, comparison, conditions } = result;
  const [first = '', ...others] = result.verdict;
  const introduction = html`<p class="badges">${BADGES[markOf(result)]}</p><h1>${unbrokenFlags(unbrokenUnits(first))}</h1>
    <p class="lead">${withCode(others.join(' '))}</p>
    <pre>${unbrokenFlags(command)}</pre>`;
  return page(name, `Load test · ${createdAt.slice(0, 16).replace('T', ' ')} UTC`, introduction, [
    sectionsOf(result, MAX_ROWS).map((one) => sectionOf(one, result)),
    comparison ? [chartsOfValues(comparison.values), result.tests.map(foldedTest)] : chartsOfTest(result),
    conditions.length > 0 && section({ title: 'Conditions', guide: '', isWide: true }, list(conditions)),
  ]);
}

function foldedTest(test: TestResult): Markup {
  const { value, repeat, verdict, figures } = test;
  const rate =
    'ratePerSecond' in figures && `: accepted ${formatValue('ratePerSecond', figures['ratePerSecond'] ?? 0)}`;
  return html`<details class="wide"><summary>${value}, test ${repeat}${rate}</summary><p class="lead">${withCode(verdict.join(' '))}</p>
    <div class="sections">${testSections(test, MAX_ROWS).map((one) => sectionOf(one, test))}${chartsOfTest(test)}</div></details>`;
}

function sectionOf({ title, guide, table, notes = [], style }: Section, test: TestResult): Content {
  if (style === 'figures') {
    const facts = table
      .slice(1)
      .map(
        ([label, value, remark = '']) =>
          html`<p><span>${label}</span><b>${value}</b><span>${unbrokenUnits(remark)}</span></p>`,
      );
    return html`<div class="wide facts">${facts}</div>`;
  }
  const rows = table.map((row) => row.map(unbrokenUnits));
  const content =
    style === 'stages'
      ? [stageBars(test.stages), stageFile(test)]
      : html`<div class="${style === 'text' ? 'reasons' : 'numbers'}">${htmlTable(title, rows)}</div>`;
  const isWide = style !== undefined || (table[0]?.length ?? 0) > 5;
  return section(
    { title, guide, isWide },
    content,
    notes.length > 0 && html`<p class="notes">${unbrokenUnits(notes.join(' '))}</p>`,
  );
}
