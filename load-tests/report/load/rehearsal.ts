/** The sentences, figures and tables that only the report of a rehearsal has. Pure. */
import {
  FAN_STEPS,
  type FoundPace,
  MOST_ORDERS_SHARE,
  type PaceStep,
  QUEUE_LIMITS,
  type Rehearsal,
} from '../../run/run-folder/rehearsal.ts';
import { MIN_FANS, MIN_ORDERS } from '../../run/statistics/fan-cpu.ts';
import { duration } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { capitalize, formatNumber, formatPercent, optional, plural } from '../labels.ts';
import type { Section } from '../report.ts';
import type { Fact } from './sections.ts';
import type { TestResult } from './test-result.ts';

type Test = Pick<TestResult, 'figures' | 'orders'>;

const STEP_RESULTS: Readonly<Record<NonNullable<PaceStep['reason']>, string>> = {
  errors: 'requests failed',
  slow: 'steps of the fans were slow',
  brake: `the queue reported its limit as ${QUEUE_LIMITS['api']}`,
  workers: `the queue reported its limit as ${QUEUE_LIMITS['workers']}`,
  provider: `the queue reported its limit as ${QUEUE_LIMITS['provider']}`,
  shoppers: `the queue reported its limit as ${QUEUE_LIMITS['shoppers']}`,
  operator: `the queue reported its limit as ${QUEUE_LIMITS['operator']}`,
};

const time = (ms: number | null | undefined): string => (typeof ms === 'number' ? duration(ms) : '–');

/** The end of the sale comes second, because one slow fan can delay it. */
export function rehearsalSentences(test: Test, rehearsal: Rehearsal): string[] {
  const { mostSoldMs, buyers = 0 } = test.figures;
  const errors = rehearsal.errors.map(
    ({ step, fans, explanation }) =>
      `${formatNumber(fans)} of ${plural(buyers, 'fan')} saw an error while ${FAN_STEPS[step].name}: ${explanation}.`,
  );
  const most = `${formatPercent(MOST_ORDERS_SHARE)} of the fans who bought had their tickets after ${time(mostSoldMs)}.`;
  return [...(mostSoldMs === undefined ? [] : [most]), endSentence(test, rehearsal), ...errors];
}

function unsoldText({ seats: { free, held } }: Rehearsal): string {
  if (free === null) return 'the seat list was not read at the end';
  return `${plural(free, 'seat')} stayed free, and ${formatNumber(held ?? 0)} in baskets or undecided orders`;
}

function endSentence({ figures: { buyers = 0, soldOutMs, lastTicketMs } }: Test, rehearsal: Rehearsal): string {
  const { dates } = rehearsal;
  const seats = plural(rehearsal.seats.bought, 'seat');
  const halls = dates === undefined ? 'The hall was' : `All ${dates.length} dates were`;
  if (soldOutMs !== undefined)
    return `${halls} sold out after ${duration(soldOutMs)}: ${plural(buyers, 'fan')} came for ${seats}.`;
  if (lastTicketMs === undefined) return 'No fan got a ticket.';
  return `Fans bought ${seats} in ${duration(lastTicketMs)}. ${capitalize(unsoldText(rehearsal))}.`;
}

export function foundPaceSentences({ pace, heldPerSecond, isLowerBound, limit, larger }: FoundPace): string[] {
  const answer =
    pace === null
      ? ['No pace held.']
      : [
          `The pace found is ${isLowerBound ? 'at least ' : ''}${plural(pace, 'order')} per second.`,
          `The shop held ${formatNumber(heldPerSecond)} per second${pace < heldPerSecond ? ', and the pace leaves a margin' : ''}.`,
        ];
  const end =
    limit === 'fans' || limit === 'seats'
      ? `the ${limit} ran out`
      : limit === 'shop'
        ? 'a step was too high'
        : STEP_RESULTS[limit];
  return [...answer, `The search ended when ${end}.`, ...(larger ? [`A larger search: \`${larger.command}\``] : [])];
}

export function rehearsalFacts({ figures }: Test, rehearsal: Rehearsal): Fact[] {
  const {
    buyers = 0,
    earlyFans = 0,
    soldOutMs,
    allTakenMs,
    lastSeatsMs,
    pacePerSecond,
    admittedFans = 0,
    unsentMails,
  } = figures;
  const wait = (label: string, name: string, since: string, otherwise: string): Fact => {
    const p50 = figures[`${name}P50Ms`];
    return [
      label,
      time(p50),
      p50 === undefined ? otherwise : `median ${since}; 99 % within ${time(figures[`${name}P99Ms`])}`,
    ];
  };
  const abandoned: Fact[] =
    allTakenMs === undefined || allTakenMs === soldOutMs
      ? []
      : [['Sold or abandoned', `after ${duration(allTakenMs)}`, 'every seat']];
  return [
    ['Fans', formatNumber(buyers), `${formatNumber(earlyFans)} before the sale opened`],
    soldOutMs === undefined
      ? ['Sold out', rehearsal.seats.free === null ? 'unknown' : 'no', unsoldText(rehearsal)]
      : ['Sold out', `after ${duration(soldOutMs)}`, `the last 5 % took ${time(lastSeatsMs)}`],
    ...abandoned,
    ['Orders', pacePerSecond === undefined ? '–' : `${formatNumber(pacePerSecond)}/s`, 'in the middle of the sale'],
    wait('First screen', 'firstScreen', 'after the click', 'no fan saw one'),
    wait(
      'Their turn',
      'turn',
      `of the ${plural(admittedFans, 'fan')} whom the queue admitted`,
      'no fan came from a queue',
    ),
    wait('Ticket', 'payToTicket', 'after pressing Pay', 'no fan got one'),
    wait('Told "sold out"', 'soldOutTold', 'wait during the sale', 'no fan was'),
    wait(
      'Mail',
      'mail',
      `after the ticket${unsentMails ? `, with ${formatNumber(unsentMails)} unsent` : ''}`,
      unsentMails === undefined ? 'not measured' : 'none was sent',
    ),
    ...cpuFacts(figures),
  ];
}

/** The test knows the CPU time only of a temporary shop. */
function cpuFacts({ cpuMsPerOrder, cpuMsPerWaitingFan, cpuMsPerBuyingFan }: Test['figures']): Fact[] {
  const fact = (label: string, ms: number | undefined, remark: string, otherwise: string): Fact => [
    label,
    time(ms),
    ms === undefined ? `needs ${otherwise}` : `at most, ${remark}`,
  ];
  if ((cpuMsPerOrder ?? cpuMsPerWaitingFan) === undefined) return [];
  return [
    fact(
      'CPU per waiting fan',
      cpuMsPerWaitingFan,
      'for the page and a place',
      `${plural(MIN_FANS, 'fan')} before the first orders`,
    ),
    fact(
      'CPU per buying fan',
      cpuMsPerBuyingFan,
      'for an order from the page to the ticket',
      `${plural(MIN_ORDERS, 'order')}, and half of the fans to buy`,
    ),
  ];
}

export function rehearsalSections({ figures }: Test, rehearsal: Rehearsal, maxRows: number): Section[] {
  const { errors, time: uses = [], dates = [], foundPace } = rehearsal;
  const paces = (foundPace?.steps ?? []).map(({ pace, seconds, enteredPerSecond, reason }) => [
    `${formatNumber(pace)}/s`,
    `${formatNumber(enteredPerSecond)}/s for ${seconds} s`,
    reason === null ? '✓ held' : `✗ ${STEP_RESULTS[reason]}`,
  ]);
  const steps = Object.entries(FAN_STEPS).map(([step, { name }]) => [
    name,
    ...[figures[`${step}P50Ms`], figures[`${step}P99Ms`]].map(time),
    formatNumber(errors.find((one) => one.step === step)?.fans ?? 0),
  ]);
  const ofDates = dates
    .slice(0, maxRows)
    .map(({ eventId, fans, seats, turnP50Ms, lastTicketMs }) => [
      ...[eventId, ...[fans, seats.bought, seats.free].map(optional)],
      ...[turnP50Ms, lastTicketMs].map(time),
    ]);
  const [largest] = uses.toSorted((a, b) => b.meanMs - a.meanMs);
  const totalMs = sum(uses.map(({ meanMs }) => meanMs));
  return [
    {
      title: 'Steps of the pace',
      guide: 'After a step that was too high, the shop had a rest.',
      style: 'text',
      table: [['pace', 'fans entered', 'result'], ...paces],
    },
    {
      title: 'The steps of a fan',
      guide: 'p99 is the time within which 99 of 100 fans finished a step, including their retries.',
      table: [['step', 'median', 'p99', 'fans with an error'], ...steps],
    },
    {
      title: 'Where the time of the fans went',
      guide: 'The time in the queue is divided by the limit of its pace that the booking API reported in each second.',
      table: [['part', 'mean of all fans'], ...uses.map(({ name, meanMs }) => [name, duration(meanMs)])],
      notes: largest
        ? [`The largest part is "${largest.name}", with ${duration(largest.meanMs)} of ${duration(totalMs)}.`]
        : [],
    },
    {
      title: 'Dates',
      guide: 'The first date is the most popular. A fan whose date is sold out does not try another one.',
      table: [['date', 'fans', 'seats bought', 'free', 'median wait', 'last ticket'], ...ofDates],
      notes: dates.length > maxRows ? [`These are the first ${maxRows} of ${dates.length} dates.`] : [],
    },
  ];
}
