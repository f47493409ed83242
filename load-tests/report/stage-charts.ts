/** The way of an order as two waterfalls: each bar begins where the one above it ends. */
import type { OrderStage } from '@seatlog/contracts';
import { sum } from '../engine/statistics/sum.ts';
import { formatValue } from './labels.ts';
import type { Table } from './tables.ts';

const COLUMNS = { typicalMs: 'typical order', slowMs: 'slowest 5 %' } as const;
const TEXT_WIDTH = 16;

/** `from` and `width` are shares of the total. */
export function waterfalls(stages: readonly OrderStage[]) {
  return (Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]).map((column) => {
    const times = stages.map((stage) => stage[column]);
    const total = sum(times) || 1;
    const bars = times.map((ms, index) => ({
      name: stages[index]?.name,
      time: formatValue('Ms', ms),
      from: sum(times.slice(0, index)) / total,
      width: ms / total,
    }));
    return { title: COLUMNS[column], total: formatValue('Ms', sum(times)), bars };
  });
}

export function stageTable(stages: readonly OrderStage[] = []): Table {
  const columns = waterfalls(stages);
  const rows = stages.map(({ name }, index) => [
    name,
    ...columns.map(({ bars }) => {
      const { time = '', from = 0, width = 0 } = bars[index] ?? {};
      const start = Math.round(from * TEXT_WIDTH);
      const end = Math.round((from + width) * TEXT_WIDTH);
      return `${time.padStart(7)} ${' '.repeat(start)}${'█'.repeat(end - start)}`.padEnd(8 + TEXT_WIDTH);
    }),
  ]);
  const header = ['phase', ...columns.map(({ title }) => title)];
  return stages.length === 0 ? [] : [header, ...rows, ['in total', ...columns.map(({ total }) => total.padStart(7))]];
}
