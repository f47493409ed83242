/**
 * The log of a process. Writing a line never throws and never waits for a reader. Node's stdout has no limit for its
 * buffer, and pino's destination either blocks on a full pipe or loses the last lines at an exit.
 */
import { constants, fstatSync, openSync, writeSync } from 'node:fs';

export const MAX_BUFFERED_BYTES = 1024 * 1024;
const RETRY_MS = 100;
/** How long an exiting process waits for a slow reader. */
const EXIT_WAIT = { attempts: 200, pauseMs: 5 };

/** Returns how many bytes it has written, or throws the error of the system call. */
export type WriteBytes = (bytes: Uint8Array) => number;
/** Returns a warning as a line in the format of the log. */
export type FormatWarning = (message: string) => string;

/** Keeps the lines that the output does not take, and drops further ones when its buffer is full. */
export class LogOutput {
  readonly #output: WriteBytes;
  readonly #errorOutput: WriteBytes;
  readonly #format: FormatWarning;
  /** The first line may be the rest of a partial write. */
  readonly #lines: Uint8Array[] = [];
  #bufferedBytes = 0;
  #dropped = 0;
  /** The code of the latest failed write. */
  #failure = '';
  #isRetryScheduled = false;

  constructor(output: WriteBytes, errorOutput: WriteBytes, format: FormatWarning) {
    this.#output = output;
    this.#errorOutput = errorOutput;
    this.#format = format;
  }

  write(line: string): void {
    if (this.#isFull) this.#flush();
    if (this.#isFull) {
      this.#dropped += 1;
      if (this.#dropped === 1) this.#warn(`dropping log lines, because stdout does not take them (${this.#failure})`);
      return;
    }
    this.#buffer(line);
    this.#flush();
  }

  /** Blocks for about a second at most, because the last lines say why the process exits. */
  finish(): void {
    for (let attempt = 0; attempt < EXIT_WAIT.attempts; attempt += 1) {
      this.#flush();
      if (this.#lines.length === 0) return;
      if (this.#failure !== 'EAGAIN') break;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EXIT_WAIT.pauseMs);
    }
    this.#warn(this.#lossOf(this.#dropped + this.#lines.length));
  }

  get #isFull(): boolean {
    return this.#bufferedBytes >= MAX_BUFFERED_BYTES;
  }

  #buffer(line: string): void {
    const bytes = Buffer.from(line);
    this.#lines.push(bytes);
    this.#bufferedBytes += bytes.length;
  }

  #flush(): void {
    try {
      while (this.#lines[0] !== undefined) this.#writeFirst(this.#lines[0]);
    } catch (error) {
      this.#failure = (error as NodeJS.ErrnoException).code ?? 'unknown error';
      if (this.#isRetryScheduled) return;
      this.#isRetryScheduled = true;
      setTimeout(() => {
        this.#isRetryScheduled = false;
        this.#flush();
      }, RETRY_MS).unref();
    }
  }

  #writeFirst(line: Uint8Array): void {
    const written = this.#output(line);
    this.#bufferedBytes -= written;
    if (written < line.length) this.#lines[0] = line.subarray(written);
    else this.#lines.shift();
    if (this.#dropped === 0 || this.#isFull) return;
    this.#buffer(this.#format(this.#lossOf(this.#dropped)));
    this.#dropped = 0;
  }

  #lossOf(count: number): string {
    return `dropped ${count} of the log's lines, because stdout did not take them (${this.#failure})`;
  }

  #warn(message: string): void {
    try {
      this.#errorOutput(Buffer.from(this.#format(message)));
    } catch {
      // Both outputs are often the same file or pipe.
    }
  }
}

let ofProcess: LogOutput | undefined;

/** Returns the log on stdout. A process has only one, so that its lines stay in order. The first call sets the format. */
export function standardLog(format: FormatWarning): LogOutput {
  if (ofProcess === undefined) {
    ofProcess = new LogOutput(withoutBlocking(process.stdout), withoutBlocking(process.stderr), format);
    process.on('exit', () => ofProcess?.finish());
  }
  return ofProcess;
}

/**
 * Node.js makes a pipe or socket non-blocking when it creates the stream. It does not do that for a terminal, and another
 * process on the same pipe can undo it. On Linux, opening those again gives a descriptor with flags of its own.
 */
function withoutBlocking(stream: { readonly fd: number; readonly isTTY: boolean }): WriteBytes {
  let { fd } = stream;
  try {
    if (process.platform === 'linux' && (stream.isTTY || fstatSync(fd).isFIFO()))
      fd = openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    // The pipe is closed, or belongs to another user.
  }
  return (bytes) => writeSync(fd, bytes);
}
