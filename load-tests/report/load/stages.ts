/** The way of an order as two waterfalls: each bar begins where the one above it ends. */
import type { OrderStage } from '@seatlog/contracts';
import { sum } from '../../run/statistics/sum.ts';
import { formatMs } from '../labels.ts';
import type { Table } from '../report.ts';

const COLUMNS = { typicalMs: 'typical order', slowMs: 'slowest 5 %' } as const;
const TEXT_WIDTH = 16;
const MIN_COMPARED_SHARE = 0.05;

/** No buyer waits for the capture, so it is outside the bars and their total. */
const untilTicket = (stages: readonly OrderStage[]): OrderStage[] => stages.filter(({ id }) => id !== 'capture');

/** `from` and `width` are shares of the total. */
export function waterfalls(all: readonly OrderStage[]) {
  const stages = untilTicket(all);
  const capture = all.find(({ id }) => id === 'capture');
  return (Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]).map((column) => {
    const times = stages.map((stage) => stage[column]);
    const total = sum(times) || 1;
    const bars = times.map((ms, index) => ({
      name: stages[index]?.name,
      time: formatMs(ms),
      from: sum(times.slice(0, index)) / total,
      width: ms / total,
    }));
    return { title: COLUMNS[column], total: formatMs(sum(times)), bars, capture: capture && formatMs(capture[column]) };
  });
}

export function stageTable(stages: readonly OrderStage[]): Table {
  const columns = waterfalls(stages);
  const rows = untilTicket(stages).map(({ name }, index) => [
    name,
    ...columns.map(({ bars }) => {
      const { time = '', from = 0, width = 0 } = bars[index] ?? {};
      const start = Math.round(from * TEXT_WIDTH);
      const end = Math.round((from + width) * TEXT_WIDTH);
      return `${time.padStart(7)} ${' '.repeat(start)}${'█'.repeat(end - start)}`.padEnd(8 + TEXT_WIDTH);
    }),
  ]);
  const header = ['phase', ...columns.map(({ title }) => title)];
  const totals = ['in total, to the ticket', ...columns.map(({ total }) => total.padStart(7))];
  const captures = columns.flatMap(({ capture }) => capture?.padStart(7) ?? []);
  const afterTicket = captures.length > 0 ? [['capture, after the ticket', ...captures]] : [];
  return stages.length === 0 ? [] : [header, ...rows, totals, ...afterTicket];
}

/** One row for each value of a list, with the phases of a typical order that are large with any of them. */
export function stagesOfValues(rows: readonly { label: string; stages: readonly OrderStage[] }[]): Table {
  const large = rows.flatMap(({ stages: all }) => {
    const stages = untilTicket(all);
    const total = sum(stages.map(({ typicalMs }) => typicalMs));
    return stages.filter(({ typicalMs }) => typicalMs > MIN_COMPARED_SHARE * total).map(({ name }) => name);
  });
  const inOrder = new Set(rows.flatMap(({ stages }) => stages.map(({ name }) => name)));
  const names = [...inOrder].filter((name) => large.includes(name));
  const cell = (stage?: OrderStage): string => (stage ? formatMs(stage.typicalMs) : '–');
  const cells = rows.map(({ label, stages }) => [
    label,
    ...names.map((name) => cell(stages.find((stage) => stage.name === name))),
  ]);
  return names.length === 0 ? [] : [['value', ...names], ...cells];
}

/** Returns a sentence for the typical order, and one for the slowest ones. It is about the way to the ticket. */
export function largestStages(all: readonly OrderStage[]): string[] {
  const stages = untilTicket(all);
  const orders = { typicalMs: 'a typical order', slowMs: 'the slowest 5 %' } as const;
  return (['typicalMs', 'slowMs'] as const).flatMap((column) => {
    const [largest] = stages.toSorted((a, b) => b[column] - a[column]);
    if (largest === undefined) return [];
    const total = sum(stages.map((stage) => stage[column]));
    return `The largest phase of ${orders[column]} is "${largest.name}", with ${formatMs(largest[column])} of ${formatMs(total)} to the ticket.`;
  });
}
