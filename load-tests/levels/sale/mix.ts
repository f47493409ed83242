/** Shares of special buyers among all arrivals, from 0 to 1. */
import { CommandError } from '@seatlog/local-stack';
import { InputError, parseNumber, trimSpaces } from '@seatlog/runtime';

export interface Mix {
  /** Buyers that request two seats. All others request one. */
  readonly pairs: number;
  /** Buyers that request one of the few popular seats. Most of them are rejected. */
  readonly popular: number;
  readonly declined: number;
  /** In the profile `page`: buyers who let the shop choose, and who leave without paying. */
  readonly best: number;
  readonly leaving: number;
}

export const defaultMix: Mix = { pairs: 0.5, popular: 0, declined: 0, best: 0.5, leaving: 0.1 };

export function parseMix(text: string): Mix {
  return { ...defaultMix, ...parseShares('--mix', text, Object.keys(defaultMix) as (keyof Mix)[]) };
}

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
