/** Ports for time, randomness, files and networks, and their Node adapters. */
export { abortable } from './abortable.ts';
export { BatchSizer } from './batch-sizer.ts';
export { type Clock, type ClockReading, systemClock } from './clock.ts';
export { describeClockOffset, MAX_CLOCK_OFFSET_MS, measureClockOffset } from './clock-offset.ts';
export { CommandError } from './command-error.ts';
export { commandLine } from './command-line.ts';
export {
  type FileHandle,
  type FileLock,
  type FileSystem,
  FileSystemError,
  isOutOfFiles,
  isOutOfSpace,
  readFileIfExists,
} from './file-system.ts';
export type {
  ByteReceiver,
  ByteStream,
  ConnectAddress,
  ConnectingReceiver,
  IncomingStream,
  ListenAddress,
  ListenEvents,
  Network,
  StreamListener,
  TlsSettings,
} from './network.ts';
export { errorMessage, hasCode } from './node-errors.ts';
export { remainingChunks, totalLength } from './node-file-handle.ts';
export { nodeFileSystem } from './node-file-system.ts';
export { OperationError } from './operation-error.ts';
export { watchParent } from './parent-watch.ts';
export { peerTimeout, peerTimers, withoutOwnLag } from './peer-timeouts.ts';
export * from './text.ts';
export { checkInputFile, readInputFile, readTextFile } from './text-file.ts';
export { backoffMs, retry } from './retry.ts';
export { type Random, systemRandom } from './random.ts';
export { systemSleep } from './system-sleep.ts';
export { type Cancel, systemTimers, type Timers } from './timers.ts';
export { systemTurns, type Turns } from './turns.ts';
export { withTimeout } from './with-timeout.ts';
export { EventStream, type ServerSentEvent } from './event-stream.ts';
