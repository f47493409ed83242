/** A report as a page. Its first screen has the verdict and the main chart. */
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { intervalChart, labCharts } from './lab/charts.ts';
import { type Comparison, comparisonReport } from './lab/compare-runs.ts';
import { labReport } from './lab/sections.ts';
import { chartsOfTest, type Scope, stageCharts, ticketChart } from './load/charts.ts';
import { type LoadResult, markOf } from './load/result.ts';
import { loadReport, testSections } from './load/sections.ts';
import type { QuestionResult, StudyResult } from './load/study-result.ts';
import type { TestResult } from './load/test-result.ts';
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
} from './markup.ts';
import { panels } from './plot.ts';
import type { Report, Section } from './report.ts';

const MAX_ROWS = 120;

const BADGES = {
  '✓': html`<b class="badge good">✓ Passed</b>`,
  '!': html`<b class="badge warn">! Needs attention</b>`,
  '✗': html`<b class="badge damage">✗ Failed</b>`,
};

const prose = (text: string): Content => withCode(unbrokenUnits(text));
const subtitle = (kind: string, createdAt: string): string =>
  `${kind} · ${createdAt.slice(0, 16).replace('T', ' ')} UTC`;

/** Returns the first sentence of the headline, the rest of it, and the remaining verdict. */
function verdictOf({ verdict: [headline = '', ...others] }: Pick<Report, 'verdict'>): Content[] {
  const [first = '', ...rest] = headline.split(/(?<=\.) /);
  return [prose(first), prose(rest.join(' ')), list(others.filter(Boolean).map(unbrokenUnits))];
}

export function htmlLabReport(summary: RunSummary): Markup {
  const { name, createdAt } = summary.plan;
  const report = labReport(summary);
  const [first, ...others] = labCharts(summary);
  return page(report.question ?? name, subtitle(name, createdAt), answerOf(report, first), [
    tablesOf(report.sections, others.length > 0 && section('Further charts', '', panels(others))),
    conditionsOf(report),
    repetition(report),
  ]);
}

export function htmlComparison(comparison: Comparison): Markup {
  const { before, after, earlierCells } = comparison;
  const title = `${before.plan.run} → ${after.plan.run}`;
  const report = comparisonReport(comparison);
  const [first, rest, notes] = verdictOf(report);
  const charts = after.mainFigures.map((name) => intervalChart(after, name, earlierCells));
  return page(title, title, html`<h1>${first}</h1><p class="lead">${rest}</p><div class="quiet">${notes}</div>`, [
    charts.length > 0 && section('Charts', '', panels(charts)),
    tablesOf(report.sections),
  ]);
}

export function htmlLoadReport(result: LoadResult): Markup {
  const { name, question, createdAt } = result;
  const report = loadReport(result, MAX_ROWS);
  return page(question ?? name, subtitle('Load test', createdAt), answerOf(report, ticketChart(result, [])), [
    detailsOf(result, report, []),
    repetition(report),
  ]);
}

export function htmlStudyReport(study: StudyResult): Markup {
  const { question, questions, createdAt } = study;
  const marks = questions.map(({ result }) => (result ? markOf(result) : '!'));
  const mark = marks.includes('✗') ? '✗' : marks.includes('!') || !study.ok ? '!' : '✓';
  const overview = html`<p class="badges">${BADGES[mark]}</p><h1>${question}</h1><div class="answers">${questions.map(summaryOf)}</div>`;
  const chapters = questions.map(({ name, question: asked, result }) => {
    if (result === null) return null;
    const report = loadReport(result, MAX_ROWS);
    return html`<article id="${name}">${answerOf(report, ticketChart(result, [name]), asked)}
      <div class="sections">${detailsOf(result, report, [name])}</div></article>`;
  });
  return page(question, subtitle('Study', createdAt), overview, [chapters, repetition(study)]);
}

function summaryOf({ name, question, result }: QuestionResult): Markup {
  if (result === null) return html`<div><h2>${question}</h2><p>The study has not reached this question.</p></div>`;
  const [first, rest] = verdictOf(result);
  return html`<div><h2><a href="#${name}">${question}</a></h2><p>${BADGES[markOf(result)]} <b>${first}</b> ${rest}</p>${ticketChart(result, [name])}</div>`;
}

/** `chapter` is the heading of a question in a study. */
function answerOf(report: Report, chart: Content, chapter?: string): Markup {
  const [first, rest, others] = verdictOf(report);
  const heading =
    chapter === undefined
      ? html`${report.question !== null && html`<p class="question">${report.question}</p>`}<h1>${first}</h1>`
      : html`<h2>${chapter}</h2><p class="lead"><b>${first}</b></p>`;
  return html`<div class="answer"><div><p class="badges">${BADGES[report.mark]}</p>${heading}<p class="lead">${rest}</p></div>
    ${chart}<div class="quiet">${others}</div></div>`;
}

function detailsOf(result: LoadResult, report: Report, scope: Scope): Content {
  const { comparison, tests } = result;
  if (comparison === null)
    return [tablesOf(report.sections, chartsOfTest(result, scope), stageCharts(result, scope)), conditionsOf(report)];
  const ordered = comparison.values.flatMap(({ value }) => tests.filter((test) => test.value === value));
  return [
    tablesOf(report.sections),
    html`<div>${ordered.map((test) => foldedTest(test, scope))}</div>`,
    conditionsOf(report),
  ];
}

function foldedTest(test: TestResult, outer: Scope): Markup {
  const { value, repeat, verdict } = test;
  const name = `${value}${repeat > 1 ? `, test ${repeat}` : ''}`;
  const scope = [...outer, name.replaceAll('--', '')];
  return html`<details><summary>The test with ${name}</summary><p class="lead">${prose(verdict.join(' '))}</p>
    <div class="sections">${tablesOf(testSections(test, MAX_ROWS), chartsOfTest(test, scope), stageCharts(test, scope))}</div></details>`;
}

/** The folded tables come last. `stages` is drawn instead of the table with that style. */
function tablesOf(sections: readonly Section[], charts?: Content, stages?: Content): Content {
  const draw = (one: Section): Content => sectionOf(one, stages);
  const folded = sections.filter(({ isFolded }) => isFolded);
  const titles = folded.map(({ title }) => title).join(' · ');
  return [
    sections.filter(({ isFolded }) => !isFolded).map(draw),
    charts,
    folded.length > 0 &&
      html`<details><summary>${titles}</summary><div class="sections">${folded.map(draw)}</div></details>`,
  ];
}

function sectionOf({ title, guide, table, keys = 1, notes = [], style }: Section, stages: Content): Content {
  if (style === 'figures') {
    const facts = table
      .slice(1)
      .map(
        ([label, value, remark = '']) =>
          html`<p><span>${label}</span><b>${value}</b><span>${unbrokenUnits(remark)}</span></p>`,
      );
    return html`<div class="facts">${facts}</div>`;
  }
  const nameOf = (row: readonly string[]): string =>
    row === table[0]
      ? 'settings'
      : row
          .slice(0, keys)
          .map((value, column) => `${table[0]?.[column]}=${value}`)
          .join(' ');
  const rows = keys > 1 ? table.map((row) => [nameOf(row), ...row.slice(keys)]) : table;
  const content =
    style === 'stages'
      ? stages
      : html`<div class="${style === 'text' ? 'reasons' : 'numbers'}">${htmlTable(title, rows)}</div>`;
  return section(
    title,
    guide,
    content,
    notes.length > 0 && html`<p class="notes">${unbrokenUnits(notes.join(' '))}</p>`,
  );
}

const conditionsOf = ({ conditions }: Report): Content =>
  conditions.length > 0 && section('Conditions', '', list(conditions));

function repetition({ command, file }: Pick<Report, 'command' | 'file'>): Markup {
  return section(
    'Repeat it',
    file === null ? '' : 'Run this command, or save the file and give it to `seatlog load`.',
    html`<pre>${unbrokenFlags(command)}</pre>`,
    file !== null && html`<details><summary>The file that repeats it</summary><pre>${file}</pre></details>`,
  );
}
