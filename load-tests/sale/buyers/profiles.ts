/** How buyers arrive and what they do. */
import { CommandError, InputError, parseNumber, trimSpaces } from '@seatlog/runtime';
import type { Profile as Ramp } from '../../run/generator/arrival-schedule.ts';
import type { Settings } from '../../run/plan/settings.ts';

export interface Profile {
  readonly ramp: Ramp;
  /** `distinct`: each buyer wants other seats. `zipf`: the n-th seat is wanted 1/n as often as the first. */
  readonly choice: 'distinct' | 'zipf';
  /** Default number of seats. Without it, there are enough for all buyers. */
  readonly seats?: number;
  /** Shares of the buyers that cancel their order immediately, and that hold seats without buying them. */
  readonly cancelling: number;
  readonly abandoning: number;
  /** Requests for the seat list per buyer. */
  readonly readers: number;
  /** Requests for the progress of the waiting room that each buyer sends after its order. */
  readonly polls: number;
  /** Buyers go through the waiting room, which is off otherwise. */
  readonly queues?: true;
  /** Buyers fill a basket, think and retry. */
  readonly shops?: true;
}

const constant: Profile = { ramp: 'constant', choice: 'distinct', cancelling: 0, abandoning: 0, readers: 0, polls: 0 };

export const profiles: Readonly<Record<Settings['profile'], Profile>> = {
  constant,
  peak: { ...constant, ramp: 'spike' },
  'opening-rush': { ...constant, ramp: 'spike', seats: 5000 },
  'hot-seat': { ...constant, seats: 1 },
  zipf: { ...constant, choice: 'zipf' },
  'polling-storm': { ...constant, seats: 5000, readers: 10 },
  'abandoned-holds': { ...constant, abandoning: 0.5 },
  'cancel-and-rebuy': { ...constant, cancelling: 0.75 },
  soak: { ...constant, cancelling: 0.5, abandoning: 0.1 },
  queue: { ...constant, seats: 5000, queues: true },
  'queue-polls': { ...constant, seats: 1, polls: 10 },
  page: { ...constant, queues: true, shops: true },
  fans: { ...constant, queues: true, shops: true },
};

/** Whether each buyer opens a connection and orders at once. That costs the generator as much as it costs the API. */
export function isSpike({ crowd, profile }: Pick<Settings, 'crowd' | 'profile'>): boolean {
  return crowd === 'on' && profiles[profile].queues !== true;
}

/** These profiles are about buyers who compete for few seats. */
export function isMeantToSellOut({ profile }: Pick<Settings, 'profile'>): boolean {
  return profile === 'fans' || profiles[profile].seats !== undefined || profiles[profile].choice === 'zipf';
}

/** Returns null if the free seats are enough. */
export function sellOutWarning(settings: Settings, buyers: number, freeSeats: number): string | null {
  const { leaving, popular, declined } = parseMix(settings.mix);
  const { shops, cancelling, abandoning } = profiles[settings.profile];
  const buying = shops ? 1 - leaving : (1 - cancelling) * (1 - abandoning) * (1 - popular) * (1 - declined);
  const wanted = Math.round(buyers * buying * seatsPerOrder(settings));
  if (isMeantToSellOut(settings) || isSpike(settings) || wanted <= freeSeats) return null;
  const free = `${freeSeats} ${freeSeats === 1 ? 'is' : 'are'} free`;
  return `! The hall will sell out: ${Math.ceil(buyers)} buyers want about ${wanted} seats, and ${free}. Use a larger hall or fewer buyers.`;
}

/** Shares of special buyers among all arrivals, from 0 to 1. */
export interface Mix {
  /** Buyers that request two seats. */
  readonly pairs: number;
  /** Only with a driver: buyers that request four seats. */
  readonly fours: number;
  /** Buyers that request one of the few popular seats. Most of them are rejected. */
  readonly popular: number;
  readonly declined: number;
  /** In the profiles `page` and `fans`: buyers who let the shop choose, and who leave without paying. */
  readonly best: number;
  readonly leaving: number;
  /** In the profile `fans`: the part of the time of the arrivals that lies before the opening of the sale. */
  readonly early: number;
  /** Fans who come through the front page. The others follow a link to their date. */
  readonly front: number;
}

export const defaultMix: Mix = {
  pairs: 0.5,
  popular: 0,
  declined: 0,
  best: 0.5,
  leaving: 0.1,
  early: 0.1,
  front: 0,
  fours: 0,
};
const MIX_OF_TOUR: Mix = { ...defaultMix, front: 0.2 };

export function parseMix(text: string, dates = 1): Mix {
  return {
    ...(dates > 1 ? MIX_OF_TOUR : defaultMix),
    ...parseShares('--mix', text, Object.keys(defaultMix) as (keyof Mix)[]),
  };
}

/** The mean. */
export function seatsPerOrder({ mix }: Pick<Settings, 'mix'>): number {
  const { pairs, fours } = parseMix(mix);
  return 1 + pairs + 3 * fours;
}

export const hasSeveralSeats = (settings: Pick<Settings, 'mix'>): boolean => seatsPerOrder(settings) > 1;

/** Shares can be joined by `+`, because a comma separates the values of a matrix. */
export function parseShares<Name extends string>(
  flag: string,
  text: string,
  names: readonly Name[],
): Partial<Record<Name, number>> {
  const shares: Partial<Record<Name, number>> = {};
  for (const part of text.split(/[,+]/)) {
    const [typed, value = ''] = part.split('=').map(trimSpaces);
    const name = names.find((each) => each === typed);
    if (name === undefined)
      throw new CommandError(`${flag} ${part}: unknown share. Available shares: ${names.join(', ')}`);
    try {
      shares[name] = parseNumber(value, { min: 0, max: 1 });
    } catch (error) {
      throw error instanceof InputError
        ? new CommandError(`${flag} ${part}: a share must be a number from 0 to 1`)
        : error;
    }
  }
  return shares;
}
