/** The sentences, figures, table and chart that only the report of a spike has. Pure. */
import type { Spike } from '../../run/run-folder/sale-facts.ts';
import { duration } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { formatNumber, plural } from '../labels.ts';
import type { Content } from '../markup.ts';
import type { Section } from '../report.ts';
import { type Reader, timeChart } from '../time-chart.ts';
import type { Fact } from './sections.ts';
import type { TestResult } from './test-result.ts';

type Test = Pick<TestResult, 'figures'>;

/** The largest number of requests in each row of the table. */
const REQUEST_GROUPS = [1, 2, 3, 5, 10, 20, Infinity];

const SERIES: Readonly<Record<string, Reader>> = {
  arrivals: ({ offered = 0 }) => offered,
  retries: ({ retries = 0 }) => retries,
  accepted: ({ acked = 0 }) => acked,
  backlog: ({ backlog }) => backlog,
};

const unsoldText = ({ seats, unsoldSeats }: Spike): string =>
  `${formatNumber(unsoldSeats)} of ${plural(seats, 'seat')} stayed unsold`;

const mostRequests = ({ buyersByRequests }: Spike): number => Math.max(0, ...Object.keys(buyersByRequests).map(Number));

export function hallSentence({ figures: { soldOutMs } }: Test, spike: Spike): string {
  return soldOutMs === undefined
    ? `${unsoldText(spike)}.`
    : `The hall of ${plural(spike.seats, 'seat')} was sold out after ${duration(soldOutMs)}.`;
}

export function waitSentences({ figures }: Test, spike: Spike): string[] {
  const wait = (who: string, name: string): string[] => {
    const [p50, p99 = 0] = [figures[`${name}P50Ms`], figures[`${name}P99Ms`]];
    return p50 === undefined
      ? []
      : [`The wait ${who} was ${duration(p50)} in the median, and its p99 was ${duration(p99)}.`];
  };
  const { requestsPerBuyer: mean } = figures;
  const requests = `A buyer needed ${plural(mean ?? 0, 'request')} on average, and at most ${mostRequests(spike)}.`;
  return [...wait('for a ticket', 'confirm'), ...wait('for a no', 'turnedAway'), ...(mean ? [requests] : [])];
}

export function spikeFacts({ figures }: Test, spike: Spike): Fact[] {
  const { soldOutMs, turnedAwayP50Ms, turnedAwayP99Ms = 0, requestsPerBuyer = 0 } = figures;
  return [
    soldOutMs === undefined
      ? ['Sold out', 'no', unsoldText(spike)]
      : ['Sold out', `after ${duration(soldOutMs)}`, `${plural(spike.seats, 'seat')}, until the last ticket`],
    turnedAwayP50Ms === undefined
      ? ['To the no', '–', 'nobody was turned away']
      : ['To the no', `p99 ${duration(turnedAwayP99Ms)}`, `p50 ${duration(turnedAwayP50Ms)}, of those turned away`],
    ['Requests', formatNumber(requestsPerBuyer), `per buyer, and at most ${mostRequests(spike)}`],
  ];
}

export function requestSection({ buyersByRequests }: Spike): Section {
  const counts = Object.entries(buyersByRequests).map(([requests, buyers]) => ({ requests: Number(requests), buyers }));
  const rows = REQUEST_GROUPS.flatMap((most, index) => {
    const least = (REQUEST_GROUPS[index - 1] ?? 0) + 1;
    const buyers = sum(counts.map((one) => (one.requests >= least && one.requests <= most ? one.buyers : 0)));
    const name = most === least ? String(most) : most === Infinity ? `${least} or more` : `${least} to ${most}`;
    return buyers === 0 ? [] : [[name, formatNumber(buyers)]];
  });
  return {
    title: 'Requests of a buyer',
    guide: 'Until the buyer had an order or a no, or gave up. A request for another seat counts too.',
    table: [['requests', 'buyers'], ...rows],
  };
}

export function spikeChart({ seconds, faults, figures: { soldOutMs } }: TestResult, scope: readonly string[]): Content {
  if (seconds.length === 0) return null;
  return timeChart({
    title: 'The spike',
    scope,
    note: 'Arrivals, retries and accepted orders per second. The backlog is the accepted orders that wait for their ticket.',
    isTime: false,
    lines: Object.entries(SERIES).map(([name, read]) => ({ name, seconds, read })),
    faults,
    milestone:
      soldOutMs === undefined ? undefined : { label: `Sold out after ${duration(soldOutMs)}`, atMs: soldOutMs },
  });
}
