import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ByteReader } from './byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';
import { MAX_ELEMENTS_PER_MESSAGE, MAX_STRING_BYTES } from './limits.ts';
import { hex, toHex } from './testing/hex.ts';
import { protocolErrorCodeOf } from './testing/protocol-error-code.ts';

const read = <Value>(bytes: string, take: (reader: ByteReader) => Value): Value => take(new ByteReader(hex(bytes)));

describe('varints', () => {
  it.each([
    ['00', 0],
    ['01', 1],
    ['7f', 127],
    ['8001', 128],
    ['ac02', 300],
    ['ffffffff0f', 0xffff_ffff],
  ])('unsigned %s is %i', (bytes, value) => {
    expect(read(bytes, (reader) => reader.unsignedVarint())).toBe(value);
    const writer = new ByteWriter();
    writer.unsignedVarint(value);
    expect(toHex(writer.toBytes())).toBe(bytes);
  });

  it.each([
    ['00', 0],
    ['01', -1],
    ['02', 1],
    ['03', -2],
    ['feffffff0f', 0x7fff_ffff],
    ['ffffffff0f', -0x8000_0000],
  ])('zigzag %s is %i', (bytes, value) => {
    expect(read(bytes, (reader) => reader.varint())).toBe(value);
  });

  it.each([
    ['ffffffff10', 'a 33rd bit'],
    ['808080808000', 'a sixth byte'],
    ['ffffffffff', 'a fifth byte with a continuation bit'],
  ])('F42: 32-bit varints end with the fifth byte: %s has %s', (bytes) => {
    expect(protocolErrorCodeOf(() => read(bytes, (reader) => reader.unsignedVarint()))).toBe('VARINT_TOO_LONG');
  });

  it('F42: truncated varints are rejected', () => {
    expect(protocolErrorCodeOf(() => read('80', (reader) => reader.unsignedVarint()))).toBe('TRUNCATED');
  });
});

describe('64-bit integers', () => {
  it.each([
    ['001fffffffffffff', Number.MAX_SAFE_INTEGER],
    ['ffe0000000000001', -Number.MAX_SAFE_INTEGER],
    ['ffffffffffffffff', -1],
    ['0000000100000000', 2 ** 32],
  ])('%s is %i', (bytes, value) => {
    expect(read(bytes, (reader) => reader.int64())).toBe(value);
    const writer = new ByteWriter();
    writer.int64(value);
    expect(toHex(writer.toBytes())).toBe(bytes);
  });

  it.each([
    ['0020000000000000', Number.MAX_SAFE_INTEGER],
    ['7fffffffffffffff', Number.MAX_SAFE_INTEGER],
    ['ffe0000000000000', Number.MIN_SAFE_INTEGER],
    ['8000000000000000', Number.MIN_SAFE_INTEGER],
  ])('beyond 2^53 − 1 become the nearest bound: %s', (bytes, value) => {
    expect(read(bytes, (reader) => reader.int64())).toBe(value);
  });

  it('are rejected by the writer beyond 2^53 − 1 or with a fraction', () => {
    for (const value of [2 ** 53, -(2 ** 53), 1.5, Number.NaN]) {
      expect(protocolErrorCodeOf(() => new ByteWriter().int64(value))).toBe('VALUE_OUT_OF_RANGE');
    }
  });
});

describe('lengths', () => {
  it('F42: a string longer than the remaining bytes is rejected', () => {
    expect(protocolErrorCodeOf(() => read('7fff 61', (reader) => reader.string()))).toBe('TRUNCATED');
    expect(protocolErrorCodeOf(() => read('ff7f 61', (reader) => reader.compactString()))).toBe('TRUNCATED');
  });

  it('F42: compact strings have the same maximum length as plain ones', () => {
    const writer = new ByteWriter();
    writer.unsignedVarint(MAX_STRING_BYTES + 2);
    writer.copy(new Uint8Array(MAX_STRING_BYTES + 1));
    expect(protocolErrorCodeOf(() => new ByteReader(writer.toBytes()).compactString())).toBe('COUNT_OUT_OF_BOUNDS');
  });

  it('F42: null is rejected if the type is not nullable', () => {
    expect(protocolErrorCodeOf(() => read('ffff', (reader) => reader.string()))).toBe('UNEXPECTED_NULL');
    expect(protocolErrorCodeOf(() => read('00', (reader) => reader.compactString()))).toBe('UNEXPECTED_NULL');
    expect(read('ffff', (reader) => reader.nullableString())).toBeNull();
    expect(read('00', (reader) => reader.compactNullableString())).toBeNull();
  });

  it('F42: a negative length other than null is rejected', () => {
    expect(protocolErrorCodeOf(() => read('fffe', (reader) => reader.nullableString()))).toBe('COUNT_OUT_OF_BOUNDS');
    expect(protocolErrorCodeOf(() => read('fffffffe', (reader) => reader.bytesLength()))).toBe('COUNT_OUT_OF_BOUNDS');
  });

  it('F42: a count is compared with the remaining bytes before anything is allocated', () => {
    const reader = new ByteReader(new Uint8Array(100));
    expect(protocolErrorCodeOf(() => reader.checkElements(0x7fff_ffff, 4, false))).toBe('COUNT_OUT_OF_BOUNDS');
    expect(protocolErrorCodeOf(() => reader.checkElements(26, 4, false))).toBe('COUNT_OUT_OF_BOUNDS');
    reader.checkElements(25, 4, false);
  });

  it('F42: all elements of a message count towards the limit, even those without bytes', () => {
    const reader = new ByteReader(new Uint8Array(0));
    reader.checkElements(MAX_ELEMENTS_PER_MESSAGE, 0, true);
    expect(protocolErrorCodeOf(() => reader.checkElements(1, 0, true))).toBe('TOO_MANY_ELEMENTS');
  });
});

describe('text', () => {
  it('is read as it was written, short or long, ASCII or not', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 100, size: 'max' }), (text) => {
        const writer = new ByteWriter(1);
        writer.string(text);
        writer.compactString(text);
        const reader = new ByteReader(writer.toBytes());
        expect([reader.string(), reader.compactString(), reader.remaining]).toEqual([text, text, 0]);
      }),
    );
  });

  it('is rejected by the writer if it exceeds the 16-bit length', () => {
    expect(protocolErrorCodeOf(() => new ByteWriter().string('x'.repeat(MAX_STRING_BYTES + 1)))).toBe(
      'VALUE_OUT_OF_RANGE',
    );
  });
});
