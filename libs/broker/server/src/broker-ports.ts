/** Everything that a broker needs from its environment. The default is Node.js; tests use deterministic fakes. */
import type { CleanerThread } from '@seatlog/commit-log';
import {
  type Clock,
  type FileSystem,
  type Network,
  nodeFileSystem,
  type Random,
  systemClock,
  systemRandom,
  systemTimers,
  systemTurns,
  type Timers,
  type Turns,
} from '@seatlog/runtime';
import { nodeNetwork } from './network/node-network.ts';
import type { SystemCalls } from './network/system-calls.ts';

export interface BrokerPorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly random: Random;
  readonly network: Network;
  /** Must use the same files as `fileSystem`. Without it, logs are compacted on the event loop. */
  readonly cleanerThread?: CleanerThread;
  /** Must work on the files and sockets of the other ports. A string says why the calls are not available. */
  readonly systemCalls?: SystemCalls | string;
}

export const nodePorts: BrokerPorts = {
  fileSystem: nodeFileSystem,
  clock: systemClock,
  timers: systemTimers,
  turns: systemTurns,
  random: systemRandom,
  network: nodeNetwork,
};
