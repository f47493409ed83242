import {
  type Calibration,
  capacityOf,
  type CapacityPlan,
  type Check,
  type Forecast,
  formatNumber,
  formatPercent,
  plural,
  type Role,
  roles,
  type Sale,
} from '@seatlog/load-tests';
import { table } from '../table.ts';

const OVERLOAD_EFFECTS: Readonly<Record<Role, string>> = {
  'booking-api': 'Requests then fail and are repeated. More processes help.',
  'reservation-worker': 'Confirmations are then late. More workers and partitions help.',
  broker:
    'Requests then time out. More brokers help with orders, but the queue has one partition and needs faster cores.',
  redis: 'Buyers then cannot hold seats. More nodes in a Redis Cluster help.',
  postgres: 'Confirmations are then late. A larger database server helps.',
};

/** More digits would suggest a precision that the model does not have. */
const about = (value: number): string => formatNumber(Number(value.toPrecision(2)));
const duration = (seconds: number): string => (seconds < 120 ? `${about(seconds)} s` : `${about(seconds / 60)} min`);

function section(title: string, lines: readonly (string | false)[]): string[] {
  return ['', title, ...lines.filter((line) => line !== false).map((line) => `  ${line}`)];
}

export function planLines(sale: Sale, plan: CapacityPlan, calibration: Calibration): string[] {
  const { machines, coresPerMachine, firstLimit, processLimit, outages, forecast } = plan;
  const size = `${plural(machines, 'machine')} with ${plural(coresPerMachine, 'core')}`;
  return [
    `${plural(sale.buyers, 'buyer')} in ${duration(sale.seconds)} for ${plural(sale.seats, 'seat')}:`,
    plan.onOneMachine.failedRequests === 0
      ? `one machine like the calibrated one is enough for the orders and the queue. To survive failures, plan for ${size}.`
      : `plan for ${size}.`,
    ...(forecast.failedRequests > 0 || processLimit.buyers < sale.buyers
      ? ['Even then, requests fail: see what breaks first.']
      : []),
    ...(firstLimit.cause === 'provider' && firstLimit.buyers < sale.buyers
      ? ['The payment provider sets the pace of this sale, and more machines do not help.']
      : []),
    ...section('What it takes', resourceLines(sale, plan)),
    ...section('What buyers experience', experienceLines(sale, forecast)),
    ...section('What breaks first', [...providerLines(sale, plan), ...limitLines(processLimit)]),
    ...section(
      `If one process is down for ${plan.outageSeconds} s at its busiest time`,
      roles.map((role) => `${role.padEnd(20)}${damageText(outages[role])}`),
    ),
    ...section('What this is based on', [
      `${formatPercent(sale.rush)} of the buyers arrive in the first ${duration(sale.seconds / 10)}. They take ${sale.shoppingSeconds} s to buy ${plural(sale.seatsPerOrder, 'seat')}.`,
      `${formatPercent(sale.abandoned)} of the baskets expire, and ${formatPercent(sale.declined)} of the cards are declined. See --help to change this.`,
      ...calibrationLines(calibration),
      'Latencies show only the order of magnitude.',
      'Figures for several machines are extrapolated from CPU times.',
      'The model leaves out pages, files, live seat maps and mails. Without a CDN, it therefore cannot say whether',
      'the machines suffice, and a sale can take longer than shown. A rehearsal includes them:',
      '  seatlog load --target URL --event ID --fans N --seconds N',
    ]),
  ];
}

function resourceLines(sale: Sale, plan: CapacityPlan): (string | false)[] {
  const { processes, utilization, forecast } = plan;
  const rows = roles.map((role) => [
    role,
    role === 'postgres' ? 1 : processes[role],
    processes[role],
    formatPercent(utilization[role]),
  ]);
  return [
    ...table({ SERVICE: 19, PROCESSES: 10, CORES: 6, 'PEAK LOAD': 0 }, [
      ...rows,
      ['all others', null, plan.otherCores, null],
    ]),
    `reservation-events needs ${plan.partitions} partitions. Put the brokers on different machines.`,
    processes.postgres > plan.coresPerMachine && `PostgreSQL needs a larger machine, with ${processes.postgres} cores.`,
    sale.cache &&
      forecast.maxWaiting > 0 &&
      `A CDN or nginx must serve the pages, the seat maps, and ${about(forecast.peakPollsPerSecond)} polls of the queue per second.`,
    `With everything on the calibrated machine, ${damageText(plan.onOneMachine)}.`,
  ];
}

function experienceLines(sale: Sale, forecast: Forecast): (string | false)[] {
  const { orders, turnedAway, maxWaiting, stillWaiting, mostlySoldSeconds, soldOutSeconds } = forecast;
  return [
    `About ${about(orders)} buyers get seats${turnedAway > 0 ? `, and ${about(turnedAway)} find none` : ''}.`,
    maxWaiting === 0
      ? 'Nobody waits in a queue.'
      : `Up to ${about(maxWaiting)} wait in the queue. Those who get a turn typically wait ${duration(forecast.typicalWaitSeconds)}.`,
    stillWaiting > 0 && `${about(stillWaiting)} are still waiting after a day. Raise --max-shoppers.`,
    `The shop accepts up to ${about(forecast.peakOrdersPerSecond)} orders per second.`,
    `An order takes ${about(forecast.p50Ms)} ms (p99: ${about(forecast.p99Ms)} ms), plus the network and ${about(sale.providerLatency)} ms at the payment provider.`,
    mostlySoldSeconds !== null && `95 % of the seats are sold after ${duration(mostlySoldSeconds)}.`,
    soldOutSeconds === null
      ? 'The event does not sell out.'
      : `The event is sold out after ${duration(soldOutSeconds)}.`,
    forecast.failedRequests > 0 && `${damageText(forecast)}.`,
  ];
}

function providerLines(sale: Sale, { firstLimit, forecast, withoutProviderLimit }: CapacityPlan): (string | false)[] {
  if (firstLimit.cause !== 'provider') return [];
  const limited = forecast.mostlySoldSeconds;
  const unlimited = withoutProviderLimit.mostlySoldSeconds;
  return [
    `The payment provider is at its limit of ${formatNumber(sale.providerLimit)} requests per second from about ${about(firstLimit.buyers)} buyers. An order takes two.`,
    `${sale.waitingRoom ? 'Buyers then wait longer' : 'Payments then fail and are repeated'}. Ask the provider for a higher limit.`,
    limited !== null &&
      unlimited !== null &&
      limited > unlimited &&
      `Without the limit, 95 % of the seats would be sold after ${duration(unlimited)}.`,
    'The next limit:',
  ];
}

function limitLines({ cause, buyers }: CapacityPlan['processLimit']): string[] {
  if (cause === null) return [`No process is saturated with up to ${about(buyers)} buyers.`];
  if (cause === 'queue') return [`The queue is full at ${about(buyers)} buyers. Later ones get no place.`];
  return [`${cause} is saturated at about ${about(buyers)} buyers.`, OVERLOAD_EFFECTS[cause]];
}

function damageText({ failedRequests, gaveUp, maxBacklogSeconds }: Forecast): string {
  const effects = [
    failedRequests > 0 && `${about(failedRequests)} requests fail`,
    gaveUp > 0 && `${about(gaveUp)} buyers give up`,
    maxBacklogSeconds >= 1 && `confirmations are up to ${duration(maxBacklogSeconds)} late`,
  ];
  return effects.filter((effect) => effect !== false).join(' and ') || 'the capacity is sufficient';
}

function calibrationLines(calibration: Calibration): string[] {
  const { machine, measuredAt, warnings } = calibration;
  return [
    `Calibrated on ${measuredAt.slice(0, 10)}: ${plural(machine.cores, 'core')} (${machine.cpu}) accept ${about(capacityOf(calibration))} orders per second.`,
    ...warnings.map((warning) => `Warning about the calibration: ${warning}`),
  ];
}

export function checkLines(check: Check, calibration: Calibration): string[] {
  const row = (name: string, { forecast, measured, attempts, error, ok }: Check['p99Ms']) => [
    name,
    formatNumber(forecast),
    formatNumber(measured),
    `${ok ? '✓' : '✗'} ${error > 0 ? '+' : ''}${formatPercent(error)}`,
    attempts.map((value) => formatNumber(value)).join('  '),
  ];
  const rows = [row('accepted orders per second', check.ordersPerSecond), row('p99 of an order in ms', check.p99Ms)];
  return [
    ...table({ FIGURE: 27, FORECAST: 9, MEASURED: 9, ERROR: 9, ATTEMPTS: 0 }, rows),
    '',
    'The audit of the sale passed.',
    ...check.warnings.map((warning) => `Warning about the sale: ${warning}`),
    ...calibrationLines(calibration),
  ];
}
