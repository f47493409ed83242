/** System calls that Node.js has no binding for, through the optional package koffi. */
import { close, open, read } from 'node:fs';
import { createRequire } from 'node:module';
import type { PageCache } from '@seatlog/commit-log';
import { errorMessage } from '@seatlog/runtime';
import type { SystemCalls } from './system-calls.ts';

type NativeFunction = (...parameters: unknown[]) => number;

interface Library {
  func(declaration: string): NativeFunction;
}

interface Koffi {
  load(library: null): Library;
  address(memory: ArrayBufferView): bigint;
  errno(): number;
}

const IPPROTO_TCP = 6;
const TCP_CORK = 3;
const EAGAIN = 11;
/** Makes `preadv2` fail with EAGAIN instead of waiting for the disk. */
const RWF_NOWAIT = 8;
const LOAD_CHUNK_BYTES = 1024 * 1024;
/** Half of the threads that Node.js has for files, so that appends and syncs do not wait for readers. */
const MAX_CONCURRENT_LOADS = 2;

/** Returns the reason if the calls are not available (Z1). */
export function loadLinuxCalls(platform = process.platform): SystemCalls | string {
  if (platform !== 'linux') return 'it needs Linux';
  try {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi;
    const sendfile = findSendfile(koffi.load(null));
    const setsockopt = koffi.load(null).func('int setsockopt(int, int, int, void *, unsigned int)');
    const off = Int32Array.of(0);
    const on = Int32Array.of(1);
    const offset = new BigInt64Array(1);
    return {
      sendfile: (socket, file, position, length) => {
        offset[0] = BigInt(position);
        return sendfile(socket, file, offset, length);
      },
      setCorked: (socket, isCorked) =>
        void setsockopt(socket, IPPROTO_TCP, TCP_CORK, isCorked ? on : off, on.byteLength),
      pageCache: linuxPageCache(koffi),
    };
  } catch (error) {
    return `the optional package koffi cannot be loaded: ${errorMessage(error).split('\n', 1)[0]}`;
  }
}

/** From version 1.2.4 on, musl has no symbol `sendfile64`. Its `sendfile` always takes an offset of 64 bits. */
export function findSendfile(library: Library): NativeFunction {
  try {
    return library.func('long sendfile64(int, int, int64_t *, size_t)');
  } catch {
    return library.func('long sendfile(int, int, int64_t *, size_t)');
  }
}

function linuxPageCache(koffi: Koffi): PageCache | undefined {
  let preadv2: NativeFunction;
  try {
    preadv2 = koffi.load(null).func('long preadv2(int, void *, int, long, int)');
  } catch {
    // Older versions of musl lack it.
    return undefined;
  }
  // Receives the bytes of all probes and loads. Nobody reads them.
  const sink = Buffer.allocUnsafeSlow(LOAD_CHUNK_BYTES);
  const oneByte = new BigUint64Array([koffi.address(sink), 1n]);
  const waiting: (() => void)[] = [];
  let running = 0;
  const readRange = (descriptor: number, position: number, end: number, done: () => void): void =>
    read(descriptor, sink, 0, Math.min(sink.length, end - position), position, (error, count) => {
      if (error === null && count > 0 && position + count < end) readRange(descriptor, position + count, end, done);
      else done();
    });
  const enqueue = (load: (finish: () => void) => void, done: () => void): void => {
    const start = (): void =>
      load(() => {
        const next = waiting.shift();
        if (next === undefined) running -= 1;
        else next();
        done();
      });
    if (running >= MAX_CONCURRENT_LOADS) return void waiting.push(start);
    running += 1;
    return start();
  };
  return {
    // File systems in memory do not support the flag, and fail with another error.
    has: ({ descriptor = -1 }, position) =>
      preadv2(descriptor, oneByte, 1, position, RWF_NOWAIT) >= 0 || koffi.errno() !== EAGAIN,
    load: (file, position, length, done) =>
      enqueue((finish) => readRange(file.descriptor ?? -1, position, position + length, finish), done),
    loadPath: (path, length, done) =>
      enqueue((finish) => {
        open(path, 'r', (error, descriptor) => {
          if (error === null) readRange(descriptor, 0, length, () => close(descriptor, finish));
          else finish();
        });
      }, done),
  };
}
