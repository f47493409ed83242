/** The result of a load test or a study as a page. Its first screen has the verdict and the time to the ticket. */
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
import { chartsOfTest, type Scope, stageCharts, ticketChart } from './charts.ts';
import { type LoadResult, markOf } from './result.ts';
import { type Section, sectionsOf, testSections } from './sections.ts';
import type { QuestionResult, StudyResult } from './study-result.ts';
import type { TestResult } from './test-result.ts';

const MAX_ROWS = 120;

const BADGES = {
  '✓': html`<b class="badge good">✓ Passed</b>`,
  '!': html`<b class="badge warn">! Needs attention</b>`,
  '✗': html`<b class="badge damage">✗ Failed</b>`,
};

const badgeOf = (result: LoadResult | null): Markup => BADGES[result ? markOf(result) : '!'];
const prose = (text: string): Content => withCode(unbrokenUnits(text));
const subtitle = (kind: string, createdAt: string): string =>
  `${kind} · ${createdAt.slice(0, 16).replace('T', ' ')} UTC`;

/** Returns the first sentence of the headline, the rest of it, and the remaining verdict. */
function verdictOf({ verdict: [headline = '', ...others] }: LoadResult): Content[] {
  const [first = '', ...rest] = headline.split(/(?<=\.) /);
  return [prose(first), prose(rest.join(' ')), list(others.filter(Boolean).map(unbrokenUnits))];
}

export function htmlLoadReport(result: LoadResult): Markup {
  const { name, question, createdAt } = result;
  const heading = (answer: Content) =>
    html`${question !== null && html`<p class="question">${question}</p>`}<h1>${answer}</h1>`;
  return page(question ?? name, subtitle('Load test', createdAt), answerOf(result, heading, []), [
    detailsOf(result, []),
    repetition(result),
  ]);
}

export function htmlStudyReport(study: StudyResult): Markup {
  const { question, questions, createdAt } = study;
  const marks = questions.map(({ result }) => (result ? markOf(result) : '!'));
  const mark = marks.includes('✗') ? '✗' : marks.includes('!') || !study.ok ? '!' : '✓';
  const overview = html`<p class="badges">${BADGES[mark]}</p><h1>${question}</h1><div class="answers">${questions.map(summaryOf)}</div>`;
  const chapters = questions.map(({ name, question: asked, result }) => {
    const heading = (answer: Content) => html`<h2>${asked}</h2><p class="lead"><b>${answer}</b></p>`;
    return (
      result &&
      html`<article class="wide" id="${name}">${answerOf(result, heading, [name])}<div class="sections">${detailsOf(result, [name])}</div></article>`
    );
  });
  return page(question, subtitle('Study', createdAt), overview, [chapters, repetition(study)]);
}

function summaryOf({ name, question, result }: QuestionResult): Markup {
  if (result === null) return html`<div><h2>${question}</h2><p>The study has not reached this question.</p></div>`;
  const [first, rest] = verdictOf(result);
  return html`<div><h2><a href="#${name}">${question}</a></h2><p>${badgeOf(result)} <b>${first}</b> ${rest}</p>${ticketChart(result, [name])}</div>`;
}

function answerOf(result: LoadResult, heading: (answer: Content) => Markup, scope: Scope): Markup {
  const [first, rest, others] = verdictOf(result);
  return html`<div class="answer"><div><p class="badges">${badgeOf(result)}</p>${heading(first)}<p class="lead">${rest}</p></div>
    ${ticketChart(result, scope)}<div class="quiet">${others}</div></div>`;
}

function detailsOf(result: LoadResult, scope: Scope): Content {
  const { comparison, tests, conditions } = result;
  return [
    tablesOf(sectionsOf(result, MAX_ROWS), result, scope, !comparison && chartsOfTest(result, scope)),
    comparison &&
      html`<div class="wide">${comparison.values.map(({ value }) => tests.filter((test) => test.value === value).map((test) => foldedTest(test, scope)))}</div>`,
    conditions.length > 0 && section({ title: 'Conditions', guide: '', isWide: true }, list(conditions)),
  ];
}

function foldedTest(test: TestResult, outer: Scope): Markup {
  const { value, repeat, verdict } = test;
  const name = `${value}${repeat > 1 ? `, test ${repeat}` : ''}`;
  const scope = [...outer, name.replaceAll('--', '')];
  return html`<details><summary>The test with ${name}</summary><p class="lead">${prose(verdict.join(' '))}</p>
    <div class="sections">${tablesOf(testSections(test, MAX_ROWS), test, scope, chartsOfTest(test, scope))}</div></details>`;
}

/** The tables on processes come last, and are folded. */
function tablesOf(sections: readonly Section[], test: TestResult, scope: Scope, charts: Content): Content {
  const draw = (one: Section): Content => sectionOf(one, test, scope);
  const folded = sections.filter(({ isFolded }) => isFolded);
  const titles = folded.map(({ title }) => title).join(' · ');
  return [
    sections.filter(({ isFolded }) => !isFolded).map(draw),
    charts,
    folded.length > 0 &&
      html`<details class="wide"><summary>${titles}</summary><div class="sections">${folded.map(draw)}</div></details>`,
  ];
}

function sectionOf({ title, guide, table, notes = [], style }: Section, test: TestResult, scope: Scope): Content {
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
      ? stageCharts(test, scope)
      : html`<div class="${style === 'text' ? 'reasons' : 'numbers'}">${htmlTable(title, rows)}</div>`;
  return section(
    { title, guide, isWide: true },
    content,
    notes.length > 0 && html`<p class="notes">${unbrokenUnits(notes.join(' '))}</p>`,
  );
}

function repetition({ command, file }: Pick<LoadResult, 'command' | 'file'>): Markup {
  return section(
    {
      title: 'Repeat it',
      guide: file === null ? '' : 'Run this command, or save the file and give it to `seatlog load`.',
      isWide: true,
    },
    html`<pre>${unbrokenFlags(command)}</pre>`,
    file !== null && html`<details><summary>The file that repeats it</summary><pre>${file}</pre></details>`,
  );
}
