/**
 * Format of Kafka's checkpoint files: a version, the number of entries, and one line of fields per entry. Anything
 * else decodes to null; the caller logs a warning and continues without the checkpoint.
 */
import { assertKnownVersion } from '../format-version.ts';

const VERSION = '0';
const MAX_VERSION_LINE_BYTES = 8;

/** Throws LOG_VERSION_UNSUPPORTED. Call it before decoding, because a checkpoint that decodes to null is overwritten. */
export function assertCheckpointVersion(path: string, bytes: Uint8Array): void {
  const start = new TextDecoder().decode(bytes.subarray(0, MAX_VERSION_LINE_BYTES));
  assertKnownVersion(path, Number(/^(\d+)\r?\n/.exec(start)?.[1]), Number(VERSION));
}

export function encodeCheckpoint(lines: readonly string[]): Uint8Array {
  return new TextEncoder().encode(`${[VERSION, String(lines.length), ...lines].join('\n')}\n`);
}

export function decodeCheckpoint(bytes: Uint8Array, fieldsPerLine: number): string[][] | null {
  const text = new TextDecoder().decode(bytes);
  if (!text.endsWith('\n')) return null;
  const [version, count, ...lines] = text.slice(0, -1).split('\n');
  if (version !== VERSION || count !== String(lines.length)) return null;
  const rows = lines.map((line) => line.split(' '));
  return rows.every((row) => row.length === fieldsPerLine) ? rows : null;
}

export function parseNonNegativeInteger(text: string | undefined): number | null {
  if (text === undefined || !/^\d{1,16}$/.test(text)) return null;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : null;
}
