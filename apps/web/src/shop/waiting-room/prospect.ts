/** What a waiting buyer can expect (Q8). Pure. */
import type { Place } from '@seatlog/contracts';
import { peopleAhead } from '@seatlog/contracts/queue-progress';

/** The wait is a range around the estimate, because the pace changes. The page learns of its turn only at a poll. */
const RANGE = { low: 0.5, high: 1.8, pollMs: 5000 };
/** The number of turns is an estimate. Near its limit, the page would otherwise alternate between two prospects. */
const MARGIN = 0.85;

export type Prospect =
  /** The turn is expected between these times of the server. */
  | { readonly type: 'turn'; readonly from: number; readonly to: number }
  /** `uncertain`: the free seats may run out first. `in-baskets`: they have, but some may come back. */
  | { readonly type: 'unknown' | 'uncertain' | 'in-baskets' | 'unlikely' };

/** `shown` is the previous result. Its range only narrows as long as it contains the estimate, so the wait does not jump. */
export function prospectOf(place: Place, shown: Prospect): Prospect {
  const { outlook, phase, now } = place.queue;
  if (outlook === undefined || place.state !== 'waiting') return { type: 'unknown' };
  const ahead = peopleAhead(place);
  if (ahead >= outlook.possibleTurns * (shown.type === 'unlikely' ? MARGIN : 1)) return { type: 'unlikely' };
  if (ahead >= outlook.likelyTurns * (shown.type === 'turn' ? 1 : MARGIN))
    return { type: outlook.likelyTurns === 0 ? 'in-baskets' : 'uncertain' };
  if (phase === 'paused' || outlook.isPaceUnknown) return { type: 'unknown' };
  const ms = (1000 * (ahead + 1)) / outlook.turnsPerSecond;
  const from = now + RANGE.low * ms;
  const to = now + RANGE.high * ms + RANGE.pollMs;
  if (shown.type !== 'turn' || now + ms < shown.from || now + ms > shown.to) return { type: 'turn', from, to };
  return { ...shown, to: Math.min(shown.to, to) };
}
