/** Divides the time of the fans of a rehearsal among what they spent it on. Pure. */
import type { FanStep } from '@seatlog/shop-client';
import type { SeriesPoint } from '../../run/run-folder/attempt.ts';
import { FAN_STEPS, type FanTime, QUEUE_LIMITS } from '../../run/run-folder/rehearsal.ts';
import { sum } from '../../run/statistics/sum.ts';

/** `stepsMs` has the time of each step, added up over all fans. The other times are counted once a second. */
export function fanTimeOf(
  seconds: readonly SeriesPoint[],
  stepsMs: Readonly<Partial<Record<FanStep, number>>>,
): FanTime[] {
  const { page = 0, files = 0, place = 0, seatMap = 0, basket = 0, order = 0, ticket = 0 } = stepsMs;
  const fans = Math.max(1, sum(Object.values(seconds.at(-1)?.fans ?? {})));
  const shoppingMs = 1000 * sum(seconds.map((second) => second.fans?.shopping ?? 0));
  const totals: (readonly [name: string, ms: number])[] = [
    ['pages, files and a place', page + files + place],
    ...queueTimes(seconds),
    ['seat map and basket', seatMap + basket],
    ['choosing and thinking', Math.max(0, shoppingMs - seatMap - basket - order - ticket)],
    [FAN_STEPS.order.name, order],
    [FAN_STEPS.ticket.name, ticket],
  ];
  return totals.map(([name, ms]) => ({ name, meanMs: Math.round(ms / fans) }));
}

/** By the limit of the pace that the booking API reported last, because a busy API does not report every second. */
function queueTimes(seconds: readonly SeriesPoint[]): Map<string, number> {
  const times = new Map<string, number>();
  let name = 'waiting, no limit reported';
  for (const { fans, admission } of seconds) {
    const limit = admission?.limit;
    if (limit) name = `in the queue, limited by ${QUEUE_LIMITS[limit] ?? limit}`;
    if (fans?.waiting) times.set(name, (times.get(name) ?? 0) + 1000 * fans.waiting);
  }
  return times;
}
