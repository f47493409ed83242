/**
 * Names what set the pace of a rehearsal. Pure.
 *
 * Behind a queue, orders are fast whatever limits the sale, so their times do not show it. The waiting room therefore
 * counts which limit decided each of its rounds. Without those counts, the verdict on the orders decides.
 */
import type { Bottleneck } from '../../../engine/run-folder/attempt.ts';
import type { Pace } from '../../../engine/run-folder/rehearsal.ts';
import { formatNumber } from '../../../engine/statistics/numbers.ts';
import type { ShopSigns } from './measured-sale.ts';
import { remedyForApi } from './sentences.ts';

/** Fans who wait for less than this were admitted about as they arrived. */
const MIN_TURN_MS = 3000;
/** A queue that admitted fewer fans than this share of the orders only handed out the last seats. */
const MIN_ADMITTED_SHARE = 0.25;
/** Of the rounds that admit fans at some rate. Those that wait for seats do not count, because every sale ends with them. */
const MIN_SHARE_OF_ROUNDS = 0.25;
/** A queue that had admitted a fan for every seat within fewer rounds would gain little from a higher pace. */
const MIN_PACED_ROUNDS = 10;
/** A sale that comes this close to the provider's limit would gain little from anything else. */
const NEAR_LIMIT_SHARE = 0.8;
/** If the slowest baskets took this long, requests waited for the API. A basket needs neither the provider nor a worker. */
const WAITING_BASKET_MS = 1000;
const FIND = 'The shop may take more, and `--pace find` says how much.';

const PACES = {
  provider: {
    setBy: 'provider',
    text: 'The rate limit of the payment provider set the pace, so more machines would not sell faster.',
  },
  api: { setBy: 'api', text: 'The booking API set the pace, because requests waited for it.' },
  workers: { setBy: 'workers', text: 'The workers set the pace, because they could not confirm orders faster.' },
  shoppers: {
    setBy: 'queue',
    text: 'The queue set the pace, because it had reached its limit of fans who shop at the same time.',
  },
  seats: { setBy: 'queue', text: 'The queue set the pace, because it admits only as many fans as will find seats.' },
  operator: { setBy: 'queue', text: 'The queue set the pace, because the operator had capped or paused it.' },
  growth: { setBy: 'queue', text: `The queue set the pace, because its automatic pace is cautious. ${FIND}` },
  setting: { setBy: 'queue', text: `The queue kept to the pace that was set. ${FIND}` },
  unknown: {
    setBy: 'queue',
    text: `The queue set the pace. The booking API's /metrics did not say what it waited for. ${FIND}`,
  },
  generator: {
    setBy: 'generator',
    text: 'The load generator could not keep up, so this sale does not show what the shop can do.',
  },
  fans: { setBy: 'fans', text: 'The fans set the pace, because the shop served them as fast as they came.' },
} as const satisfies Record<string, Pace>;

type Limit = keyof typeof PACES;

export function paceOf(
  bottleneck: Bottleneck,
  signs: ShopSigns & { readonly hasFlags?: boolean },
  figures: Readonly<Record<string, number>>,
): Pace {
  const { admissionRounds = {}, maxPaymentRate = 0 } = signs;
  const { pacePerSecond = 0, basketP99Ms = 0 } = figures;
  if (maxPaymentRate > 0 && pacePerSecond >= NEAR_LIMIT_SHARE * maxPaymentRate)
    return {
      ...PACES.provider,
      text: `${PACES.provider.text} The limit allows ${formatNumber(maxPaymentRate)} orders per second.`,
    };
  const causes = [bottleneck, ...(bottleneck.others ?? [])];
  const has = (...names: string[]): boolean => causes.some(({ cause = '' }) => names.includes(cause));
  if (causes.some(({ type }) => type === 'generator')) return PACES.generator;
  const hasQueued = haveFansQueued(figures);
  const limit = hasQueued ? mainLimit(admissionRounds) : undefined;
  const ofApi = { ...PACES.api, text: `${PACES.api.text} ${remedyForApi(signs).text}` };
  const haveRequestsWaited = has('gate') || basketP99Ms >= WAITING_BASKET_MS;
  if (limit === 'api' && !signs.reportsPace && !haveRequestsWaited) return PACES.growth;
  if (limit !== undefined) return limit === 'api' ? ofApi : PACES[limit];
  if (has('provider-limit')) return PACES.provider;
  if (bottleneck.isBehind) return PACES.workers;
  if (has('cpu', 'gate') && (haveRequestsWaited || !hasQueued)) return ofApi;
  return hasQueued ? PACES.unknown : PACES.fans;
}

function haveFansQueued({ turnP99Ms = 0, admittedFans = 0, orders = 0 }: Readonly<Record<string, number>>): boolean {
  return turnP99Ms >= MIN_TURN_MS && admittedFans >= MIN_ADMITTED_SHARE * orders;
}

function mainLimit(rounds: Readonly<Record<string, number>>): Limit | undefined {
  const countOf = (limit: Limit): number => rounds[limit] ?? 0;
  const mostOf = (...limits: Limit[]): Limit => limits.reduce((a, b) => (countOf(b) > countOf(a) ? b : a));
  const ofShop = mostOf('provider', 'api', 'workers', 'shoppers', 'operator');
  const ofQueue = countOf('growth') + countOf('setting') + (rounds['first-orders'] ?? 0) + (rounds['arrivals'] ?? 0);
  if (countOf(ofShop) > MIN_SHARE_OF_ROUNDS * (countOf(ofShop) + ofQueue)) return ofShop;
  if (ofQueue < MIN_PACED_ROUNDS && countOf('seats') > ofQueue) return 'seats';
  return ofQueue > 0 ? mostOf('growth', 'setting') : undefined;
}
