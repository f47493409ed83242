/** What a load test checks before it starts, because it would otherwise fail only after the sale. */
import { accessSync, constants, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Plan } from '@seatlog/load-tests';
import { errorMessage } from '@seatlog/runtime';
import { OperationError, UsageError } from '../failures.ts';

/**
 * The processes of a temporary shop inherit the limit. With fewer than `start`, its broker has no room for the topics. With
 * fewer than `crowd`, its API can run out of connections to the buyers, the provider and its stores.
 */
const MIN_OPEN_FILES = { start: 64, crowd: 1024 };
const RAISE = 'raise it with `ulimit -n 65536`, which may need root';

/** Deletes the file of an earlier run, because a CI server would take it for the result of a run that is refused. */
export function clearJunitFile(file: string | undefined): void {
  if (file === undefined) return;
  try {
    mkdirSync(dirname(file), { recursive: true });
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isDirectory()) throw new Error(`${file} is a folder`);
    accessSync(stats ? file : dirname(file), constants.W_OK);
    if (stats?.isFile()) rmSync(file);
  } catch (error) {
    throw new UsageError(`--junit cannot be written: ${errorMessage(error)}`, 'name a file, such as reports/load.xml');
  }
}

/** Refuses only a limit with which no shop starts. Otherwise it warns, because the buyers need not all be there at once. */
export function checkOpenFiles({ load, cells }: Plan, maxFiles: number, warn: (line: string) => void): void {
  const limit = `The limit of open files is ${maxFiles}`;
  const hasOwnShop = load?.target === undefined;
  if (hasOwnShop && maxFiles < MIN_OPEN_FILES.start)
    throw new OperationError(`${limit}, and a temporary shop cannot start with so few.`, RAISE);
  const fans = Math.max(
    ...cells.map(({ settings: { profile, rate, seconds } }) => (profile === 'fans' ? Number(rate) * seconds : 0)),
  );
  if (fans > maxFiles) warn(`! ${limit}, and each fan needs one. If fans fail, ${RAISE}.`);
  else if (hasOwnShop && maxFiles < MIN_OPEN_FILES.crowd)
    warn(`! ${limit}, which is too few for many buyers at once. If requests fail, ${RAISE}.`);
}
