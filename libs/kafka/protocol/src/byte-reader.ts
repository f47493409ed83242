/**
 * Reads big-endian Kafka primitives from a range of bytes. Never reads outside the range, validates each length and
 * count before it allocates, and throws only `ProtocolError`. Byte fields are views of the input, so copy them if its
 * buffer is reused.
 */
import { internString } from './interned-strings.ts';
import { MAX_ELEMENTS_PER_MESSAGE, MAX_STRING_BYTES } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';
import { uuidFromBytes } from './uuid.ts';

const TWO_POW_32 = 0x1_0000_0000;

export class ByteReader {
  readonly bytes: Uint8Array;
  #position: number;
  #end: number;
  /** Shared, because most partitions of a fetch response have no records. */
  #emptyView: Uint8Array | null = null;
  #elementBudget = MAX_ELEMENTS_PER_MESSAGE;

  constructor(bytes: Uint8Array, start = 0, end: number = bytes.length) {
    this.bytes = bytes;
    this.#position = start;
    this.#end = end;
  }

  get position(): number {
    return this.#position;
  }

  get remaining(): number {
    return this.#end - this.#position;
  }

  /** Skips `count` bytes and returns the position of the first one. */
  advance(count: number): number {
    const at = this.#position;
    if (count > this.#end - at) throw truncated(count, this.#end - at);
    this.#position = at + count;
    return at;
  }

  int8(): number {
    return ((this.bytes[this.advance(1)] as number) << 24) >> 24;
  }

  uint8(): number {
    return this.bytes[this.advance(1)] as number;
  }

  boolean(): boolean {
    return this.bytes[this.advance(1)] !== 0;
  }

  int16(): number {
    const at = this.advance(2);
    const bytes = this.bytes;
    return (((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16)) >> 16;
  }

  uint16(): number {
    const at = this.advance(2);
    return ((this.bytes[at] as number) << 8) | (this.bytes[at + 1] as number);
  }

  int32(): number {
    const at = this.advance(4);
    const bytes = this.bytes;
    return (
      ((bytes[at] as number) << 24) |
      ((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number)
    );
  }

  uint32(): number {
    return this.int32() >>> 0;
  }

  /**
   * Values outside ±(2^53 − 1) become the nearest bound. Clients send Long.MAX_VALUE as an offset or timestamp, and no
   * real one reaches the bound.
   */
  int64(): number {
    const high = this.int32();
    const value = high * TWO_POW_32 + (this.int32() >>> 0);
    if (Number.isSafeInteger(value)) return value;
    return value < 0 ? Number.MIN_SAFE_INTEGER : Number.MAX_SAFE_INTEGER;
  }

  uuid(): string {
    return uuidFromBytes(this.bytes, this.advance(16));
  }

  unsignedVarint(): number {
    const bytes = this.bytes;
    let at = this.#position;
    const end = this.#end;
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      if (at >= end) throw truncated(1, 0);
      const byte = bytes[at++] as number;
      if (byte < 0x80) {
        if (shift === 28 && byte > 0x0f) break;
        this.#position = at;
        return (value | (byte << shift)) >>> 0;
      }
      value |= (byte & 0x7f) << shift;
    }
    throw new ProtocolError('VARINT_TOO_LONG', 'varint exceeds 32 bits');
  }

  varint(): number {
    const raw = this.unsignedVarint();
    return (raw >>> 1) ^ -(raw & 1);
  }

  view(count: number): Uint8Array {
    if (count < 0) throw negativeCount(count);
    const at = this.advance(count);
    if (count === 0) return (this.#emptyView ??= this.bytes.subarray(at, at));
    return this.bytes.subarray(at, at + count);
  }

  utf8(length: number): string {
    if (length < 0) throw negativeCount(length);
    if (length > MAX_STRING_BYTES) {
      throw new ProtocolError(
        'COUNT_OUT_OF_BOUNDS',
        `string of ${length} bytes exceeds the maximum of ${MAX_STRING_BYTES}`,
      );
    }
    const at = this.advance(length);
    return decodeUtf8(this.bytes, at, at + length);
  }

  string(): string {
    const length = this.int16();
    if (length < 0) throw nullOrNegative(length, 'string');
    return this.utf8(length);
  }

  nullableString(): string | null {
    const length = this.int16();
    return length === -1 ? null : this.utf8(length);
  }

  compactString(): string {
    const length = this.unsignedVarint() - 1;
    if (length < 0) throw nullOrNegative(length, 'string');
    return this.utf8(length);
  }

  compactNullableString(): string | null {
    const length = this.unsignedVarint() - 1;
    return length === -1 ? null : this.utf8(length);
  }

  /** Reads the int32 length of a byte field; −1 means null. */
  bytesLength(): number {
    return this.#checkedLength(this.int32());
  }

  compactBytesLength(): number {
    return this.#checkedLength(this.unsignedVarint() - 1);
  }

  /**
   * Throws if `count` elements of at least `minElementBytes` each exceed the remaining bytes. `isWeighted` elements, which
   * need more memory than bytes on the wire, also count towards the limit per message.
   */
  checkElements(count: number, minElementBytes: number, isWeighted: boolean): void {
    if (count < 0 || count * minElementBytes > this.#end - this.#position) {
      throw new ProtocolError(
        'COUNT_OUT_OF_BOUNDS',
        `${count} elements do not fit into the remaining ${this.#end - this.#position} bytes`,
      );
    }
    if (!isWeighted) return;
    this.#elementBudget -= count;
    if (this.#elementBudget < 0) {
      throw new ProtocolError('TOO_MANY_ELEMENTS', `message has more than ${MAX_ELEMENTS_PER_MESSAGE} elements`);
    }
  }

  /** Limits reads to the next `count` bytes. Returns the previous limit, which must be passed to `popLimit`. */
  pushLimit(count: number): number {
    const previousEnd = this.#end;
    if (count > previousEnd - this.#position) throw truncated(count, previousEnd - this.#position);
    this.#end = this.#position + count;
    return previousEnd;
  }

  popLimit(previousEnd: number): void {
    this.#end = previousEnd;
  }

  #checkedLength(length: number): number {
    if (length < -1 || length > this.#end - this.#position) {
      throw new ProtocolError(
        'COUNT_OUT_OF_BOUNDS',
        `invalid length ${length}, ${this.#end - this.#position} bytes remaining`,
      );
    }
    return length;
  }
}

/** Short ASCII strings (topic names, ids) come from a cache, because a native call per string is much slower. */
export function decodeUtf8(bytes: Uint8Array, start: number, end: number): string {
  const cached = internString(bytes, start, end);
  if (cached !== null) return cached;
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return buffer.toString('utf8', start, end);
}

function truncated(expected: number, remaining: number): ProtocolError {
  return new ProtocolError('TRUNCATED', `${expected} bytes expected, ${remaining} bytes remaining`);
}

function negativeCount(count: number): ProtocolError {
  return new ProtocolError('COUNT_OUT_OF_BOUNDS', `length ${count} is negative`);
}

function nullOrNegative(length: number, typeName: string): ProtocolError {
  if (length === -1) return new ProtocolError('UNEXPECTED_NULL', `${typeName} must not be null`);
  return negativeCount(length);
}
