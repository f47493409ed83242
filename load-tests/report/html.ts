/** A report as a page. Its first screen has the verdict and the main chart. */
import type { RunSummary } from '../run/statistics/summarize-run.ts';
import { intervalChart, labCharts } from './lab/charts.ts';
import { type Comparison, comparisonReport } from './lab/compare-runs.ts';
import { labReport } from './lab/sections.ts';
import { chartsOfTest, mainCharts, type Scope, stageCharts } from './load/charts.ts';
import type { LoadResult } from './load/result.ts';
import { loadReport, testSections } from './load/sections.ts';
import { markOfQuestion, markOfStudy, type QuestionResult, type StudyResult } from './load/study-result.ts';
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
  '→': html`<b class="badge quiet">→ Depends on the value</b>`,
  '!': html`<b class="badge warn">! Needs attention</b>`,
  '✗': html`<b class="badge damage">✗ Failed</b>`,
};

const prose = (text: string): Content => withCode(unbrokenUnits(text));
const subtitle = (kind: string, createdAt: string): string =>
  `${kind} · ${createdAt.slice(0, 16).replace('T', ' ')} UTC`;

type Answer = Pick<Report, 'verdict'> & { readonly disturbances?: readonly string[] };

/** Returns the first sentence of the headline, the rest of it, the remaining verdict, and the disturbances. */
function verdictOf({ verdict: [headline = '', ...others], disturbances = [] }: Answer): Content[] {
  const [first = '', ...rest] = headline.split(/(?<=\.) /);
  const remaining = others.filter((text) => text !== '' && !disturbances.includes(text));
  const warning = disturbances.length > 0 && html`<p class="warn">${prose(disturbances.join(' '))}</p>`;
  return [prose(first), prose(rest.join(' ')), list(remaining.map(unbrokenUnits)), warning];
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
  const [first, ...others] = mainCharts(result, []);
  return page(question ?? name, subtitle('Load test', createdAt), answerOf(report, first), [
    detailsOf(result, report, others, []),
    repetition(report),
  ]);
}

export function htmlStudyReport(study: StudyResult): Markup {
  const { question, questions, createdAt } = study;
  const [first, rest, others, warning] = verdictOf(study);
  const overview = html`<p class="badges">${BADGES[markOfStudy(study)]}</p><p class="question">${question}</p>
    <h1>${first}</h1><p class="lead">${rest}</p>${warning}<div class="quiet">${others}</div><div class="answers">${questions.map(summaryOf)}</div>`;
  const chapters = questions.map(({ name, question: asked, result }) => {
    if (result === null) return null;
    const report = loadReport(result, MAX_ROWS);
    const [chart, ...others] = mainCharts(result, [name]);
    return html`<article id="${name}">${answerOf(report, chart, asked)}
      <div class="sections">${detailsOf(result, report, others, [name])}</div></article>`;
  });
  return page(question, subtitle('Study', createdAt), overview, [chapters, repetition(study)]);
}

function summaryOf(one: QuestionResult, index: number): Markup {
  const { name, result } = one;
  const question = `${index + 1}. ${one.question}`;
  if (result === null) return html`<div><h2>${question}</h2><p>The study has not reached this question.</p></div>`;
  const [first, rest] = verdictOf(result);
  // The study says once that it was disturbed.
  const mark = markOfQuestion({ ...one, result: { ...result, disturbances: [] } });
  return html`<div><h2><a href="#${name}">${question}</a></h2><p>${mark !== '→' && BADGES[mark]} <b>${first}</b> ${rest}</p>${mainCharts(result, [name])[0]}</div>`;
}

/** `chapter` is the heading of a question in a study. */
function answerOf(report: Report & Answer, chart: Content, chapter?: string): Markup {
  const [first, rest, others, warning] = verdictOf(report);
  const heading =
    chapter === undefined
      ? html`${report.question !== null && html`<p class="question">${report.question}</p>`}<h1>${first}</h1>`
      : html`<h2>${chapter}</h2><p class="lead"><b>${first}</b></p>`;
  return html`<div class="answer"><div><p class="badges">${BADGES[report.mark]}</p>${heading}<p class="lead">${rest}</p>${warning}</div>
    ${chart}<div class="quiet">${others}</div></div>`;
}

function detailsOf(result: LoadResult, report: Report, charts: readonly Content[], scope: Scope): Content {
  const { comparison, tests } = result;
  const further = charts.some(Boolean) && panels(charts);
  if (comparison === null)
    return [
      tablesOf(report.sections, [further, chartsOfTest(result, scope)], stageCharts(result, scope)),
      conditionsOf(report),
    ];
  const folded = comparison.values.flatMap(({ value, label }) =>
    tests.filter((test) => test.value === value).map((test) => foldedTest(test, label, scope)),
  );
  return [tablesOf(report.sections, further), html`<div>${folded}</div>`, conditionsOf(report)];
}

function foldedTest(test: TestResult, label: string, outer: Scope): Markup {
  const { value, repeat, verdict } = test;
  const number = repeat > 1 ? `, test ${repeat}` : '';
  const scope = [...outer, `${value?.replaceAll('--', '')}${number}`];
  return html`<details><summary>The test with ${label}${number}</summary><p class="lead">${prose(verdict.join(' '))}</p>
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
