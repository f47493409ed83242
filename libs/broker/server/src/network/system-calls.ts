/** What a broker needs from the operating system to send records without copying them, and without blocking. */
import type { PageCache } from '@seatlog/commit-log';
import type { BrokerConfigValues } from '../config/definitions.ts';

export interface SystemCalls {
  /** Returns the number of bytes sent, 0 at the end of the file, or -1 if the socket is full or the call failed. */
  readonly sendfile: (socket: number, file: number, position: number, length: number) => number;
  /** While a socket is corked, it sends only full packets. */
  readonly setCorked: (socket: number, isCorked: boolean) => void;
  readonly pageCache: PageCache | undefined;
}

/** DescribeConfigs returns `zeroCopyStatus` under this name, but only if a request names it. */
export const ZERO_COPY_STATUS = 'seatlog.fetch.zero.copy.status';

/** Returns `on`, `off`, or why zero-copy is not available although it is configured. */
export function zeroCopyStatus(values: BrokerConfigValues, calls: SystemCalls | string | undefined): string {
  if (!values['seatlog.fetch.zero.copy'] || calls === undefined) return 'off';
  return typeof calls === 'string' ? calls : 'on';
}
