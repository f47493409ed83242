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

export const defaultMix: Mix = { pairs: 0.5, popular: 0, declined: 0, best: 0, leaving: 0.1 };

/** Shares can be joined by `+`, because a comma separates the values of a matrix. */
export function parseMix(text: string): Mix {
  const mix: Record<keyof Mix, number> = { ...defaultMix };
  for (const part of text.split(/[,+]/)) {
    const [name = '', value = ''] = part.split('=').map(trimSpaces);
    if (!isShareName(name)) {
      throw new CommandError(`--mix ${part}: unknown share. Available shares: ${Object.keys(defaultMix).join(', ')}`);
    }
    try {
      mix[name] = parseNumber(value, { min: 0, max: 1 });
    } catch (error) {
      throw error instanceof InputError
        ? new CommandError(`--mix ${part}: a share must be a number from 0 to 1`)
        : error;
    }
  }
  return mix;
}

function isShareName(name: string): name is keyof Mix {
  return Object.hasOwn(defaultMix, name);
}
