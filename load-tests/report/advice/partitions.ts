/** How many workers and partitions a rate of orders needs. Pure. */
import type { Cell } from '../../engine/statistics/cell.ts';
import type { RunSummary } from '../../engine/statistics/summarize-run.ts';
import { theoryPerSecond, workersFor } from '../../engine/statistics/worker-theory.ts';
import { cellLabel, formatFigure, formatNumber, formatPercent, formatValue, plural } from '../labels.ts';
import type { Advice, AdviceChart } from './advice.ts';

const MAX_LINES = 6;

interface Row {
  readonly cell: Cell;
  readonly rate: number;
  readonly measured: number;
  readonly theory: number;
  /** Orders per second of one worker. */
  readonly perWorker: number;
}

export function partitionsAdvice({ plan, cells }: RunSummary): Advice | null {
  const isHot = ({ settings }: Cell): number => Number(settings.key === 'event');
  const hotKeyLast = cells.toSorted((a, b) => isHot(a) - isHot(b));
  const rows = hotKeyLast.flatMap((cell): Row[] => {
    const [attempt] = cell.attempts.filter(({ status }) => status !== 'failed');
    const measured = cell.figures['confirmedPerSecond']?.median;
    const perWorker = attempt?.figures['oneWorkerPerSecond'];
    const rate = attempt?.rate;
    if (cell.settings.fault !== 'none' || measured === undefined || perWorker === undefined || typeof rate !== 'number')
      return [];
    // Runs of earlier releases have no stages, and their theory assumed even shares.
    const theory =
      (attempt?.stages && cell.figures['theoryPerSecond']?.median) ?? theoryPerSecond(cell.settings, rate, perWorker);
    return [{ cell, rate, measured, perWorker, theory }];
  });
  // With several rates or times per seat, the recommendation is for the most demanding ones.
  const neededBy = ({ rate, perWorker }: Row): number => rate / perWorker;
  const [hardest] = rows.toSorted((a, b) => neededBy(b) - neededBy(a));
  if (hardest === undefined || rows.length < cells.filter(({ figures }) => 'confirmedPerSecond' in figures).length)
    return null;
  const { settings } = hardest.cell;
  const { needed, planned } = workersFor(hardest.rate, hardest.perWorker);
  const seats = formatNumber(1000 / settings['work-per-seat'] / hardest.perWorker);
  const shares = rows.map(({ measured, theory }) => measured / theory);
  const [low, high] = [Math.min(...shares), Math.max(...shares)].map(formatPercent);
  const reasons = [
    `A worker confirms ${plural(hardest.perWorker, 'order')} per second${seats === '1' ? '' : ` of ${seats} seats each`}, and only one worker reads a partition.`,
    `The measured rates are ${low === high ? low : `${low} to ${high}`} of this theory.`,
    rows.some(({ cell }) => cell.settings.key === 'event') &&
      'The key event sends all orders to one partition, so use the key seat.',
    planned > needed &&
      `To catch up after a pause, plan ${plural(planned, 'worker')}, and a number of partitions that divides evenly among them.`,
  ];
  const table = [
    [...plan.dimensions.map(({ name }) => name), 'confirmed rate', 'theory', 'share of theory', 'idle workers'],
    ...rows.map(({ cell, measured, theory }) => [
      ...plan.dimensions.map(({ name }) => String(cell.settings[name])),
      formatFigure('confirmedPerSecond', cell.figures['confirmedPerSecond']),
      formatValue('theoryPerSecond', theory),
      formatPercent(measured / theory),
      formatFigure('idleWorkers', cell.figures['idleWorkers']),
    ]),
  ];
  return {
    recommendation: `For ${plural(hardest.rate, 'order')} per second at ${settings['work-per-seat']} ms per seat you need ${plural(needed, 'worker')} and at least ${plural(needed, 'partition')}.`,
    reasons: reasons.filter((text) => text !== false).join(' '),
    table,
    charts: (['workers', 'partitions'] as const)
      .filter((axis) => plan.dimensions.some(({ name }) => name === axis))
      .map((axis) => chartOver(axis, rows, (cell) => cellLabel(plan, cell, [axis], 'measured'))),
  };
}

function chartOver(axis: 'workers' | 'partitions', rows: readonly Row[], nameOf: (cell: Cell) => string): AdviceChart {
  const valueOf = ({ cell }: Row): number => cell.settings[axis];
  const values = [...new Set(rows.map(valueOf))].sort((a, b) => a - b);
  const series = [...Map.groupBy(rows, ({ cell }) => nameOf(cell))].slice(0, MAX_LINES).map(([name, same]) => {
    const { cell, rate, perWorker } = same[0] as Row;
    return {
      name,
      measured: same.map((row) => [valueOf(row), row.measured] as const),
      theory: values.map(
        (value) => [value, theoryPerSecond({ ...cell.settings, [axis]: value }, rate, perWorker)] as const,
      ),
    };
  });
  const limit =
    axis === 'workers'
      ? 'Workers beyond the number of partitions are idle.'
      : 'Partitions beyond the number of workers add nothing.';
  const guide = `The symbols are measured, and the dashed lines are theory. ${limit}`;
  return { title: `Confirmed rate by ${axis}`, guide, xLabel: axis, yLabel: 'orders per second', series };
}
