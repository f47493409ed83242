import { join } from 'node:path';
import type { StageProcess } from '@seatlog/view-contracts';
import { FileTail } from './file-tail.ts';
import { isProblem, parseLogLine } from './log-lines.ts';

const MAX_READ_BYTES = 256 * 1024;
const MAX_TEXT_LENGTH = 300;

/** The latest warning or error that each process has logged since the demo was ready (L14). */
export class LastErrors {
  readonly #folder: string;
  readonly #logs = new Map<string, { readonly tail: FileTail; error?: StageProcess['lastError'] }>();

  constructor(dataDirectory: string, names: readonly string[]) {
    this.#folder = join(dataDirectory, 'logs');
    for (const name of names) this.of(name);
  }

  of(name: string): StageProcess['lastError'] {
    const log = this.#logs.get(name) ?? { tail: new FileTail(join(this.#folder, `${name}.log`)) };
    // The first read skips what is there already.
    const entry = log.tail
      .read(this.#logs.has(name) ? MAX_READ_BYTES : 0)
      .map(parseLogLine)
      .findLast(isProblem);
    this.#logs.set(name, log);
    if (entry !== undefined) log.error = { at: entry.at ?? Date.now(), text: entry.text.slice(0, MAX_TEXT_LENGTH) };
    return log.error;
  }
}
