import { experiments, type Replay } from '../levels/replay/index.ts';
import type { LabCell, LabFigure, LabResults } from '@seatlog/view-contracts';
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

const MAX_SECONDS = 300;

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
    ackedPerSecond: series.slice(0, MAX_SECONDS).map(({ acked }) => acked),
    lost: verdict.lost?.found ?? null,
    fault,
  };
}
