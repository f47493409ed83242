/** The report of a run of the lab as a page. */
import { type SettingName, settingDefinitions } from '../engine/plan/settings.ts';
import type { GradeName } from '../engine/statistics/cell.ts';
import { missedThresholds, type RunSummary } from '../engine/statistics/summarize-run.ts';
import { capacitySteps, latencyByQuantile, timelines } from './detail-charts.ts';
import { intervalChart, verdictGrid } from './cell-charts.ts';
import { type Comparison, verdictChanges } from './compare-runs.ts';
import { cellLabel, optional, plural, simulatedIn } from './labels.ts';
import {
  type Content,
  foldedTable,
  html,
  htmlTable,
  list,
  type Markup,
  page,
  section,
  tableSection,
} from './markup.ts';
import {
  describeMachine,
  furtherAnswer,
  gradeSentences,
  type Headline,
  headline,
  isTooNoisy,
  problems,
  runNotes,
} from './sentences.ts';
import { cpuByProcess, figureRows } from './tables.ts';

const MAX_LISTED_ATTEMPTS = 50;

const verdictBadges: Readonly<Record<Headline['type'], Markup>> = {
  clean: html`<b class="badge good">✓ No damage</b>`,
  damage: html`<b class="badge bad">✗ Damage, as expected</b>`,
  unexpected: html`<b class="badge damage">✗ Failed</b>`,
  unknown: html`<b class="badge warn">? Undecided</b>`,
};

const gradeBadges: Readonly<Record<GradeName, Markup>> = {
  quotable: html`<b class="badge good">Speeds: quotable</b>`,
  comparable: html`<b class="badge">Speeds: comparable on this machine</b>`,
  worthless: html`<b class="badge warn">Speeds: too noisy to compare</b>`,
};

function simulatedBadge(summary: RunSummary): Content {
  const simulated = simulatedIn(summary);
  return simulated !== null && html`<b class="badge">Simulated: ${simulated}</b>`;
}

export function htmlReport(summary: RunSummary): Markup {
  const { plan, attempts, cells, grade, mainFigures } = summary;
  const { type, text, detail } = headline(summary);
  const failures = list([...problems(summary), ...missedThresholds(summary)]);
  // If a question about correctness finds damage, the headline is the answer.
  const needsAnswer = plan.asks === 'speed' || (type === 'clean' && plan.figures.length > 0);
  const introduction = html`<p class="badges">${verdictBadges[type]} ${plan.asks === 'speed' && gradeBadges[grade.name]} ${simulatedBadge(summary)}</p>
    ${plan.question !== null && html`<p class="question">${plan.question}</p>`}
    <h1>${text}</h1>
    <p class="lead">${detail} ${needsAnswer && html`<b>${furtherAnswer(summary)}</b>`}</p>
    ${failures && html`<div class="notice bad">${failures}</div>`}
    ${grade.name === 'worthless' && plan.asks === 'speed' && html`<p class="notice warn">${gradeSentences(summary)}</p>`}
    <pre>${plan.command}</pre>`;
  // The chart of the acknowledged rate includes the offered one.
  const charted = mainFigures.filter((name) => name !== 'offeredPerSecond' || plan.figures.includes(name));
  const intervals = cells.length > 1 ? charted.map((name) => intervalChart(summary, name)) : [];
  const subtitle = `${plan.run} · ${plural(cells.length, 'cell')} · ${plural(attempts.length, 'attempt')}`;
  return page(plan.question ?? plan.run, subtitle, introduction, [
    verdictGrid(summary),
    readingHelp(summary),
    cells.length === 1 && allFigures(summary),
    timelines(summary),
    intervals,
    latencyByQuantile(summary),
    capacitySteps(summary),
    cpuTimes(summary),
    machineAndSettings(summary),
    setAside(summary),
    notMeasured(summary),
  ]);
}

const explanations: Readonly<Record<string, string>> = {
  acks: 'who must have a record before it counts as written: all in-sync replicas, only the leader (1), or nobody (0)',
  'min-isr': 'how many replicas must be in sync for a write with acks=all',
  partitions: 'the number of logs that a topic is split into',
};

function readingHelp(summary: RunSummary): Markup {
  const terms = summary.plan.dimensions.map(({ name }) => {
    const description =
      name in settingDefinitions ? settingDefinitions[name as SettingName].description : 'a Kafka config';
    return html`<dt>${name}<dd>${explanations[name] ?? description}`;
  });
  const guide = 'A cell is one combination of settings, and an attempt is one measurement of a cell on real processes.';
  return section(
    { title: 'How to read this', guide },
    terms.length > 0 && html`<dl>${terms}</dl>`,
    list(runNotes(summary)),
  );
}

function allFigures(summary: RunSummary): Markup {
  const isWorthless = isTooNoisy(summary) && summary.timedAttempts.length > 0;
  const guide = 'Latencies count from the scheduled time, and cover only accepted requests.';
  return section(
    { title: 'Figures', guide, isWorthless },
    htmlTable('Figures', [['figure', 'value'], ...figureRows(summary)]),
  );
}

function cpuTimes(summary: RunSummary): Content {
  const { plan, cells, timedAttempts } = summary;
  const processes = cpuByProcess(timedAttempts).map(([process]) => process);
  if (processes.length === 0) return null;
  const rows = cells.map((cell) => {
    const times = new Map(cpuByProcess(timedAttempts.filter((attempt) => attempt.cell === cell.cell)));
    return [cellLabel(plan, cell), ...processes.map((process) => optional(times.get(process)))];
  });
  const guide = 'Per 1,000 acknowledged records. It depends less on the number of cores than a rate does.';
  return section(
    { title: 'CPU time by process', guide, isWorthless: isTooNoisy(summary) },
    foldedTable('Table of the processes, in ms', [['cell', ...processes], ...rows]),
  );
}

function machineAndSettings({ plan }: RunSummary): Markup {
  const fixed = Object.entries(plan.cells[0]?.settings ?? {})
    .filter(([name, value]) => plan.cells.every(({ settings }) => settings[name as SettingName] === value))
    .filter(
      ([name]) => !(name in settingDefinitions) || settingDefinitions[name as SettingName].levels.includes(plan.level),
    );
  const started = `${plan.createdAt.slice(0, 16).replace('T', ' ')} UTC`;
  return section(
    { title: 'Machine and settings', guide: `${describeMachine(plan.fingerprint)}.` },
    html`<dl><dt>started<dd>${started}<dt>order<dd>${plural(plan.rounds, 'round')}, shuffled with seed ${plan.seed}
      <dt>baseline<dd>${plan.baseline.replaceAll(',', ' ')}<dt>all cells<dd>${fixed.map(([name, value]) => `${name}=${value}`).join(', ')}</dl>`,
  );
}

function setAside({ attempts }: RunSummary): Markup {
  const noisy = attempts.filter(({ status }) => status === 'noisy');
  const rows = noisy.slice(0, MAX_LISTED_ATTEMPTS).map(({ number, cell, why = '' }) => [String(number), cell, why]);
  const guide = `${noisy.length || 'None'} of ${plural(attempts.length, 'attempt')}. Attempts are set aside for signs of noise, never for their result. Their verdicts still count.`;
  const label = rows.length < noisy.length ? `Reasons for the first ${rows.length}` : 'Reasons';
  return section(
    { title: 'What was set aside', guide },
    rows.length > 0 && foldedTable(label, [['attempt', 'cell', 'reason'], ...rows]),
  );
}

function notMeasured({ plan }: RunSummary): Markup {
  const hasFaults = plan.level === 'replay' || plan.cells.some(({ settings }) => settings.fault !== 'none');
  return section(
    { title: 'What was not measured', guide: 'The results say nothing about the following.' },
    html`<ul><li>Separate machines: all processes of the lab shared ${plural(plan.fingerprint.cores, 'core')}.
      See <a href="../../../docs/experiments.md#limits">docs/experiments.md</a> for the pitfalls.
      <li>${hasFaults ? 'Power failures: the page cache survives a killed process.' : 'Failures: this run had no fault. Add one with --fault kill-leader.'}
      <li>Rare delays: p99 needs 1,000 samples per attempt, and p99.9 needs 10,000. With fewer, they are omitted.</ul>`,
  );
}

export function htmlComparison(comparison: Comparison): string {
  const { before, after, earlierCells, notes } = comparison;
  const title = `${before.plan.run} → ${after.plan.run}`;
  const graded = before.grade.name === 'worthless' ? { ...after, grade: before.grade } : after;
  return page(title, title, html`<h1>${comparison.headline}</h1>${list(notes)}`, [
    tableSection('Verdicts', 'Totals of all attempts, before and after.', verdictChanges(comparison)),
    after.mainFigures.map((name) => intervalChart(graded, name, earlierCells)),
  ]).markup;
}
