import { randomBytes, randomInt } from 'node:crypto';
import { readInputFile } from '@seatlog/runtime';
import { UsageError } from '../failures.ts';
import { inputLines, type LineOptions } from '../records/input-lines.ts';
import { MEGABYTE } from './throughput.ts';

export const MAX_RECORD_BYTES = 100 * MEGABYTE;
const MAX_FILE_BYTES = 512 * 2 ** 20;
/** Larger than a batch, so that compression finds no repetitions. */
const POOL_BYTES = 4 * MEGABYTE;
const LETTER_A = 65;
const LETTERS = 26;

/** Returns a source of random capital letters, as in Kafka's tools. They are generated before the measurement. */
export function randomPayloads(size: number): () => Uint8Array {
  const pool = randomBytes(POOL_BYTES + size).map((byte) => LETTER_A + (byte % LETTERS));
  let position = 0;
  return () => {
    position = (position + size) % POOL_BYTES;
    return pool.subarray(position, position + size);
  };
}

/** Returns a source of random lines of a file. */
export async function filePayloads(
  file: string,
  options: Pick<LineOptions, 'delimiter' | 'raw'>,
): Promise<() => Uint8Array> {
  const content = Buffer.from(readInputFile(file, { maxBytes: MAX_FILE_BYTES }));
  const limit = { maxLineBytes: MAX_RECORD_BYTES, limitHint: 'check the file and --payload-delimiter' };
  const lines = await Array.fromAsync(inputLines([content], { ...options, ...limit }));
  const payloads = lines.flat().filter((line) => line.length > 0);
  if (payloads.length === 0) throw new UsageError(`${file} is empty`, 'write one payload per line');
  return () => payloads[randomInt(payloads.length)] as Buffer;
}
