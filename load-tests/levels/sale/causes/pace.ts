/**
 * Names what set the pace of a rehearsal, from where the time of its fans went. Pure.
 *
 * Behind a queue, orders are fast whatever limits the sale, so their times do not show it. A fan in the queue therefore
 * counts as waiting for whatever limited the queue in that second.
 */
import { type Bottleneck, type Cause, isBrokerOutage } from '../../../engine/run-folder/attempt.ts';
import type { Pace } from '../../../engine/run-folder/rehearsal.ts';
import { duration, formatNumber } from '../../../engine/statistics/numbers.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { type FanTime, fanTimeOf, type MeasuredFans, type Use } from './fan-time.ts';
import type { ShopSigns } from './measured-sale.ts';
import { remedyForApi } from './sentences.ts';

/** A part for which the average fan waited less than this has not held the sale up, however briefly fans shop. */
const MIN_WAIT_MS = 2000;
/** A sale that comes this close to the provider's limit would gain little from anything else. */
const NEAR_LIMIT_SHARE = 0.8;
const FIND = 'The shop may take more, and `--pace find` says how much.';
const NO_LONG_WAIT = 'The fans set the pace, because no single part of the shop kept them waiting for long.';

/** The uses of time by who causes them. */
const USES_OF = {
  fans: ['shopping', 'seats', 'baskets'],
  queue: ['growth', 'setting', 'first-orders', 'shoppers', 'operator', 'unknown'],
  workers: ['workers'],
  api: ['api'],
  provider: ['provider'],
} as const satisfies Record<string, readonly Use[]>;

type Part = keyof typeof USES_OF;
type QueueUse = (typeof USES_OF.queue)[number];
/** `subject` names the fan whom the times describe. */
type JudgedTime = FanTime & { readonly subject: string };
type Signs = ShopSigns & { readonly hasFlags?: boolean };

const QUEUE_SENTENCES: Readonly<Record<QueueUse, string>> = {
  growth: 'The queue set the pace, because its automatic pace is cautious.',
  setting: 'The queue kept to the pace that was set.',
  'first-orders': 'The queue set the pace, because it admits few fans until the first orders are confirmed.',
  shoppers: 'The queue set the pace, because it had reached its limit of fans who shop at the same time.',
  operator: 'The queue set the pace, because the operator had capped or paused it.',
  unknown: "The queue set the pace. The booking API's /metrics did not say what it waited for.",
};
const RAISED_BY_A_PACE: readonly QueueUse[] = ['growth', 'setting', 'unknown'];

export function paceOf(bottleneck: Bottleneck, signs: Signs, fans: MeasuredFans): Pace {
  const causes = [bottleneck, ...(bottleneck.others ?? [])];
  if (causes.some(({ type }) => type === 'generator'))
    return {
      setBy: 'generator',
      text: 'The load generator could not keep up, so this sale does not show what the shop can do.',
    };
  const time = timeOf(fans, causes);
  const { maxPaymentRate = 0 } = signs;
  const isAtRateLimit = maxPaymentRate > 0 && (fans.figures['pacePerSecond'] ?? 0) >= NEAR_LIMIT_SHARE * maxPaymentRate;
  const longest = longestPart(time);
  // During an outage, fans seem to wait for whichever part waits for the brokers.
  if (
    isBrokerOutage(bottleneck) &&
    causes.every((one) => isBrokerOutage(one) || one.cause === 'waiting-room') &&
    longest !== 'fans' &&
    longest !== 'queue'
  )
    return { setBy: 'brokers', text: 'The brokers set the pace, because orders had to wait for them.' };
  const setBy = longest !== 'fans' && isAtRateLimit && time.meanMs.provider >= MIN_WAIT_MS ? 'provider' : longest;
  const isRateLimited =
    isAtRateLimit ||
    causes.some(({ cause }) => cause === 'provider-limit') ||
    fans.seconds.some(({ admission }) => admission?.limit === 'provider' && maxPaymentRate > 0);
  const sentences =
    setBy === 'fans' || setBy === 'queue'
      ? saleSentences(setBy, time)
      : [...partSentences(setBy, time, signs, isRateLimited), ...basketSentences(time)];
  return { setBy, text: sentences.join(' ') };
}

/** The few fans whose payments failed can wait longer than all others together, but they do not hold the sale up. */
function timeOf(fans: MeasuredFans, causes: readonly Cause[]): JudgedTime {
  const provider = causes.find(({ type }) => type === 'provider');
  const time = fanTimeOf(fans, provider ? 'provider' : 'api');
  const typicalMs = fans.figures['orderP50Ms'];
  if (provider?.cause !== 'failure' || typicalMs === undefined || typicalMs >= time.meanMs.provider)
    return { ...time, subject: 'The average fan' };
  const subject = 'Apart from the failed payments, the average fan';
  return { ...time, meanMs: { ...time.meanMs, provider: typicalMs }, subject };
}

const msOf = ({ meanMs }: FanTime, part: Part): number => sum(USES_OF[part].map((use) => meanMs[use]));

/** The part for which fans waited longest, unless they caused more of their time themselves. */
function longestPart(time: FanTime): Part {
  const others = ['queue', 'workers', 'api', 'provider'] as const;
  const longest = others.reduce((a, b) => (msOf(time, b) > msOf(time, a) ? b : a));
  return msOf(time, longest) > Math.max(msOf(time, 'fans'), MIN_WAIT_MS) ? longest : 'fans';
}

/** Empty unless abandoned baskets took most of the sale. */
function basketSentences({ basketsMs, saleMs }: FanTime): string[] {
  if (basketsMs <= saleMs / 2) return [];
  return [
    `Most of the time went to abandoned baskets: the queue waited ${duration(basketsMs)} for their seats, which no pace shortens.`,
  ];
}

/** For a sale that no part of the shop has held up. */
function saleSentences(setBy: 'fans' | 'queue', time: JudgedTime): string[] {
  const { meanMs, subject } = time;
  const waitedMs = sum(Object.values(meanMs)) - msOf(time, 'fans');
  const seats = meanMs.seats + meanMs.baskets;
  const ofSeats = seats < MIN_WAIT_MS ? '' : `, and ${duration(seats)} for seats that other fans had`;
  const average = `${subject} shopped for ${duration(meanMs.shopping)}, and waited ${duration(waitedMs)} for the shop and its queue${ofSeats}.`;
  const baskets = basketSentences(time);
  if (baskets.length > 0) return baskets;
  if (setBy === 'fans') {
    if (waitedMs > msOf(time, 'fans')) return [NO_LONG_WAIT, average];
    const use = meanMs.baskets > meanMs.shopping + meanMs.seats ? 'abandoned baskets' : 'shopping';
    return [`The fans set the pace, because most of their time went to ${use}.`, average];
  }
  const use = USES_OF.queue.reduce<QueueUse>((a, b) => (meanMs[b] > meanMs[a] ? b : a), 'growth');
  return [QUEUE_SENTENCES[use], average, ...(RAISED_BY_A_PACE.includes(use) ? [FIND] : [])];
}

function partSentences(part: 'workers' | 'api' | 'provider', time: JudgedTime, signs: Signs, isRateLimited: boolean) {
  const waited = `${time.subject} waited ${duration(time.meanMs[part])}`;
  const shopped = `and shopped for ${duration(time.meanMs.shopping)}.`;
  if (part === 'workers')
    return [
      'The workers set the pace, because they could not confirm orders faster.',
      `${waited} for them, ${shopped}`,
    ];
  const wait = `${waited} for it, ${shopped}`;
  if (part === 'api')
    return ['The booking API set the pace, because requests waited for it.', wait, remedyForApi(signs).text];
  const { maxPaymentRate = 0 } = signs;
  return [
    `The ${isRateLimited ? 'rate limit of the ' : ''}payment provider set the pace, so more machines would not sell faster.`,
    wait,
    ...(maxPaymentRate > 0 ? [`Its limit allows ${formatNumber(maxPaymentRate)} orders per second.`] : []),
  ];
}
