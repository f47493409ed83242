import type { BrokerPorts } from './broker-ports.ts';
import type { BrokerConfig } from './config/broker-config.ts';
import type { Logger } from './logger.ts';
import type { AdvertisedListener } from './network/advertised-listeners.ts';
import type { DescribedQuorum } from './raft/metadata-quorum.ts';
import type { RequestInterceptor } from './requests/request-interceptor.ts';
import type { ReadOpenFilesLimit } from './resources/open-files-budget.ts';

export interface NodeOptions {
  readonly config: BrokerConfig;
  readonly log: Logger;
  readonly ports?: BrokerPorts;
  /** Default: no limit. */
  readonly readOpenFilesLimit?: ReadOpenFilesLimit;
  /** Whether disk space is held back for the metadata log; see `DiskReserve`. Default false. */
  readonly reservesDiskSpace?: boolean;
  /** Called between the router and the handlers of a broker. For test kits. */
  readonly interceptor?: RequestInterceptor;
  /** Called at most once, when the node cannot continue, for example because its metadata log failed. */
  readonly onFatal?: (error: Error) => void;
  /** Aborts a start that waits, for example for a majority of controllers. */
  readonly startSignal?: AbortSignal;
}

export interface HttpAddress {
  readonly host: string;
  readonly port: number;
}

export interface RunningNode extends AsyncDisposable {
  /** Listeners for clients; empty without the broker role. */
  readonly listeners: readonly AdvertisedListener[];
  readonly http: HttpAddress | null;
  readonly quorum: DescribedQuorum;
  stop(): Promise<void>;
  /** Closes all sockets immediately and leaves the log directory as it is, like a crash. For tests. */
  abandon(): void;
}

export type NodeState = 'starting' | 'running' | 'stopping' | 'stopped';
