/** The answers to an organiser's questions, with which the report of a rehearsal begins. */
import type { LoadPlan } from '../engine/plan/load-plan.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { FAN_STEPS, MOST_ORDERS_SHARE, type Rehearsal } from '../engine/run-folder/rehearsal.ts';
import { judgeThresholds } from '../engine/statistics/load-figures.ts';
import { mostSoldMsOf } from '../engine/statistics/most-sold.ts';
import { duration } from '../engine/statistics/numbers.ts';
import { capitalize, formatMs, formatNumber, formatPercent, plural } from './labels.ts';
import type { Table } from './tables.ts';

const PACE_NAMES = {
  fans: 'the fans',
  queue: 'the queue',
  provider: 'the provider',
  api: 'the API',
  workers: 'the workers',
  brokers: 'the brokers',
  generator: 'the generator',
};

function unsoldText({ seats: { free, held } }: Rehearsal): string {
  if (free === null) return 'the seat list was not read at the end';
  if (free === 0) return held ? `${plural(held, 'seat')} stayed in baskets or undecided orders` : 'no seat stayed free';
  return `${plural(free, 'seat')} stayed free${held ? `, and ${formatNumber(held)} in baskets or undecided orders` : ''}`;
}

/** Returns when every seat was taken, unless the hall was sold out at that moment too. */
const takenEarlierMs = ({ allTakenMs, soldOutMs }: Attempt['figures']): number | undefined =>
  allTakenMs === soldOutMs ? undefined : allTakenMs;

/** The first one leads the report. The end of the sale comes second, because one slow fan can delay it. */
export function saleSentences(attempt: Attempt, rehearsal: Rehearsal): string[] {
  const ms = mostSoldMsOf(attempt);
  const end = endSentence(attempt, rehearsal);
  if (ms === undefined || ms === attempt.figures['lastTicketMs']) return [end];
  const orders = attempt.figures['failedBuyers'] ? 'successful orders' : 'orders';
  return [`${formatPercent(MOST_ORDERS_SHARE)} of the ${orders} had their tickets after ${duration(ms)}.`, end];
}

function endSentence({ counts, figures: { soldOutMs, lastTicketMs } }: Attempt, rehearsal: Rehearsal): string {
  const fans = plural(counts.offered, 'fan');
  const seats = plural(rehearsal.seats.bought, 'seat');
  const { dates } = rehearsal;
  const halls = dates === undefined ? 'The hall was' : `All ${dates.length} dates were`;
  if (soldOutMs !== undefined) return `${halls} sold out after ${duration(soldOutMs)}: ${fans} came for ${seats}.`;
  if (lastTicketMs === undefined) return 'No fan got a ticket.';
  const buyers = counts.acked < counts.offered ? `${formatNumber(counts.acked)} of ${fans}` : fans;
  return `${buyers} bought ${seats} in ${duration(lastTicketMs)}. ${capitalize(unsoldText(rehearsal))}.${soldOutDatesText(rehearsal)}`;
}

function soldOutDatesText({ dates, seats }: Rehearsal): string {
  if (dates === undefined || seats.free === null) return '';
  const soldOut = dates.filter((date) => date.seats.free === 0 && date.seats.held === 0).length;
  return ` ${soldOut || 'None'} of the ${dates.length} dates sold out.`;
}

/** Empty unless fans went without a seat, and no queue decided who. */
export function raceSentence({ counts, figures: { queuedBuyers, soldOutBuyers } }: Attempt): string {
  if (queuedBuyers || !soldOutBuyers) return '';
  return `No queue opened, so the fans raced for the seats, and ${formatNumber(soldOutBuyers)} of ${formatNumber(counts.offered)} found none. A lower \`WAITING_ROOM_THRESHOLD\` opens a queue for a crowd of this size.`;
}

/** Returns a sentence for each thing that went wrong for fans, with the name of its step. */
export function fanTroubles(load: LoadPlan, attempt: Attempt, { errors, gaveUpBecause }: Rehearsal): string[] {
  const { counts, figures } = attempt;
  const some = (count = 0): string => `${formatNumber(count)} of ${plural(counts.offered, 'fan')}`;
  const missed = judgeThresholds(load.thresholds, attempt).filter(({ held }) => !held);
  const slow = Object.entries(FAN_STEPS).flatMap(([step, { name }]) => {
    const { value, limit = 0 } = missed.find((one) => one.name === `${step}P99Ms`) ?? {};
    if (!value || errors.some((one) => one.step === step)) return [];
    return {
      excess: value / limit,
      text: `${capitalize(name)} was too slow: the slowest 1 % took ${formatMs(value)} or more, and the limit is ${formatMs(limit)}.`,
    };
  });
  return [
    ...errors.map(
      ({ step, fans, explanation }) => `${some(fans)} saw an error while ${FAN_STEPS[step].name}: ${explanation}.`,
    ),
    ...slow.sort((a, b) => b.excess - a.excess).map(({ text }) => text),
    ...(gaveUpBecause === null ? [] : [`${some(figures['failedBuyers'])} gave up: ${gaveUpBecause}.`]),
  ];
}

export function rehearsalFacts({ figures, counts, seconds }: Attempt, rehearsal: Rehearsal) {
  const {
    soldOutMs,
    lastSeatsMs = 0,
    pacePerSecond,
    errorFans = 0,
    failedBuyers = 0,
    earlyFans = 0,
    admittedFans,
    unsentMails,
  } = figures;
  const wait = (label: string, name: string, since: string, otherwise: string) => {
    const p50 = figures[`${name}P50Ms`];
    const p99 = figures[`${name}P99Ms`] ?? 0;
    if (p50 === undefined) return { label, value: '–', remark: otherwise };
    return { label, value: duration(p50), remark: `median ${since}; 99 % within ${duration(p99)}` };
  };
  const mail = wait(
    'Mail',
    'mail',
    'after the ticket',
    unsentMails === undefined ? "not measured, which needs the shop's database" : 'none was sent',
  );
  const hasPace = rehearsal.pace !== undefined && pacePerSecond !== undefined;
  const takenMs = takenEarlierMs(figures);
  return [
    takenMs !== undefined
      ? {
          label: 'Sold or abandoned',
          value: `after ${duration(takenMs)}`,
          remark: soldOutMs === undefined ? unsoldText(rehearsal) : `sold out after ${duration(soldOutMs)}`,
        }
      : soldOutMs === undefined
        ? { label: 'Sold out', value: rehearsal.seats.free === null ? 'unknown' : 'no', remark: unsoldText(rehearsal) }
        : {
            label: 'Sold out',
            value: `after ${duration(soldOutMs)}`,
            remark: `the last 5 % took ${duration(lastSeatsMs)}`,
          },
    {
      label: 'Fans',
      value: formatNumber(counts.offered),
      remark: `within ${duration(1000 * seconds)}; ${earlyFans === 0 ? 'none' : formatNumber(earlyFans)} before the sale opened`,
    },
    {
      label: 'Saw an error',
      value: plural(errorFans, 'fan'),
      remark:
        failedBuyers === 0
          ? 'nobody gave up'
          : `${formatNumber(failedBuyers)} gave up${errorFans === 0 ? ' without seeing one' : ''}`,
    },
    hasPace
      ? {
          label: 'Pace',
          value: `${formatNumber(pacePerSecond)} orders/s`,
          remark: `set by ${PACE_NAMES[rehearsal.pace.setBy]}`,
        }
      : { label: 'Pace', value: '–', remark: 'too few orders' },
    wait('First screen', 'firstScreen', 'after the click', 'no fan saw one'),
    wait(
      'Their turn',
      'turn',
      admittedFans ? `of the ${plural(admittedFans, 'fan')} whom the queue admitted` : 'in the queue',
      figures['queuedBuyers'] ? 'no fan was admitted' : 'no fan had to queue',
    ),
    wait('Ticket', 'payToTicket', 'after pressing Pay', 'no fan got one'),
    unsentMails ? { ...mail, remark: `${mail.remark}; ${plural(unsentMails, 'order')} without a mail` } : mail,
  ];
}

export function fanStepTable({ figures, rehearsal }: Attempt): Table {
  if (rehearsal === undefined) return [];
  const rows = Object.entries(FAN_STEPS).map(([step, { name }]) => [
    name,
    ...[figures[`${step}P50Ms`], figures[`${step}P99Ms`]].map((ms) => (ms === undefined ? '–' : formatMs(ms))),
    formatNumber(rehearsal.errors.find((one) => one.step === step)?.fans ?? 0),
  ]);
  return [['Step', 'median', 'p99', 'fans with an error'], ...rows];
}

/** Empty for a single date. With more than `maxDates`, it shows the most and the least popular ones. */
export function dateTable({ rehearsal }: Attempt, maxDates = Infinity): Table {
  const rows = (rehearsal?.dates ?? []).map(({ eventId, fans, seats, turnP50Ms, lastTicketMs }) => [
    eventId,
    ...[fans, seats.bought, seats.free].map((count) => (count === null ? '–' : formatNumber(count))),
    ...[turnP50Ms, lastTicketMs].map((ms) => (ms === null ? '–' : duration(ms))),
  ]);
  const omitted = rows.length - maxDates;
  if (omitted > 1) rows.splice(maxDates / 2, omitted, [`${omitted} more`, '', '', '', '', '']);
  return rows.length === 0 ? [] : [['Date', 'fans', 'seats bought', 'free', 'median wait', 'last ticket'], ...rows];
}
