/** The rehearsal to run after a search for the pace has run out of fans or seats. Pure. */
import type { Plan } from '../../run/plan/plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { FoundPace } from '../../run/run-folder/rehearsal.ts';
import { MAX_BUYERS, MAX_SEATS } from '../shop/sale-stack.ts';
import { stepSeconds } from './pace-step.ts';

/** A whole search admits about as many fans as this many steps at the pace that has held so far. */
const STEPS = 10;
/** Assumed if no step has held. */
const MODEST_PACE = 50;
const SEATS_PER_FAN = 2;
const ARRIVAL_FLAGS = ['fans', 'rate', 'stages', 'arrivals', 'speed', 'profile', 'start-at'];

export function largerSale(
  { command, load }: Pick<Plan, 'command' | 'load'>,
  { rate, seconds, think }: Pick<Settings, 'rate' | 'seconds' | 'think'>,
  { limit, heldPerSecond }: FoundPace,
): FoundPace['larger'] {
  if (limit !== 'fans' && limit !== 'seats') return undefined;
  const needed = Math.max(2 * Number(rate) * seconds, STEPS * stepSeconds(think) * (heldPerSecond || MODEST_PACE));
  const fans = Math.min(MAX_BUYERS, Number(needed.toPrecision(2)));
  const seats = Math.min(MAX_SEATS, SEATS_PER_FAN * fans);
  // The hall cannot grow any further, but shorter steps need fewer seats.
  const shorter = seats < SEATS_PER_FAN * fans && { think: `${Math.round(think / 2)}ms` };
  const flags = { fans, ...(load?.target === undefined ? { seats } : { event: 'LARGER-EVENT' }), ...shorter };
  const names = [...ARRIVAL_FLAGS, 'event', ...Object.keys(flags)].join('|');
  // A value can be quoted, alone or together with its flag.
  const replaced = new RegExp(` (?:--(?:${names})[ =]|(?='--(?:${names})=))(?:'[^']*'|\\\\'|[^ '])+`, 'g');
  const added = Object.entries(flags).map(([name, value]) => `--${name} ${value}`);
  return { fans, seats, command: [command.replace(replaced, ''), ...added].join(' ') };
}
