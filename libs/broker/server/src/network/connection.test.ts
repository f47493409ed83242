import { remainingChunks } from '@seatlog/runtime';
import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it, vi } from 'vitest';
import { Connection, type ConnectionOwner } from './connection.ts';
import type { Exchange } from './exchange.ts';
import { FramePool } from './frame-pool.ts';

const FRAME_TIMEOUT_MS = 1000;
const FRAME = [0, 0, 0, 2, 7, 7];

function scenario() {
  const clock = new ManualClock();
  const begun: Exchange[] = [];
  const owner: ConnectionOwner = {
    clock,
    memory: new FramePool(),
    limits: {
      maxFrameBytes: 1000,
      maxIdleMs: 600_000,
      frameTimeoutMs: FRAME_TIMEOUT_MS,
      maxWaitingRequests: 1,
      maxRequestBytes: 1000,
      maxUnsentBytes: 1000,
    },
    processor: { isPipelined: () => false, begin: (exchange) => void begun.push(exchange) },
    sharedReceiveMemory: new Uint8Array(1000),
    onViolation: () => {},
    onUnsentBytesChanged: () => {},
    closed: () => {},
  };
  const connection = new Connection(owner, 'PLAINTEXT', '127.0.0.1');
  const receive = (bytes: readonly number[]): void => {
    const memory = connection.memory();
    memory.set(bytes);
    connection.received(memory, bytes.length);
  };
  return { clock, begun, connection, receive };
}

it.each([0, 1, 3])(
  'sends a response once, and frees it when it is sent, if the socket takes %i of 3 bytes',
  (taken) => {
    const { begun, connection, receive } = scenario();
    const sent: number[] = [];
    const callbacks: (() => void)[] = [];
    connection.open({
      pause: () => {},
      resume: () => {},
      destroy: () => {},
      writeNow(parts) {
        sent.push(...Buffer.concat(parts).subarray(0, taken));
        return remainingChunks(parts, taken);
      },
      write(parts, _, written) {
        sent.push(...Buffer.concat(parts));
        callbacks.push(written);
      },
    });
    const onSent = vi.fn<() => void>();
    receive(FRAME);
    begun[0]?.onSent(onSent);
    begun[0]?.respond([Uint8Array.of(1, 2, 3)]);
    expect(sent).toEqual([1, 2, 3]);
    expect(onSent).toHaveBeenCalledTimes(taken === 3 ? 1 : 0);

    for (const written of callbacks) written();
    expect(onSent).toHaveBeenCalledOnce();
    expect(connection.unsentBytes).toBe(0);
  },
);

it('F41: the frame timeout excludes the time in which the broker did not read', () => {
  const { clock, begun, connection, receive } = scenario();
  const pause = vi.fn<() => void>();
  connection.open({ pause, resume: () => {}, write: () => {}, destroy: () => {} });
  const isOpenAfter = (milliseconds: number): boolean => {
    clock.advance(milliseconds);
    connection.sweep(clock.monotonic());
    return connection.isOpen;
  };

  // One request is in flight, one waits, and the third is incomplete.
  receive([...FRAME, ...FRAME, ...FRAME.slice(0, -1)]);
  expect(pause).toHaveBeenCalledOnce();
  expect(isOpenAfter(10 * FRAME_TIMEOUT_MS)).toBe(true);

  begun[0]?.respond(null);
  expect(isOpenAfter(FRAME_TIMEOUT_MS)).toBe(true);
  expect(isOpenAfter(1)).toBe(false);
});
