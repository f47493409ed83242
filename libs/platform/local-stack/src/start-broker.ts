/**
 * Starts a broker node as a child process, `node apps/broker/src/main.ts`, with a generated properties file. The
 * program is referenced by its path, because this library must not import the broker.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { brokerProperties, type BrokerPropertiesOptions, formatProperties } from './broker-properties.ts';
import { childEnvironment } from './child-environment.ts';
import { portOrFree } from './free-port.ts';
import { type ChildServer, childServer, StackProcess } from './managed-process.ts';
import { launchOf } from './overrides.ts';
import { endOrphans } from './process-file.ts';
import { untilHttpOk } from './until.ts';

/** After a few quiet seconds, V8's memory reducer discards compiled code, and the next records cost twice as much. */
const KEEP_COMPILED_CODE = '--no-memory-reducer';

export interface LocalBrokerPorts {
  readonly kafka?: number;
  readonly controller?: number;
  readonly http?: number;
}

export interface LocalBrokerOptions
  extends Pick<BrokerPropertiesOptions, 'roles' | 'brokers' | 'clusterId' | 'advertisedPort' | 'replication'> {
  /** The log directory is `<dataDirectory>/<name>`, the properties file `<dataDirectory>/<name>.properties`. */
  readonly dataDirectory: string;
  /** Default 1. */
  readonly nodeId?: number;
  /** Default `broker-<nodeId>`. */
  readonly name?: string;
  readonly ports?: LocalBrokerPorts;
  /** Value of `controller.quorum.voters`. Default: only this node. */
  readonly voters?: string;
  /** Kafka properties that override the generated ones. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Options for Node.js itself. */
  readonly nodeArguments?: readonly string[];
  readonly signal?: AbortSignal;
}

export interface BrokerServer extends ChildServer {
  readonly nodeId: number;
  /** The advertised `host:port`, for BROKERS. */
  readonly address: string;
  readonly logDirectory: string;
  /** Base URL of /healthz, /metrics and /state. */
  readonly httpUrl: string;
}

export async function startBroker(options: LocalBrokerOptions): Promise<BrokerServer> {
  const { nodeId = 1, advertisedPort } = options;
  const dataDirectory = resolve(options.dataDirectory);
  const name = options.name ?? `broker-${nodeId}`;
  mkdirSync(dataDirectory, { recursive: true });
  await endOrphans(dataDirectory, name);
  const kafka = await portOrFree(options.ports?.kafka, name);
  const controller = await portOrFree(options.ports?.controller, `${name}'s controller`);
  const http = await portOrFree(options.ports?.http, `${name}'s HTTP`);
  const file = join(dataDirectory, `${name}.properties`);
  const logDirectory = options.properties?.['log.dirs'] ?? join(dataDirectory, name);
  const properties = brokerProperties({
    ...options,
    nodeId,
    ports: { kafka, controller, http },
    voters: options.voters ?? `${nodeId}@127.0.0.1:${controller}`,
    logDirectory,
  });
  writeFileSync(file, formatProperties({ ...properties, ...options.properties }));
  const httpUrl = `http://127.0.0.1:${http}`;
  const child = new StackProcess({
    name,
    command: process.execPath,
    get args() {
      return [KEEP_COMPILED_CODE, ...(options.nodeArguments ?? []), ...launchOf('broker', name).args, '--config', file];
    },
    environment: childEnvironment({}),
    dataDirectory,
    ready: (_, signal) => untilHttpOk(`${httpUrl}/healthz`, signal),
  });
  await child.start(options.signal);
  return childServer(child, { nodeId, address: `127.0.0.1:${advertisedPort ?? kafka}`, logDirectory, httpUrl });
}
