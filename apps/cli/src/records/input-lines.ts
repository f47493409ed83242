/**
 * Splits the input of `produce` and payload files into lines. Text becomes UTF-8 without a byte order mark and without
 * line endings. Binary data passes through unchanged.
 */
import { isUtf8 } from 'node:buffer';
import { decodeWindows1252, detectEncoding, formatSize } from '@seatlog/runtime';
import { OperationError } from '../failures.ts';

export interface LineOptions {
  readonly delimiter: string;
  /** Treats all input as binary. */
  readonly raw: boolean;
  readonly maxLineBytes: number;
  /** What to do about a longer line. */
  readonly limitHint: string;
  readonly note: (line: string) => void;
}

type Chunks = AsyncIterable<Buffer> | Iterable<Buffer>;

const LF = 0x0a;
const CR = 0x0d;
const BOM = Buffer.from('\ufeff');
const SAMPLE_BYTES = 1024;
/** Control characters that text does not contain. Tabs, line endings and form feeds are text. */
const CONTROL = /(?![\t\n\f\r])\p{Cc}/u;
const RAW_HINT = 'add --raw to send the bytes unchanged';

/** Yields the lines in batches, as they arrive. */
export async function* inputLines(input: Chunks, options: LineOptions): AsyncGenerator<Buffer[]> {
  const { delimiter, raw, note } = options;
  let isBinary = raw;
  let hasConverted = false;
  const hasLineEndings = delimiter === '\n';
  const chunks = raw ? input : hasLineEndings ? withLineFeeds(fromUtf16(input)) : fromUtf16(input);
  for await (const lines of splitLines(chunks, options)) {
    if (!isBinary && !isText(lines)) {
      isBinary = true;
      note('warning: the input is not text in UTF-8, UTF-16 or Windows-1252, so its bytes are sent unchanged');
    }
    if (!isBinary && !hasConverted && !lines.every((line) => isUtf8(line))) {
      hasConverted = true;
      note(`warning: converting the input from Windows-1252 to UTF-8; ${RAW_HINT}`);
    }
    yield isBinary ? lines : lines.map((line) => plainLine(line, hasLineEndings));
  }
}

/** Any bytes are valid Windows-1252, so lines that are not UTF-8 must also look like a Western language. */
function isText(lines: readonly Buffer[]): boolean {
  const others = Buffer.concat(lines.filter((line) => !isUtf8(line)));
  const nonAscii = others.reduce((count, byte) => count + (byte >> 7), 0);
  const isWestern = 2 * nonAscii <= others.length && !CONTROL.test(decodeWindows1252(others));
  return isWestern && !lines.some((line) => line.includes(0));
}

function plainLine(line: Buffer, hasLineEndings: boolean): Buffer {
  const start = line[0] === BOM[0] && line.subarray(0, BOM.length).equals(BOM) ? BOM.length : 0;
  let end = line.length;
  if (hasLineEndings) while (end > start && line[end - 1] === CR) end--;
  const text = line.subarray(start, end);
  return isUtf8(text) ? text : Buffer.from(decodeWindows1252(text));
}

/** Converts UTF-16 to UTF-8, and removes a byte order mark at the start. The first chunk decides. */
async function* fromUtf16(input: Chunks): AsyncGenerator<Buffer> {
  let decoder: InstanceType<typeof TextDecoder> | null | undefined;
  for await (const chunk of input) {
    if (decoder === undefined) {
      decoder = utf16Decoder(chunk.subarray(0, SAMPLE_BYTES));
      const hasMark = chunk.subarray(0, BOM.length).equals(BOM);
      yield decoder === null ? chunk.subarray(hasMark ? BOM.length : 0) : decoded(decoder, chunk);
    } else {
      yield decoder === null ? chunk : decoded(decoder, chunk);
    }
  }
  if (decoder) yield decoded(decoder);
}

/** Returns null for other encodings, and for binary data that only begins like UTF-16. */
function utf16Decoder(sample: Buffer): InstanceType<typeof TextDecoder> | null {
  const encoding = detectEncoding(sample);
  if (encoding === 'utf-8' || !sample.includes(0)) return null;
  if (encoding === 'utf-32') throw new OperationError('the input is in UTF-32', `save it as UTF-8, or ${RAW_HINT}`);
  const text = new TextDecoder(encoding, { ignoreBOM: true }).decode(sample, { stream: true });
  const isPlausible = (text.startsWith('\ufeff') || /[\n\r]|^.{4}/.test(text)) && !CONTROL.test(text);
  return isPlausible ? new TextDecoder(encoding, { fatal: true }) : null;
}

function decoded(decoder: InstanceType<typeof TextDecoder>, chunk?: Buffer): Buffer {
  try {
    return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
  } catch {
    throw new OperationError('the input begins as UTF-16, but is not valid UTF-16', `save it as UTF-8, or ${RAW_HINT}`);
  }
}

/** Replaces carriage returns in a text whose first chunk has no other line ending. Elsewhere, they may be data. */
async function* withLineFeeds(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let endsWithCr: boolean | undefined;
  for await (const chunk of input) {
    endsWithCr ??= !chunk.includes(LF) && chunk.subarray(0, -1).includes(CR) && isText([chunk]);
    yield endsWithCr ? Buffer.from(chunk.map((byte) => (byte === CR ? LF : byte))) : chunk;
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
