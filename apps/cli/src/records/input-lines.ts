/** Splits the input of `produce` and payload files into lines. No encoding is converted. */
import { formatSize } from '@seatlog/runtime';
import { OperationError } from '../failures.ts';

export interface LineOptions {
  readonly delimiter: string;
  /** Keeps the carriage return of a line that ends with CRLF. */
  readonly raw: boolean;
  readonly maxLineBytes: number;
  /** What to do about a longer line. */
  readonly limitHint: string;
}

type Chunks = AsyncIterable<Buffer> | Iterable<Buffer>;

const CR = 0x0d;

/** Yields the lines in batches, as they arrive. */
export async function* inputLines(input: Chunks, options: LineOptions): AsyncGenerator<Buffer[]> {
  const keepsEnds = options.raw || options.delimiter !== '\n';
  for await (const lines of splitLines(input, options)) {
    yield keepsEnds ? lines : lines.map((line) => (line.at(-1) === CR ? line.subarray(0, -1) : line));
  }
}

/** Yields the complete lines of each chunk, and finally a last line without a delimiter. */
async function* splitLines(input: Chunks, options: LineOptions): AsyncGenerator<Buffer[]> {
  const delimiter = Buffer.from(options.delimiter);
  /** The start of an incomplete line. It is joined only once, and only `overlap` is searched again. */
  let parts: Buffer[] = [];
  let partsBytes = 0;
  let overlap: Buffer = Buffer.alloc(0);
  let lineCount = 0;
  for await (const chunk of input) {
    const bytes = overlap.length === 0 ? chunk : Buffer.concat([overlap, chunk]);
    const lines: Buffer[] = [];
    let start = 0;
    for (let end = bytes.indexOf(delimiter); end >= 0; end = bytes.indexOf(delimiter, start)) {
      if (partsBytes + end - start > options.maxLineBytes) break;
      const last = bytes.subarray(start, end);
      lines.push(partsBytes === 0 ? last : Buffer.concat([...parts, last]));
      parts = [];
      partsBytes = 0;
      start = end + delimiter.length;
    }
    const overlapStart = Math.max(start, bytes.length - delimiter.length + 1);
    parts.push(bytes.subarray(start, overlapStart));
    partsBytes += overlapStart - start;
    overlap = bytes.subarray(overlapStart);
    lineCount += lines.length;
    yield lines;
    if (partsBytes > options.maxLineBytes) {
      const problem = `line ${lineCount + 1} is longer than the limit of ${formatSize(options.maxLineBytes)}`;
      throw new OperationError(problem, options.limitHint);
    }
  }
  if (partsBytes + overlap.length > 0) yield [Buffer.concat([...parts, overlap])];
}
