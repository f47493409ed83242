import { closeSync, openSync, readSync, statSync } from 'node:fs';

const NEWLINE = 10;

/** Follows a file that another process appends lines to. The file may be missing, or be replaced by a shorter one. */
export class FileTail {
  readonly #file: string;
  #position = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** Returns the complete lines since the last call. Of more than `maxBytes`, it returns only the last ones. */
  read(maxBytes = Infinity): readonly string[] {
    const size = statSync(this.#file, { throwIfNoEntry: false })?.size ?? 0;
    if (size < this.#position) this.#position = 0;
    if (size === this.#position) return [];
    const from = Math.max(this.#position, size - maxBytes);
    const bytes = Buffer.alloc(size - from);
    const descriptor = openSync(this.#file, 'r');
    try {
      readSync(descriptor, bytes, 0, bytes.length, from);
    } finally {
      closeSync(descriptor);
    }
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    const lines = bytes.toString('utf8', 0, end).split('\n');
    const isFirstCut = from > this.#position;
    this.#position = from + end;
    return lines.slice(isFirstCut ? 1 : 0).filter((line) => line !== '');
  }
}
