/** The report of a load test, and its tables in their order. Pure. */
import type { BuyerCounts, SaleEvent, Times } from '../../run/run-folder/sale-facts.ts';
import { formatMs, formatNumber, formatPercent, formatValue, listOf, optional, plural, saleLabel } from '../labels.ts';
import { hasRows, type Report, type Section, type Table } from '../report.ts';
import { rowOf, shownTest, type ValueRow } from './comparison.ts';
import { rehearsalFacts, rehearsalSections } from './rehearsal.ts';
import { type LoadResult, markOf } from './result.ts';
import { requestSection, spikeFacts } from './spike.ts';
import { largestStages, stagesOfValues, stageTable } from './stages.ts';
import type { TestResult } from './test-result.ts';
import { foundText, requirementText } from './verdict.ts';

export type Fact = readonly [label: string, value: string, remark: string];

const TWO_TIMES = 'Of two times in a cell, the first is typical, and the second is the mean of its own slowest 5 %.';
const MAX_LISTED_PARTITIONS = 4;

const time = (ms: number | null | undefined): string => (typeof ms === 'number' ? formatMs(ms) : '–');
const percent = (share: number | null | undefined): string => (typeof share === 'number' ? formatPercent(share) : '–');
const times = (both: Times | null): string => (both ? `${formatMs(both.typicalMs)} / ${formatMs(both.slowMs)}` : '–');

/** `maxRows` limits the tables that can have thousands of rows. */
export function loadReport(result: LoadResult, maxRows = 24): Report & Pick<LoadResult, 'disturbances'> {
  return { ...result, mark: markOf(result), sections: sectionsOf(result, maxRows) };
}

function sectionsOf(result: LoadResult, maxRows: number): Section[] {
  const { comparison, tests } = result;
  if (comparison) {
    const phases = comparison.values.map((row) => ({ ...row, stages: (shownTest(tests, row) ?? result).stages }));
    const guide = 'The largest phases of a typical order, on its way to the ticket.';
    const ofStages = { title: 'Where the time went', guide, table: stagesOfValues(phases) };
    return [...rowSections('value', comparison.values), ofStages].filter(hasRows);
  }
  const repeats = tests.map((test) => ({ label: String(test.repeat), ...rowOf([test]) }));
  return [
    ...testSections(result, maxRows),
    ...rowSections('test', repeats).map((one) => ({ ...one, title: `${one.title} of all tests` })),
  ].filter(hasRows);
}

export function testSections(test: TestResult, maxRows: number): Section[] {
  if (test.figures['buyers'] === undefined) return [];
  const sections: Section[] = [
    limitSection(test),
    { title: 'Figures', guide: '', style: 'figures', table: [['figure', 'value', ''], ...factsOf(test)] },
    failureSection(test),
    ...(test.spike ? [requestSection(test.spike)] : []),
    stepSection(test),
    ...(test.rehearsal ? rehearsalSections(test, test.rehearsal, maxRows) : []),
    {
      title: 'Where the time went',
      guide:
        'The way of the accepted orders. A typical order is the mean of the fifth of them around the median time to the ticket, so its phases need not match the median response. The division between the partition and the worker is an estimate.',
      style: 'stages',
      table: stageTable(test.stages),
      notes: largestStages(test.stages),
    },
    timelineSection(test, maxRows),
    ...memberSections(test, maxRows).map((section) => ({
      ...section,
      table: withoutEmptyColumns(section.table),
      isFolded: true,
    })),
  ];
  return sections.filter(hasRows);
}

/** A user's own service, or a shop with one broker, does not reveal all figures of its members. */
function withoutEmptyColumns(table: Table): Table {
  return table.map((row) => row.filter((_, column) => table.slice(1).some((other) => other[column] !== '–')));
}

function factsOf(test: TestResult): Fact[] {
  const { figures, orders, steps, rehearsal } = test;
  const value = (name: string): string => (name in figures ? formatValue(name, figures[name] ?? 0) : '–');
  const period =
    steps.length > 0 ? 'in one step' : `${plural(orders.accepted, 'order')} in ${value('sellingMs')} of selling`;
  const rates: Fact[] = [
    ['Offered', value('offeredPerSecond'), steps.length > 0 ? 'in one step' : plural(figures['buyers'] ?? 0, 'buyer')],
    ['Accepted', value('ratePerSecond'), period],
    ['Confirmed', value('confirmedPerSecond'), 'while selling'],
  ];
  const speeds: Fact[] = [
    ['To the response', `p99 ${value('p99Ms')}`, `p50 ${value('p50Ms')}, slowest ${value('maxMs')}`],
    ['To the ticket', `p99 ${value('confirmP99Ms')}`, `p50 ${value('confirmP50Ms')}, slowest ${value('confirmMaxMs')}`],
  ];
  // The progress counts the lost orders as waiting, because only the check finds out.
  const backlog = orders.lost ? `orders besides the ${formatNumber(orders.lost)} lost` : 'orders';
  const facts: (Fact | false)[] = [
    ...buyerFacts(test),
    ...(test.spike ? spikeFacts(test, test.spike) : []),
    ...(rehearsal ? rehearsalFacts(test, rehearsal) : [...rates, ...speeds]),
    [
      'Peak backlog',
      value('maxBacklog'),
      'drainMs' in figures ? `${backlog}, drained in ${value('drainMs')}` : backlog,
    ],
    'workersInDatabase' in figures && [
      'In PostgreSQL',
      `${(figures['workersInDatabase'] ?? 0).toFixed(2)} workers`,
      `on average${figures['longestQueryMs'] ? `; longest query seen ${value('longestQueryMs')}` : ''}`,
    ],
    Boolean(figures['limitedPayments']) && ['Provider', value('limitedPayments'), 'payments met its rate limit'],
  ];
  return facts.filter((fact) => fact !== false);
}

/** The remarks count some of the reasons, so they need not add up. */
function buyerFacts({ buyers, figures }: TestResult): Fact[] {
  const remark = (reasons: Readonly<Record<string, string>>): string =>
    listOf(
      Object.entries(reasons).flatMap(([name, what]) =>
        figures[name] ? `${formatNumber(figures[name])} ${what}` : [],
      ),
      'and',
    );
  const failed: Fact = [
    'Failed',
    optional(figures['failedBuyers']),
    remark({
      noResponseBuyers: 'without a response',
      // A stored run counts them as failed.
      ...(!buyers?.notSent && { dropped: 'not sent' }),
      acceptedAfterLeaving: 'accepted after leaving',
    }),
  ];
  if (buyers === null) return [failed];
  // Buyers who shop try again after a taken seat or a declined card, and may then get a ticket.
  const hasOthers = (figures['leftBuyers'] ?? 0) + (figures['soldOutBuyers'] ?? 0) < buyers.turnedAway;
  const ownReasons = {
    leftBuyers: 'left without paying',
    soldOutBuyers: 'found no free seat',
    ...(hasOthers && { takenSeats: 'requests for a taken seat', declinedCards: 'cards declined' }),
  };
  const unfinished: Fact[] =
    buyers.unfinished > 0 ? [['Still waiting', formatNumber(buyers.unfinished), 'or lost']] : [];
  return [
    ['Got a ticket', formatNumber(buyers.ticket), `of ${plural(figures['buyers'] ?? 0, 'buyer')}`],
    ['Turned away', formatNumber(buyers.turnedAway), remark(ownReasons)],
    failed,
    ['Lost', formatNumber(buyers.lost), 'after their order was accepted'],
    ...unfinished,
    ...(buyers.notSent ? [['Not sent', formatNumber(buyers.notSent), 'a limit of the generator'] as const] : []),
  ];
}

const NEVER = '"Never" means that the percentile falls on a buyer who got no ticket, or whose order was not accepted.';

function limitSection({ thresholds }: TestResult): Section {
  const rows = thresholds.map((one) => [
    `${saleLabel(one.name)} (${one.name})`,
    foundText(one),
    requirementText(one),
    one.held ? '✓ met' : '✗ missed',
  ]);
  return { title: 'Limits', guide: NEVER, table: [['figure', 'value', 'limit', 'result'], ...rows] };
}

function failureSection({ failures }: TestResult): Section {
  const rows = failures.map((one) => [
    one.reason,
    formatNumber(one.requests),
    formatNumber(one.buyers),
    one.explanation,
  ]);
  const guide = 'Each retry counts as a request. A seat that is taken or a declined card is not a failure.';
  return { title: 'Failures', guide, style: 'text', table: [['reason', 'requests', 'buyers', 'meaning'], ...rows] };
}

function stepSection({ steps }: TestResult): Section {
  const rows = steps.map((step) => [
    ...[step.offeredPerSecond, step.ackedPerSecond, step.confirmedPerSecond, step.maxBacklog].map(optional),
    ...[step.p50Ms, step.p99Ms].map(formatMs),
    step.held ? '✓ held' : `✗ ${step.missed.map(({ name }) => saleLabel(name)).join(', ')}`,
  ]);
  const header = ['buyers/s', 'accepted/s', 'confirmed/s', 'backlog', 'p50', 'p99', 'limits'];
  return {
    title: 'Steps of the search',
    guide: 'A step that missed a limit was tried twice.',
    table: [header, ...rows],
  };
}

function memberSections(test: TestResult, maxRows: number): Section[] {
  const { workers, partitions, brokers, processes } = test;
  // The times of a single API are those of the whole test.
  const apis = test.apis.length > 1 ? test.apis : [];
  const numbers = (own: readonly number[]): string =>
    own.length > MAX_LISTED_PARTITIONS ? `${own.length} of them` : own.join(', ') || 'none';
  const shown = notablePartitions(partitions, maxRows);
  return [
    {
      title: 'Workers',
      guide: `A worker is busy while it has undecided seats. That and its time per seat are estimates from the times of its decisions. ${TWO_TIMES}`,
      table: [
        ['worker', 'partitions', 'records', 'busy', 'per seat', 'wait (typical / slow)'],
        ...workers.map(({ name, partitions: own, share, busyShare, msPerSeat, wait }) => [
          ...[name, numbers(own), percent(share), percent(busyShare), time(msPerSeat), times(wait)],
        ]),
      ],
    },
    {
      title: 'Partitions',
      guide: `The leader is that of the beginning, and the wait lasts from the response to the decision. ${TWO_TIMES}`,
      table: [
        ['partition', 'leader', 'records', 'share', 'acknowledged (typical / slow)', 'wait (typical / slow)'],
        ...shown.map(({ name, leader, records, share, acknowledgement, wait }) => [
          ...[name, leader ?? '–', formatNumber(records), percent(share)],
          ...[acknowledgement, wait].map(times),
        ]),
      ],
      notes:
        shown.length < partitions.length
          ? [`These are the busiest and the slowest of ${plural(partitions.length, 'partition')}.`]
          : [],
    },
    {
      title: 'Brokers',
      guide: `A record counts for the broker that led its partition when it was accepted. The test sends each of several brokers a probe a few times a second, which needs no other broker. The probe ends with its response or its failure. A broker is behind if, among those that respond, it alone lacks records of a partition. That is left out if a broker was away. ${TWO_TIMES}`,
      table: [
        ['broker', 'led records', 'probe (typical / slow)', 'behind'],
        ...brokers.map((one) => [one.name, percent(one.share), times(one.response), percent(one.behindShare)]),
      ],
    },
    {
      title: 'APIs',
      guide: `An API can use one core. ${TWO_TIMES}`,
      table: [
        ['API', 'orders', 'response (typical / slow)'],
        ...apis.map(({ name, share, response }) => [name, percent(share), times(response)]),
      ],
    },
    {
      title: 'Processes',
      guide: 'CPU time per accepted order, and the part of a core in the busiest three seconds.',
      table: [
        ['process', 'CPU per order', 'of a core'],
        ...processes.map(({ name, cpuMsPerOrder, peakCores }) => [name, time(cpuMsPerOrder), percent(peakCores)]),
      ],
    },
  ];
}

function notablePartitions(partitions: TestResult['partitions'], maxRows: number): TestResult['partitions'] {
  if (partitions.length <= maxRows) return partitions;
  const topBy = (read: (one: (typeof partitions)[number]) => number | undefined) =>
    partitions.toSorted((a, b) => (read(b) ?? 0) - (read(a) ?? 0)).slice(0, maxRows / 3);
  const notable = [
    topBy((one) => one.records),
    topBy((one) => one.acknowledgement?.slowMs),
    topBy((one) => one.wait?.slowMs),
  ];
  return partitions.filter((one) => notable.flat().includes(one));
}

/** If there are too many events, the failed requests, the shortest gaps between tickets, and then the latest ones are left out. */
function timelineSection({ timeline }: TestResult, maxRows: number): Section {
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
  const rank = ({ type, fromMs, toMs }: SaleEvent): number =>
    type === 'no-ticket' ? 1 / ((toMs ?? Infinity) - fromMs) : Number(type === 'failures');
  const kept = timeline.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxRows);
  const rows = timeline
    .filter((event) => kept.includes(event))
    .map(({ fromMs, toMs, text, setting }) => [
      `${seconds(fromMs)}${toMs === null ? '' : `–${seconds(toMs)}`} s`,
      toMs === null ? '' : `${(Number(seconds(toMs)) - Number(seconds(fromMs))).toFixed(1)} s`,
      setting ? `${text} (${setting})` : text,
    ]);
  const omitted = timeline.length - rows.length;
  return {
    title: 'Timeline',
    guide: 'The time counts from the first buyer. What concerns the brokers is accurate to about half a second.',
    style: 'text',
    table: [['time', 'lasted', 'event'], ...(rows.length > 0 ? rows : [['', '', 'The test recorded no event.']])],
    notes: omitted > 0 ? [`The JSON has ${plural(omitted, 'further event')}.`] : [],
  };
}

const OUTCOMES: Readonly<Record<keyof BuyerCounts, string>> = {
  ticket: 'got a ticket',
  turnedAway: 'turned away',
  failed: 'failed',
  lost: 'lost',
  unfinished: 'still waiting',
  notSent: 'not sent',
};

const COLUMNS = {
  confirmP50Ms: 'ticket p50',
  confirmP99Ms: 'p99',
  p50Ms: 'response p50',
  p99Ms: 'p99',
  maxBacklog: 'peak backlog',
  drainMs: 'drained in',
  noTicketMs: 'no ticket for',
  confirmedPerSecond: 'confirmed',
  limitPerSecond: 'held',
  mostSoldMs: '90 % sold',
  soldOutMs: 'sold out',
  requestsPerBuyer: 'requests per buyer',
};

/** A fan has the ticket only when the page shows it, and waits for the response as one of the steps. */
const COLUMNS_OF_FANS = { payToTicketP50Ms: 'ticket p50', payToTicketP99Ms: 'p99' };
const OF_ORDERS = /^(confirmP|p)\d+Ms$/;

type Row = Omit<ValueRow, 'value' | 'repeat'>;

/** `first` is the heading of the first column. */
function rowSections(first: string, rows: readonly Row[]): Section[] {
  const table = (columns: readonly (readonly [heading: string, cell: (row: Row) => string])[]): Table => [
    [first, ...columns.map(([heading]) => heading)],
    ...rows.map((row) => [row.label, ...columns.map(([, cell]) => cell(row))]),
  ];
  const hasFans = rows.some((row) => 'errorFans' in row.figures);
  const outcomes = Object.entries(OUTCOMES)
    .filter(
      ([name]) =>
        !['unfinished', 'notSent'].includes(name) || rows.some(({ buyers }) => buyers?.[name as keyof BuyerCounts]),
    )
    .map(([name, heading]) => [heading, (row: Row) => optional(row.buyers?.[name as keyof BuyerCounts])] as const);
  const ofStoredRun = [
    ['failed', ({ figures }: Row) => optional(figures['failedBuyers'])],
    ['lost orders', ({ lost }: Row) => optional(lost)],
  ] as const;
  const figures = Object.entries({ ...COLUMNS_OF_FANS, ...COLUMNS })
    .filter(([name]) => !(hasFans && OF_ORDERS.test(name)) && rows.some((row) => name in row.figures))
    .map(
      ([name, heading]) =>
        [heading, (row: Row) => (name in row.figures ? formatValue(name, row.figures[name] ?? 0) : '–')] as const,
    );
  return [
    { title: 'Limits', guide: NEVER, table: limitTable(first, rows) },
    { title: 'Buyers', guide: '', table: table(rows.some(({ buyers }) => buyers) ? outcomes : ofStoredRun) },
    { title: 'Figures', guide: '', table: table(figures) },
  ];
}

/** The first row has the limits. One that differs between the other rows is in their cells instead. */
function limitTable(first: string, rows: readonly Row[]): Table {
  // The missed ones come first, because a phone shows only the first columns.
  const all = rows.flatMap(({ thresholds }) => thresholds).sort((a, b) => Number(a.held) - Number(b.held));
  const names = new Set(all.map(({ name }) => name));
  const columns = [...names].map((name) => {
    const limits = rows.map(({ thresholds }) => thresholds.filter((one) => one.name === name));
    const required = limits.map((own) => listOf(own.map(requirementText), 'and'));
    const [shared = '', ...others] = new Set(required.filter(Boolean));
    const cells = limits.map((own, index) => {
      if (own[0] === undefined) return '–';
      const limit = others.length > 0 ? ` (must be ${required[index]})` : '';
      return `${own.every(({ held }) => held) ? '✓' : '✗'} ${foundText(own[0])}${limit}`;
    });
    return [saleLabel(name), others.length > 0 ? '' : shared, ...cells];
  });
  const results = [
    [first, 'passed'],
    ['must be', ''],
    ...rows.map(({ label, met }) => [label, met ? '✓ yes' : '✗ no']),
  ];
  const table = results.map((row, index) => [...row, ...columns.map((column) => column[index] ?? '')]);
  return names.size > 0 ? table : table.toSpliced(1, 1);
}
