/** Linux's sendfile(2) through the optional package koffi, because Node.js has no binding for it. */
import { createRequire } from 'node:module';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';

/** Returns the number of bytes sent, 0 at the end of the file, or -1 if the socket is full or the call failed. */
export type Sendfile = (socket: number, file: number, position: number, length: number) => number;

interface Koffi {
  load(library: null): { func(declaration: string): (...parameters: unknown[]) => number };
}

/** Returns null and logs the reason if the call is not available (Z1). */
export function loadSendfile(log: Logger, platform = process.platform): Sendfile | null {
  try {
    if (platform !== 'linux') throw new Error('it needs Linux');
    const require = createRequire(import.meta.url);
    const sendfile = (require('koffi') as Koffi).load(null).func('long sendfile64(int, int, int64_t *, size_t)');
    const offset = new BigInt64Array(1);
    return (socket, file, position, length) => {
      offset[0] = BigInt(position);
      return sendfile(socket, file, offset, length);
    };
  } catch (error) {
    log.warn('seatlog.fetch.zero.copy has no effect, so fetches copy their records', { reason: errorMessage(error) });
    return null;
  }
}
