import { once } from 'node:events';
import { readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createClient, type NewTopic } from '@seatlog/kafka-client';
import {
  type AppServer,
  buildApps,
  claimPort,
  combinedNodes,
  freePort,
  startApp,
  isLock,
  layoutDirectory,
  type LocalCluster,
  markFolder,
  refuseLinksOfCopy,
  startCluster,
  storedSecret,
  supervise,
  tryLock,
} from '@seatlog/local-stack';
import { linkWithSecret } from '@seatlog/service';
import { upgradeOwnCluster } from '@seatlog/ticketing-stack';
import type { KeyValue } from '../arguments.ts';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import { table } from '../table.ts';

const CONSOLE_PORT = 8081;

interface ClusterOptions {
  readonly brokers: number;
  readonly port: number;
  readonly data?: string;
  readonly fresh?: true;
  readonly console?: true;
  readonly config?: readonly KeyValue[];
  readonly seedTopic?: readonly NewTopic[];
}

interface RunningConsole extends AppServer {
  /** Has the secret that the console's actions need. */
  readonly link: string;
}

export async function runCluster(context: Context, options: ClusterOptions): Promise<void> {
  const { brokers, port, data, fresh, config = [], seedTopic: topics = [] } = options;
  const { signal } = context.terminal;
  const dataDirectory = data === undefined ? layoutDirectory(`cluster-${brokers}`) : resolve(data);
  using _lock = lockFolder(dataDirectory);
  prepareFolder(dataDirectory, brokers, fresh === true);
  refuseLinksOfCopy(dataDirectory);
  markFolder(dataDirectory);

  if (options.console) await buildApps(signal, context.note);
  context.note(`Starting the cluster in ${dataDirectory} ...`);
  const nodes = combinedNodes(brokers);
  const ports = nodes.map((_, index) => (port === 0 ? null : port + index));
  await using cluster = await startCluster({
    dataDirectory,
    nodes,
    ports,
    properties: { ...(options.console && { 'seatlog.http.records': 'true' }), ...Object.fromEntries(config) },
    signal,
  });
  await upgradeOwnCluster(cluster.bootstrap, context.note);
  await using client = createClient({ brokers: cluster.bootstrap });
  await client.admin().createTopics(topics, { ifNotExists: true, signal });
  await using console = options.console ? await startConsole(cluster, dataDirectory, signal) : undefined;

  const servers = console === undefined ? cluster.nodes : [...cluster.nodes, console];
  const processes = new Map(servers.map(({ name, process }) => [name, process]));
  supervise({ processes }, signal, context.note);
  await printCluster(context, cluster, console);
  if (!signal.aborted) await once(signal, 'abort');
}

async function startConsole(
  cluster: LocalCluster,
  dataDirectory: string,
  signal: AbortSignal,
): Promise<RunningConsole> {
  const secret = storedSecret(dataDirectory, 'operator');
  const port = (await claimPort(CONSOLE_PORT)) ? CONSOLE_PORT : await freePort();
  const environment = {
    BROKERS: cluster.bootstrap,
    BROKER_HTTP_URLS: cluster.nodes.map(({ httpUrl }) => httpUrl).join(','),
    CONSOLE_URL: process.env['CONSOLE_URL'] || `http://127.0.0.1:${port}`,
    OPERATOR_SECRET: secret,
    SEATLOG_CLUSTER_ONLY: 'true',
    SEATLOG_LAB: 'true',
  };
  const server = await startApp({ app: 'console', dataDirectory, environment, port, signal });
  return { ...server, link: linkWithSecret(`${environment.CONSOLE_URL.replace(/\/$/, '')}/cluster`, secret) };
}

function lockFolder(folder: string): Disposable {
  const lock = tryLock(join(folder, 'stack.lock'));
  if (isLock(lock)) return { [Symbol.dispose]: () => lock.release() };
  throw new OperationError(`process ${lock.holder} is using ${folder}`, 'stop it, or use another --data and --port');
}

/** Rejects the data of a cluster of another size, because a different set of voters can lose metadata. */
function prepareFolder(folder: string, brokers: number, isFresh: boolean): void {
  const existing = readdirSync(folder).filter((name) => /^broker-\d+$/.test(name));
  if (isFresh) {
    for (const name of existing) rmSync(join(folder, name), { recursive: true });
  } else if (existing.length > 0 && existing.length !== brokers) {
    throw new UsageError(
      `${folder} belongs to a cluster of ${existing.length}`,
      `use --brokers ${existing.length} or another folder`,
    );
  }
}

function printCluster(
  context: Context,
  { bootstrap, nodes }: LocalCluster,
  console: RunningConsole | undefined,
): Promise<void> {
  const brokers = nodes.map(({ nodeId, address, httpUrl, process: { pid, logFile } }) => ({
    nodeId,
    address,
    httpUrl,
    pid,
    logFile,
  }));
  return context.result('up', { bootstrap, brokers, ...(console && { consoleUrl: console.url }) }, [
    ...table(
      { BROKER: 7, ADDRESS: 16, PID: 8, METRICS: 31, LOG: 0 },
      brokers.map(({ nodeId, address, pid, httpUrl, logFile }) => [
        nodeId,
        address,
        pid,
        `${httpUrl}/metrics`,
        logFile,
      ]),
    ),
    '',
    ...(console === undefined ? [] : [`Console: ${console.link}`, '']),
    'The cluster is ready. A killed broker restarts; `kill -STOP <pid>` keeps it down. Try in another terminal:',
    '',
    `  export BROKERS=${bootstrap}`,
    '  npx seatlog topics create orders --partitions 6',
    '  echo hello | npx seatlog produce orders --acks 1',
    '  npx seatlog consume orders --from-beginning',
  ]);
}
