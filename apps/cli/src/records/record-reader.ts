/** Turns a line of `seatlog produce` into a record. */
import type { OutgoingRecord } from '@seatlog/kafka-client';
import { trimSpaces } from '@seatlog/runtime';
import { OperationError } from '../failures.ts';

export interface LineFormat {
  readonly keySeparator: string | undefined;
  /** Key of lines without a separator. If it is undefined, such lines are invalid. */
  readonly defaultKey: string | null | undefined;
  /** A key or value with this text is null. */
  readonly nullMarker: string | undefined;
}

/** Returns null for a blank line where a key is required. */
export function parseLine(line: Buffer, lineNumber: number, format: LineFormat): OutgoingRecord | null {
  const { keySeparator, defaultKey, nullMarker } = format;
  const orNull = (bytes: Buffer) => (nullMarker !== undefined && bytes.toString() === nullMarker ? null : bytes);
  if (keySeparator !== undefined) {
    const keyEnd = line.indexOf(keySeparator);
    const valueStart = keyEnd + Buffer.byteLength(keySeparator);
    if (keyEnd >= 0) return { key: orNull(line.subarray(0, keyEnd)), value: orNull(line.subarray(valueStart)) };
    if (defaultKey === undefined) {
      if (trimSpaces(line.toString()) === '') return null;
      throw new OperationError(
        `line ${lineNumber} has no key separator ${JSON.stringify(keySeparator)}`,
        'correct it and send the input from this line on, or set a default key with -k',
      );
    }
  }
  return { key: defaultKey ?? null, value: orNull(line) };
}
