import { InvalidArgumentError } from '@commander-js/extra-typings';
import { HARMS } from '@seatlog/recovery/harms';
import { commaSeparated } from '../arguments.ts';

/** Parses the value of `--accept`. */
export function harmNames(text: string, previous: readonly string[] = []): readonly string[] {
  const names = commaSeparated(text, previous);
  if (names.every((name) => Object.hasOwn(HARMS, name))) return names;
  throw new InvalidArgumentError(`Use ${Object.keys(HARMS).join(', ')}.`);
}
