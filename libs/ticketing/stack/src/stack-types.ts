import type { Simulated } from '@seatlog/view-contracts';
import type { LocalCluster, ManagedProcess } from '@seatlog/local-stack';
import type { BrowserUrls } from './browser-urls.ts';
import type { ExternalServices } from './external-services.ts';

/** null or a missing port selects a free one. */
export interface StackPorts {
  readonly postgres?: number;
  readonly redis?: number;
  /** In the order of the broker ids. */
  readonly brokers?: readonly (number | null)[];
  readonly bookingApi?: number | null;
  readonly seatProjector?: number | null;
  /** The service runs only if this is set. */
  readonly eventStatistics?: number | null;
  readonly console?: number | null;
  readonly paymentSimulator?: number | null;
}

export interface ServiceEndpoints {
  readonly databaseUrl: string;
  readonly redisUrl: string;
  /** `host:port,host:port` */
  readonly brokers: string;
}

export interface StackEndpoints extends ServiceEndpoints {
  readonly bookingApiUrl: string;
  /** URL of the first broker that the stack started; null if BROKERS was set. */
  readonly brokerHttpUrl: string | null;
  /** URLs of all brokers that the stack started, in the order of their ids. */
  readonly brokerHttpUrls: readonly string[];
  /** Base URL of each app process by its name, for /health and /metrics. */
  readonly apps: Readonly<Record<string, string>>;
  /** Absent if payments are simulated inside the apps. Its secret is the default one. */
  readonly paymentSimulatorUrl?: string;
  /** For the header `Authorization: Bearer` of the console. */
  readonly operatorSecret: string;
  /** For the same header on the door routes of the booking API. */
  readonly doorSecret: string;
}

/** Steps of the application that run between starting the servers and the apps. Each must be idempotent. */
export interface StackSteps {
  /** Runs when PostgreSQL is ready. `waitForBrokers` returns their addresses after `createTopics`. */
  migrate(endpoints: Pick<ServiceEndpoints, 'databaseUrl'>, waitForBrokers: () => Promise<string>): Promise<void>;
  /** Runs when the brokers are ready. `replicationFactor` is the number of brokers. */
  createTopics(endpoints: Pick<ServiceEndpoints, 'brokers'> & { readonly replicationFactor: number }): Promise<void>;
  /** Runs after `migrate` and `createTopics`. */
  seed(endpoints: ServiceEndpoints, dataDirectory: string): Promise<void>;
}

export interface StackProgress {
  readonly step: string;
  readonly state: 'started' | 'done' | 'failed';
  /** Set for `done` and `failed`. */
  readonly tookMs?: number;
  /** An address, or a description of the current activity. */
  readonly detail?: string;
}

export interface StackOptions {
  /** Default: `.data/one-node` or `.data/<n>-nodes`, depending on `brokers`. */
  readonly dataDirectory?: string;
  /** Deletes existing data first. */
  readonly fresh?: boolean;
  /** True if the database may be missing, because a backup or the log will fill a new one. Default false. */
  readonly restores?: boolean;
  /** Number of brokers to start. Default 1. */
  readonly brokers?: number;
  /** Number of booking API processes, which share `bookingApiUrl`. Default 1. More need Linux. */
  readonly apis?: number;
  /** Number of reservation workers. Default 1. */
  readonly workers?: number;
  /** Puts proxies for network faults in front of the brokers. Default false. */
  readonly proxied?: boolean;
  /** Runs the controller in a process of its own, so that faults of brokers do not affect it. Default false. */
  readonly separateController?: boolean;
  /** Simulated waiting. `Stack.simulate` can change only the values that are given here, so pass 0 to prepare one. */
  readonly simulated?: Partial<Simulated>;
  readonly ports?: StackPorts;
  /** For a caller that needs the URLs of PostgreSQL and Redis in advance. Default: each has a generated password. */
  readonly storePassword?: string;
  /** Default: the addresses on which the services listen. */
  readonly browserUrls?: BrowserUrls;
  readonly external?: ExternalServices;
  /** Also starts the seat projector, which the web pages need. Default false. */
  readonly seatMap?: boolean;
  /** Also starts the console, with these variables in addition to those of all apps. */
  readonly console?: Readonly<Record<string, string>>;
  /** Also starts the simulated payment provider, with these settings. The apps are told its `rateLimit`. */
  readonly paymentSimulator?: Readonly<Record<string, number | boolean>>;
  /** Without them, only the servers start. */
  readonly steps?: StackSteps;
  /** Added to every app's environment. */
  readonly appEnvironment?: Readonly<Record<string, string>>;
  /** Added to every broker's properties. */
  readonly brokerProperties?: Readonly<Record<string, string>>;
  /** False disables the durability of PostgreSQL and Redis, which makes tests faster. Default true. */
  readonly durable?: boolean;
  /** False keeps all writes in the page cache, where they survive a killed process. Default: the value of `durable`. */
  readonly syncs?: boolean;
  /** True if the data is deleted after its use. PostgreSQL then starts faster. */
  readonly temporary?: boolean;
  readonly onProgress?: (progress: StackProgress) => void;
  /** Cancels the start and stops everything that is already running. */
  readonly signal?: AbortSignal;
}

export interface Stack extends AsyncDisposable {
  readonly dataDirectory: string;
  readonly endpoints: StackEndpoints;
  readonly processes: ReadonlyMap<string, ManagedProcess>;
  /** null if BROKERS was set. */
  readonly cluster: LocalCluster | null;
  readonly simulated: Simulated;
  /** Takes effect at once. Throws for a value above 0 that `StackOptions.simulated` has not prepared. */
  simulate(change: Partial<Simulated>): void;
  /** Starts a further reservation worker, which stops with the stack. */
  addWorker(): Promise<ManagedProcess>;
  /** Stops the booking API, the other apps, the brokers, and finally Redis and PostgreSQL. Idempotent. */
  stop(): Promise<void>;
}
