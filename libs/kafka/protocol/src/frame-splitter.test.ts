import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FrameSplitter, type FrameSplitterOptions } from './frame-splitter.ts';
import { EAGER_FRAME_BYTES } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';
import { hex } from './testing/hex.ts';
import { protocolErrorCodeOf } from './testing/protocol-error-code.ts';

function framed(payload: Uint8Array): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(payload.length);
  return Buffer.concat([size, payload]);
}

/** Reads like a socket: into the receive buffer if there is one, otherwise through memory that is reused. */
function feed(splitter: FrameSplitter, bytes: Uint8Array, readSizes: readonly number[]): void {
  const shared = new Uint8Array(65_536);
  for (let at = 0, turn = 0; at < bytes.length; turn++) {
    const target = splitter.receiveBuffer ?? shared;
    const count = Math.min(readSizes[turn % readSizes.length] as number, target.length, bytes.length - at);
    target.set(bytes.subarray(at, at + count));
    splitter.receive(target, count);
    at += count;
  }
}

const smallPayload = fc.uint8Array({ maxLength: 60, size: 'max' });
const largePayload = fc.nat(70_000).map((length) => new Uint8Array(length).map((_, at) => (at * 31 + length) & 0xff));
const readSizes = (max: number) =>
  fc.array(fc.integer({ min: Math.ceil(max / 100), max }), { minLength: 1, maxLength: 8 });
const streams = fc.oneof(
  fc.tuple(fc.array(smallPayload, { maxLength: 8 }), readSizes(9)),
  fc.tuple(fc.array(largePayload, { maxLength: 6 }), readSizes(5000)),
);

describe('FrameSplitter', () => {
  it('F41: returns the same frames in separate memory however the stream is split', async () => {
    await fc.assert(
      fc.property(streams, fc.constantFrom(1, 1024, EAGER_FRAME_BYTES), ([sent, reads], eagerBytes) => {
        const got: Uint8Array[] = [];
        const splitter = new FrameSplitter((frame, isBorrowed) => got.push(isBorrowed ? Buffer.from(frame) : frame), {
          eagerBytes,
        });
        feed(splitter, Buffer.concat(sent.map(framed)), reads);
        expect(got.length).toBe(sent.length);
        expect(got.every((frame, index) => Buffer.compare(frame, sent[index] as Uint8Array) === 0)).toBe(true);
        expect(splitter.isInsideFrame).toBe(false);
      }),
    );
  });

  it('F41: returns the same frames if all are assembled in the same memory', async () => {
    await fc.assert(
      fc.property(streams, fc.constantFrom(1, 1024), ([sent, reads], eagerBytes) => {
        const reused = Buffer.alloc(70_000);
        const got: Uint8Array[] = [];
        const options: FrameSplitterOptions = { eagerBytes, allocate: () => reused };
        feed(
          new FrameSplitter((frame) => got.push(Buffer.from(frame)), options),
          Buffer.concat(sent.map(framed)),
          reads,
        );
        expect(got.length).toBe(sent.length);
        expect(got.every((frame, index) => Buffer.compare(frame, sent[index] as Uint8Array) === 0)).toBe(true);
      }),
    );
  });

  it('passes on a frame that is complete within a read as a borrowed view', () => {
    const chunk = framed(Buffer.from('whole'));
    const seen: unknown[] = [];
    const splitter = new FrameSplitter((frame, isBorrowed) => seen.push([frame.buffer === chunk.buffer, isBorrowed]));
    splitter.receive(chunk);
    splitter.receive(chunk.subarray(0, 6));
    splitter.receive(chunk.subarray(6));
    expect(seen).toEqual([
      [true, true],
      [false, false],
    ]);
  });

  it('returns no more frames after discard(), not even from the current bytes', () => {
    const got: number[] = [];
    const splitter: FrameSplitter = new FrameSplitter(([first = -1]) => {
      got.push(first);
      if (first === 2) splitter.discard();
    });
    splitter.receive(Buffer.concat([1, 2, 3].map((first) => framed(Uint8Array.of(first)))));
    expect(got).toEqual([1, 2]);
  });

  it('F40: rejects an invalid size as soon as its four bytes have arrived, and accepts one at the limit', () => {
    const errorOf = (size: string, options?: FrameSplitterOptions) =>
      protocolErrorCodeOf(() => new FrameSplitter(() => {}, options).receive(hex(size)));
    expect(errorOf('ffffffff')).toBe('FRAME_SIZE_NEGATIVE');
    expect(errorOf('80000000')).toBe('FRAME_SIZE_NEGATIVE');
    expect(errorOf('7fffffff')).toBe('FRAME_TOO_LARGE');
    expect(errorOf('00000065', { maxFrameBytes: 100 })).toBe('FRAME_TOO_LARGE');
    expect(errorOf('00000064', { maxFrameBytes: 100 })).toBeNull();
  });

  it.each([
    ['GET / HTTP/1.1', 'HTTP request'],
    ['POST /x', 'HTTP request'],
    ['\x16\x03\x01\x02', 'TLS handshake'],
    ['\x16\x03\x03\x00', 'TLS handshake'],
  ])('F40: recognises other protocols by their first bytes: %j', (text, hint) => {
    const receive = (): void => new FrameSplitter(() => {}).receive(Buffer.from(text, 'latin1'));
    expect(receive).toThrow(ProtocolError);
    expect(receive).toThrow(hint);
  });

  it('F41: allocates nothing for a size alone, and memory in proportion to the received bytes', () => {
    const allocated: number[] = [];
    const allocate = (size: number): Uint8Array => {
      allocated.push(size);
      return new Uint8Array(size);
    };
    const splitter = new FrameSplitter(() => {}, { eagerBytes: 1024, allocate });
    splitter.receive(hex('05f5e100'));
    expect([splitter.isInsideFrame, splitter.receiveBuffer, allocated]).toEqual([true, null, []]);
    splitter.receive(new Uint8Array(10));
    splitter.receive(new Uint8Array(1024));
    expect(allocated).toEqual([1024, 1034 * 16]);
  });

  it('allocates the whole buffer of a small frame as soon as its first bytes have arrived', () => {
    const splitter = new FrameSplitter(() => {});
    splitter.receive(framed(Buffer.alloc(1_048_588)).subarray(0, 1000));
    expect(splitter.receiveBuffer?.length).toBe(1_048_588 - 996);
  });
});
