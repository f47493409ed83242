/** What acks=all costs a buyer, and what it saves. Pure. */
import { type AcksPrice, priceOfAcksAll } from '../../engine/statistics/acks-theory.ts';
import type { Cell } from '../../engine/statistics/cell.ts';
import { sum } from '../../engine/statistics/sum.ts';
import type { RunSummary } from '../../engine/statistics/summarize-run.ts';
import { cellLabel, formatMs, formatNumber, listOf, plural } from '../labels.ts';
import { outcomeText } from '../tables.ts';
import type { Advice, AdviceChart } from './advice.ts';

const distanceOf = ({ settings }: Cell): number => settings['replica-distance'];
const theoryMs = (cell: Cell): number => (cell.settings.acks === 'all' ? priceOf(cell).ms : 0);
const latencyOf = ({ figures }: Cell): number | undefined => (figures['beforeFaultP50Ms'] ?? figures['p50Ms'])?.median;
const lostIn = (cells: readonly Cell[]): number => sum(cells.map(({ verdict }) => verdict.lost?.found ?? 0));

function priceOf(cell: Cell): AcksPrice {
  const { key, partitions, brokers } = cell.settings;
  const leaders = key === 'event' ? 1 : Math.min(partitions, brokers);
  return priceOfAcksAll(Number(cell.attempts[0]?.rate) / leaders, distanceOf(cell));
}

function theoryText({ ms: addedMs, roundTrips, isMinimum }: AcksPrice): string {
  const figure = `Theory says ${isMinimum ? 'at least ' : ''}${formatMs(addedMs)}`;
  if (roundTrips === 1)
    return `${figure}: one round trip to the followers, and more if they are busy with other records.`;
  const queue = isMinimum ? ' At this rate, orders also queue in the producer.' : '';
  return `${figure}: a round trip to the followers, after waiting ${(roundTrips - 1).toFixed(1)} of one for their next fetch.${queue}`;
}

export function acksAdvice(summary: RunSummary): Advice | null {
  const { plan } = summary;
  const cells = summary.cells.filter((cell) => latencyOf(cell) !== undefined);
  const alike = (cell: Cell, names: readonly string[]): Cell[] =>
    cells.filter((other) => cellLabel(plan, other, names) === cellLabel(plan, cell, names));
  /** The same settings with acks=1, or else with acks=0. */
  const weakerThan = (cell: Cell): Cell | undefined =>
    ['1', '0'].flatMap((acks) => alike(cell, ['acks']).filter(({ settings }) => settings.acks === acks))[0];
  const addedMs = (cell: Cell): number => (latencyOf(cell) ?? 0) - (latencyOf(weakerThan(cell) ?? cell) ?? 0);
  const [furthest] = cells
    .filter((cell) => cell.settings.acks === 'all' && weakerThan(cell) !== undefined)
    .sort((a, b) => distanceOf(b) - distanceOf(a));
  if (furthest === undefined || distanceOf(furthest) === 0) return null;
  const price = `Use acks=all: with ${distanceOf(furthest)} ms between the brokers, a buyer waits ${formatMs(Math.max(0, addedMs(furthest)))} longer`;
  const hasFault = cells.some(({ settings }) => settings.fault !== 'none');
  const losses = [...Map.groupBy(cells, ({ settings }) => settings.acks)].map(
    ([acks, same]) => `acks=${acks} lost ${lostIn(same) === 0 ? 'none' : formatNumber(lostIn(same))}`,
  );
  const faults = plural(
    sum(cells.filter(({ settings }) => settings.acks === 'all').map(({ attempts }) => attempts.length)),
    'fault',
  );
  const reasons = [
    `${theoryText(priceOf(furthest))} acks=1 and acks=0 do not wait for them.`,
    hasFault
      ? `Of the accepted orders in ${faults} each, ${listOf(losses, 'and')}.`
      : 'This run had no fault. Add --fault hold-followers+kill-leader to see what the others lose.',
  ];
  const byAcks = [...Map.groupBy(cells, (cell) => cellLabel(plan, cell, ['replica-distance']))];
  const lowest = (cell: Cell): number =>
    Math.min(...alike(cell, ['acks', 'replica-distance']).map((one) => latencyOf(one) ?? 0));
  const chart = (
    title: string,
    guide: string,
    yLabel: string,
    read: (cell: Cell) => number,
    theory?: typeof read,
  ): AdviceChart => ({
    ...{ title, guide, yLabel, xLabel: 'ms between the brokers' },
    series: byAcks.map(([name, same]) => ({
      name,
      measured: same.map((cell) => [distanceOf(cell), read(cell)]),
      theory: theory === undefined ? [] : same.map((cell) => [distanceOf(cell), theory(cell)]),
    })),
  });
  const latencyGuide =
    'The symbols are the median time until an order is accepted, before any fault. The dashed lines add theory to the fastest cell.';
  const lossGuide = 'Orders that the shop had accepted, and that are not in the log after the fault.';
  return {
    recommendation: `${price}, and a broker that fails loses no order.`,
    reasons: reasons.join(' '),
    table: [
      [...plan.dimensions.map(({ name }) => name), "buyer's p50", 'more than acks=1', 'theory', 'lost orders'],
      ...cells.map((cell) => [
        ...plan.dimensions.map(({ name }) => String(cell.settings[name])),
        formatMs(latencyOf(cell) ?? 0),
        ...(cell.settings.acks === 'all' ? [formatMs(addedMs(cell)), formatMs(theoryMs(cell))] : ['', '']),
        outcomeText(cell, 'lost'),
      ]),
    ],
    charts: [
      chart(
        'What acks costs a buyer',
        latencyGuide,
        'ms',
        (cell) => latencyOf(cell) ?? 0,
        (cell) => lowest(cell) + theoryMs(cell),
      ),
      ...(hasFault ? [chart('What a failure loses', lossGuide, 'lost orders', (cell) => lostIn([cell]))] : []),
    ],
  };
}
