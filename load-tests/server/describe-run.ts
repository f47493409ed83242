import type { LabCell, LabFigure, LabPlan, LabResults, LabRun } from '@seatlog/view-contracts';
import type { Plan } from '../engine/plan/plan.ts';
import type { LabEvent } from '../engine/run-folder/events.ts';
import type { RunFolder, RunState } from '../engine/run-folder/run-folder.ts';
import { experiments, type Replay } from '../levels/scenarios/index.ts';
import type { Comparison } from '../report/compare-runs.ts';
import {
  capitalize,
  cellLabel,
  faultLabel,
  figureLabel,
  formatComparison,
  formatRange,
  formatValue,
  unitOfWork,
} from '../report/labels.ts';
import { describeMachine, furtherAnswer, headline, problems, runNotes } from '../report/sentences.ts';
import { shownVerdicts } from '../report/tables.ts';
import type { Cell } from '../engine/statistics/cell.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { errorOutputOf } from './run-launcher.ts';

const MAX_MESSAGES = 300;
const MAX_SECONDS = 120;
const MAX_TIMELINE_SECONDS = 300;

/** Describes the results in the words and numbers of the report. */
export function describeResults(summary: RunSummary, comparison: Comparison | null): LabResults {
  const { plan, cells, attempts, mainFigures } = summary;
  const { text, detail } = headline(summary);
  const dimensions = plan.dimensions.map(({ name }) => name).filter((name) => name !== 'fault');
  const figures = new Set([...mainFigures, ...cells.flatMap((cell) => Object.keys(cell.figures))]);
  const script = plan.level === 'replay' && cells.length === 1 ? scriptOf(cells[0]) : undefined;
  const replay = script ? (attempts.at(-1)?.details as Replay<unknown> | undefined) : undefined;
  return {
    headline: text,
    detail: comparison?.headline ?? script?.summary ?? `${detail} ${furtherAnswer(summary) ?? ''}`.trim(),
    asks: plan.asks,
    grade: summary.grade.name,
    unit: unitOfWork(plan),
    dimensions,
    verdicts: shownVerdicts(cells),
    figures: [...figures].map((name) => ({ name, label: capitalize(figureLabel(name)) })),
    cells: cells.map((cell) => ({
      label: cellLabel(plan, cell),
      fault: plan.level === 'replay' ? (scriptOf(cell)?.title ?? '') : faultLabel(cell.settings.fault),
      values: dimensions.map((name) => String(cell.settings[name] ?? 'default')),
      examined: cell.verdict.lost?.examined ?? 0,
      verdict: verdictOf(cell, comparison?.earlierCells.get(cell.cell)),
      figures: figuresOf(cell, comparison),
      timeline: timelineOf(cell),
    })),
    findings: replay?.findings ?? [],
    problems: problems(summary),
    notes: [comparison?.notes.join(' ') ?? [], runNotes(summary), describeMachine(plan.fingerprint)].flat(),
  };
}

const scriptOf = (cell: Cell | undefined) =>
  Object.values(experiments).find(({ name }) => name === cell?.settings.replay);

function verdictOf({ verdict }: Cell, earlier: Cell | undefined): LabCell['verdict'] {
  const compared: LabCell['verdict'] = earlier?.verdict ?? {};
  return Object.fromEntries(
    Object.entries(verdict).map(([name, { found, asExpected }]) => [
      name,
      { found, asExpected, compared: compared[name]?.found },
    ]),
  );
}

function figuresOf({ cell, figures }: Cell, comparison: Comparison | null): LabCell['figures'] {
  // A comparison only has the figures that may be compared.
  const rated = comparison === null ? figures : comparison.after.cells.find((one) => one.cell === cell)?.figures;
  const described = Object.entries(figures).map(([name, figure]): [string, LabFigure] => {
    const { median, low, high } = figure;
    const rating = rated?.[name];
    return [
      name,
      {
        median,
        low,
        high,
        text: formatValue(name, median),
        range: formatRange(name, figure),
        comparison: rating === undefined ? 'not compared' : formatComparison(rating),
        compared: (rating && comparison?.earlierCells.get(cell)?.figures[name]) ?? null,
      },
    ];
  });
  return Object.fromEntries(described);
}

function timelineOf({ attempts }: Cell): LabCell['timeline'] {
  const attempt = attempts.findLast(({ series }) => series.length > 0);
  if (attempt === undefined) return null;
  const { series, verdict, fault = null } = attempt;
  return {
    ackedPerSecond: series.slice(0, MAX_TIMELINE_SECONDS).map(({ acked }) => acked),
    lost: verdict.lost?.found ?? null,
    fault,
  };
}

export function describePlan(plan: Plan): LabPlan {
  const { run, name, question, command, createdAt, cells, rounds, order, estimatedSeconds, notes } = plan;
  return {
    id: run,
    name,
    question,
    command,
    createdAt,
    cells: cells.length,
    rounds,
    attempts: order.length,
    estimatedSeconds,
    notes,
  };
}

/** Describes the progress of a run from the events that the terminal shows as well. */
export function describeRun(folder: RunFolder, state: RunState): LabRun {
  const plan = folder.plan();
  const events = folder.events();
  const hasFailed = state === 'failed' || (state === 'interrupted' && events.at(-1)?.type !== 'ended');
  const messages = [...events.map(messageOf), hasFailed ? errorOutputOf(folder) : ''].filter(
    (message) => message !== '',
  );
  return {
    ...describePlan(plan),
    state,
    level: plan.level,
    finishedAttempts: events.filter(({ type }) => type === 'attempt-ended').length,
    attempt: latestAttempt(plan, events),
    messages: messages.slice(-MAX_MESSAGES),
  };
}

function latestAttempt(plan: Plan, events: readonly LabEvent[]): LabRun['attempt'] {
  const began = events.findLast((event) => event.type === 'attempt-began');
  const cell = plan.cells.find((one) => one.cell === began?.cell);
  if (began === undefined || cell === undefined) return null;
  return {
    number: began.number,
    of: began.attempts,
    label: plan.cells.length === 1 ? '' : cellLabel(plan, cell),
    etaSeconds: began.etaSeconds,
    seconds: Math.min(cell.settings.seconds, MAX_SECONDS),
    series: events
      .slice(began.seq)
      .filter((event) => event.type === 'second')
      .slice(-MAX_SECONDS),
  };
}

function messageOf(event: LabEvent): string {
  if (event.type === 'attempt-began') return `attempt ${event.number} of ${event.attempts}`;
  if (event.type === 'attempt-ended' && event.why !== undefined) return `${event.status}: ${event.why}`;
  return 'message' in event ? event.message : '';
}
