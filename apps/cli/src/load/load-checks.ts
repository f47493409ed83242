/** What a load test checks before it starts, because it would otherwise fail only after the sale. */
import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { callerPath, type Plan } from '@seatlog/load-tests';
import { errorMessage } from '@seatlog/runtime';
import { OperationError, UsageError } from '../failures.ts';

/** The API of a temporary shop has connections to the buyers, the provider and its stores, and inherits the limit. */
const MIN_OPEN_FILES = 1024;
const RAISE = 'raise it with `ulimit -n 65536`, which may need root';

/** Leaves the file as it is, because a CI server would take an empty one for a broken result. */
export function checkJunitFile(name: string | undefined): void {
  if (name === undefined) return;
  const file = callerPath(name);
  try {
    mkdirSync(dirname(file), { recursive: true });
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) throw new Error(`${file} is a folder`);
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch (error) {
    throw new UsageError(`--junit cannot be written: ${errorMessage(error)}`, 'name a file, such as reports/load.xml');
  }
}

/** Only warns of a large rehearsal, because its fans need not all be there at once. */
export function checkOpenFiles({ load, cells }: Plan, maxFiles: number, warn: (line: string) => void): void {
  const limit = `The limit of open files is ${maxFiles}`;
  if (load?.target === undefined && maxFiles < MIN_OPEN_FILES)
    throw new OperationError(`${limit}, and a temporary shop needs ${MIN_OPEN_FILES}.`, RAISE);
  const fans = Math.max(
    ...cells.map(({ settings: { profile, rate, seconds } }) => (profile === 'fans' ? Number(rate) * seconds : 0)),
  );
  if (fans > maxFiles) warn(`! ${limit}, and each fan needs one. If fans fail, ${RAISE}.`);
}
