import type { OrderStage } from '@seatlog/contracts';
import { formatMs } from './numbers.ts';
import { sum } from './sum.ts';

/** Returns a sentence for the typical order, and one for the slowest ones. It is about the way to the ticket. */
export function largestStages(all: readonly OrderStage[]): string[] {
  const stages = all.filter(({ id }) => id !== 'capture');
  const orders = { typicalMs: 'a typical order', slowMs: 'the slowest 5 %' } as const;
  return (['typicalMs', 'slowMs'] as const).flatMap((column) => {
    const [largest] = stages.toSorted((a, b) => b[column] - a[column]);
    if (largest === undefined) return [];
    const total = sum(stages.map((stage) => stage[column]));
    return `The largest phase of ${orders[column]} is "${largest.name}", with ${formatMs(largest[column])} of ${formatMs(total)} to the ticket.`;
  });
}
