/** The guided experiments (L25): their questions, their steps, and what theory expects of each step. Pure. */
import { priceOfAcksAll, STALL_MS } from '@seatlog/load-tests';
import { median, sum } from '@seatlog/load-tests/instruments';
import { REPLICA_DISTANCES } from '@seatlog/view-contracts';
import type { Experiment, ExperimentStep, SaleSettings, StagedSale } from '@seatlog/contracts';
import { HOLD_BEFORE_KILL_MS } from './leader-faults.ts';
import { SATURATION } from './spike-outcome.ts';

/** A measured rate agrees with theory within this share. */
const TOLERANCE = 0.15;
/** A response time also contains CPU time. */
const TIME_TOLERANCE = 0.25;
/** Two rates are on different levels if one is this many times the other. The smallest step of theory is 1.5. */
const LEVEL_RATIO = 1.2;
const WORK_MS = 100;
const PER_WORKER = 1000 / WORK_MS;
const BUYERS = 30;
const DISTANT_BUYERS = 20;
const ROUND_TRIP_MS = 2 * REPLICA_DISTANCES['two-regions'];
const PRICE_MS = priceOfAcksAll(DISTANT_BUYERS, REPLICA_DISTANCES['two-regions']);

/** A step whose figure is `lost` kills the leader. */
export interface StepPlan extends Pick<ExperimentStep, 'name' | 'figure' | 'expected'> {
  readonly change?: SaleSettings;
  /** Only in the experiment on the log: how orders reach the database, and whether it stalls. */
  readonly storage?: { readonly usesLog: boolean; readonly stalls: boolean };
}

export interface ExperimentPlan extends Pick<Experiment, 'id' | 'question' | 'expectation' | 'rate' | 'settings'> {
  readonly title: string;
  readonly brokers: number;
  readonly steps: readonly StepPlan[];
  /** Gets the measured figure of each step, rounded. It is shown only if they agree with theory, or show its steps. */
  readonly answer: (figures: readonly number[], steps: readonly ExperimentStep[]) => string;
}

const PLAIN = {
  acks: 'all',
  key: 'seat',
  workPerSeatMs: 0,
  replicaDistanceMs: 0,
  providerLatencyMs: 0,
  providerLimit: 0,
} as const;

/** A partition is read by one worker at a time, and no more orders are confirmed than arrive. */
function confirms(busyWorkers: number): Pick<StepPlan, 'figure' | 'expected'> {
  const rate = Math.min(BUYERS, busyWorkers * PER_WORKER);
  const expected = { text: `${rate} per s`, min: rate * (1 - TOLERANCE), max: rate * (1 + TOLERANCE) };
  return { figure: 'confirmed', expected };
}

const SLOW = { brokers: 1, rate: BUYERS } as const;
const SLOW_SALE = `${BUYERS} buyers arrive per second. At ${WORK_MS} ms per seat, a worker confirms ${PER_WORKER} orders per second.`;
const HELD_ORDERS = (DISTANT_BUYERS * HOLD_BEFORE_KILL_MS) / 1000;

const STALLED_BUYERS = 20;
const PROMPT = { text: 'under 0.5 s', min: 0, max: 500 };
/** The typical buyer arrives in the middle of the stall, and then also waits for the inserts of the earlier ones. */
const STALLED = { text: `${STALL_MS / 2000} s or more`, min: (STALL_MS / 2) * (1 - TIME_TOLERANCE), max: 60_000 };

const costOfAcks = (addedMs: number): string =>
  addedMs > 0 ? `acks=all cost each buyer ${Math.round(addedMs)} ms.` : 'The cost of acks=all could not be measured.';

function answerOnLog([, without = 0, , withLog = 0]: readonly number[], steps: readonly ExperimentStep[]): string {
  const time = (ms: number): string =>
    ms < 1000 ? `${Math.round(ms)}\u00a0ms` : `${Math.round(ms / 100) / 10}\u00a0s`;
  const [direct = 0, , logged = 0, stalled = 0] = steps.map(({ result }) => result?.ticketMs);
  const price =
    Math.round(logged) > Math.round(direct)
      ? `The price is a later ticket: without a stall, it took ${time(logged)} instead of ${time(direct)}.`
      : 'The price, a later ticket, was too small to measure.';
  return `The log keeps the shop responding. In the stall, buyers had a response after ${time(withLog)} instead of ${time(without)}, but their tickets still took ${time(stalled)}. ${price}`;
}

export const EXPERIMENTS: readonly ExperimentPlan[] = [
  {
    id: 'log',
    title: 'With and without the log',
    question: 'What does the log do for buyers when the database stalls?',
    expectation: `${STALLED_BUYERS} buyers arrive per second. Twice, a real lock stops PostgreSQL from storing orders for ${STALL_MS / 1000} s. Without the log, expect buyers to wait for the rest of the stall. With it, expect a response at once, and the ticket later.`,
    brokers: 1,
    rate: STALLED_BUYERS,
    settings: PLAIN,
    steps: [
      { name: 'No log', storage: { usesLog: false, stalls: false }, figure: 'response', expected: PROMPT },
      { name: 'No log, stall', storage: { usesLog: false, stalls: true }, figure: 'response', expected: STALLED },
      { name: 'Log', storage: { usesLog: true, stalls: false }, figure: 'response', expected: PROMPT },
      { name: 'Log, stall', storage: { usesLog: true, stalls: true }, figure: 'response', expected: PROMPT },
    ],
    answer: answerOnLog,
  },
  {
    ...SLOW,
    id: 'idle-workers',
    title: 'More workers than partitions',
    question: 'Do four workers sell faster than two, on two partitions?',
    expectation: `${SLOW_SALE} Each partition is read by only one worker, so expect the two new workers to stay idle.`,
    settings: { ...PLAIN, workPerSeatMs: WORK_MS, partitions: 2, workers: 2 },
    steps: [
      { name: '2 workers', ...confirms(2) },
      { name: '4 workers', change: { workers: 4 }, ...confirms(2) },
    ],
    answer: ([two, four]) =>
      `No. Two workers confirmed ${two} orders per second, and four confirmed ${four}. A sale needs at least as many partitions as workers.`,
  },
  {
    ...SLOW,
    id: 'more-partitions',
    title: 'More partitions',
    question: `How many partitions do ${BUYERS} buyers per second need?`,
    expectation: `${SLOW_SALE} Four workers run, but each needs a partition. Expect ${PER_WORKER} more orders per second from each partition, up to ${BUYERS}.`,
    settings: { ...PLAIN, workPerSeatMs: WORK_MS, partitions: 1, workers: 4 },
    steps: [
      { name: '1 partition', ...confirms(1) },
      { name: '2 partitions', change: { partitions: 2 }, ...confirms(2) },
      { name: '4 partitions', change: { partitions: 4 }, ...confirms(4) },
    ],
    answer: () =>
      `Three at least, and better four. At ${WORK_MS} ms each, ${BUYERS} orders per second keep three workers busy all the time, and each worker needs a partition. The fourth keeps the wait short. For another sale, multiply its seats per second by the seconds per seat.`,
  },
  {
    ...SLOW,
    id: 'hot-key',
    title: 'A hot key',
    question: 'Do twelve partitions help if all orders have the same key?',
    expectation: `${SLOW_SALE} The key selects the partition. With the event as the key, expect one partition to get all orders, and one of four workers to do all the work.`,
    settings: { ...PLAIN, workPerSeatMs: WORK_MS, partitions: 12, workers: 4 },
    steps: [
      { name: 'Key: seat', ...confirms(4) },
      { name: 'Key: event', change: { key: 'event' }, ...confirms(1) },
    ],
    answer: ([seat, event]) =>
      `No. The workers confirmed ${seat} orders per second with the seat as the key, and ${event} with the event, as if there were one partition. Choose a key that has many values.`,
  },
  {
    id: 'acks',
    title: 'acks=all or 1, across regions',
    question: 'What does acks=all cost across two regions, and what does it save?',
    expectation: `A round trip between the brokers takes ${ROUND_TRIP_MS} ms. acks=all waits for the followers' next fetch, and then for one round trip. Later, the leader gets ${DISTANT_BUYERS} orders per second for ${HOLD_BEFORE_KILL_MS / 1000} s without its followers, and dies. Expect only acks=1 to lose them.`,
    brokers: 3,
    rate: DISTANT_BUYERS,
    settings: { ...PLAIN, acks: '1', minIsr: 2, partitions: 1, replicaDistanceMs: ROUND_TRIP_MS / 2 },
    steps: [
      {
        name: 'acks=1',
        figure: 'response',
        expected: { text: `under ${ROUND_TRIP_MS} ms`, min: 0, max: ROUND_TRIP_MS },
      },
      {
        name: 'acks=all',
        change: { acks: 'all' },
        figure: 'added',
        expected: {
          text: `+${Math.round(PRICE_MS)} ms`,
          min: PRICE_MS * (1 - TIME_TOLERANCE),
          max: PRICE_MS * (1 + TIME_TOLERANCE),
        },
      },
      { name: 'Kill, acks=all', figure: 'lost', expected: { text: '0 lost', min: 0, max: 0 } },
      {
        name: 'Kill, acks=1',
        change: { acks: '1' },
        figure: 'lost',
        expected: { text: `about ${HELD_ORDERS} lost`, min: HELD_ORDERS / 2, max: HELD_ORDERS * 1.5 },
      },
    ],
    answer: ([, added = 0, , lost]) =>
      `${costOfAcks(added)} In return, the killed leader lost no accepted order. With acks=1, it lost ${lost}.`,
  },
];

/**
 * Returns whether a reading after `since` shows only the orders of the last moment, which are always unread. On a busy machine,
 * the committed offsets never come that close, so it is also enough if less than a second's orders lack their ticket.
 */
export function hasCaughtUp(
  { group, tickets }: Pick<StagedSale, 'group' | 'tickets'>,
  since: number,
  rate: number,
): boolean {
  const latest = tickets.at(-1);
  if (latest !== undefined && latest.at > since && latest.backlog < rate) return true;
  return group !== null && group.at > since && sum(group.partitions.map(({ backlog }) => backlog)) < rate / 3;
}

/** Returns whether the latest two seconds are after `since`, and the shop has accepted most orders of both. */
export function isAccepting({ seconds }: Pick<StagedSale, 'seconds'>, since: number, rate: number): boolean {
  const latest = seconds.slice(-2).filter(({ at }) => at > since);
  return (
    latest.length === 2 &&
    latest.every(({ accepted, failures }) => accepted >= rate / 4 && accepted > sum(Object.values(failures)))
  );
}

/** Returns the median of the buyers' times. A buyer who has failed counts like the slowest of the others. */
export function typicalTime(timesMs: readonly number[], failed: number): number {
  return median([...timesMs, ...Array<number>(failed).fill(Math.max(...timesMs))]);
}

/** A busy machine shifts all rates. They still answer the question if they rise, fall and stay level as theory says. */
function showsSteps({ rate }: ExperimentPlan, steps: readonly ExperimentStep[]): boolean {
  const direction = (from: number, to: number): number =>
    Number(to > from * LEVEL_RATIO) - Number(from > to * LEVEL_RATIO);
  return steps.every(({ figure, expected, result }, index) => {
    if (figure !== 'confirmed' || !result?.value || (result.accepted ?? rate) < (1 - TOLERANCE) * rate) return false;
    const previous = steps[index - 1];
    if (!previous?.result) return true;
    return direction(previous.result.value, result.value) === direction(previous.expected.max, expected.max);
  });
}

/** Says only what was measured. A loss that must not happen comes before everything else. */
export function conclusionOf(
  plan: ExperimentPlan,
  steps: readonly ExperimentStep[],
  wasSaturated: boolean,
): readonly [Experiment['state'], string] {
  const differing = steps.flatMap(({ result, ...step }) => (result?.agrees === false ? { ...step, ...result } : []));
  const [first] = differing;
  const figures = steps.map(({ result }) => Math.round(result?.value ?? 0));
  if (first === undefined) return ['agrees', plan.answer(figures, steps)];
  if (showsSteps(plan, steps)) {
    const caveat = 'The rates marked with ≠ differ from theory, but the steps compare as it predicts.';
    return ['agrees', [plan.answer(figures, steps), caveat, ...(wasSaturated ? [SATURATION] : [])].join(' ')];
  }
  const broken = differing.find(({ figure, expected }) => figure === 'lost' && expected.max === 0);
  if (broken !== undefined)
    return [
      'failed',
      `A guarantee is broken: the killed leader lost ${broken.value} of the orders that were accepted with acks=all. No busy machine may cause that, so please report it.`,
    ];
  const added = steps.find(({ figure }) => figure === 'added')?.result?.value;
  if (differing.some(({ figure, value }) => figure === 'lost' && value === 0))
    return [
      'differs',
      `${costOfAcks(added ?? 0)} The kills are inconclusive: even with acks=1, the leader had accepted no order that its followers lacked. Try it again.`,
    ];
  const { accepted = plan.rate } = first;
  const lost = steps.findLast(({ figure }) => figure === 'lost')?.result?.value;
  const sentences = [
    added !== undefined && costOfAcks(added),
    // Whether orders are lost does not depend on the speed of the machine.
    lost !== undefined && `With acks=all, the killed leader lost no accepted order. With acks=1, it lost ${lost}.`,
    'The figures marked with ≠ differ from theory.',
    accepted < (1 - TOLERANCE) * plan.rate &&
      `The shop accepted only ${Math.round(accepted)} of ${plan.rate} orders per second.`,
    wasSaturated ? `${SATURATION} Close other programs, and try it again.` : 'Try it again.',
  ];
  return ['differs', sentences.filter((sentence) => sentence !== false).join(' ')];
}
