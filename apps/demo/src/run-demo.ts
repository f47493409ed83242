import { once } from 'node:events';
import { relative } from 'node:path';
import { claimPort, printLog, secretFile, supervise, type SupervisedProcess } from '@seatlog/local-stack';
import { demoEvent } from '@seatlog/provisioning';
import {
  type BrowserUrls,
  externalServices,
  printProgress,
  readBrowserUrls,
  type Stack,
  type StackPorts,
  startTicketing,
  type TicketingOptions,
} from '@seatlog/ticketing-stack';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { CommandError, errorMessage } from '@seatlog/runtime';
import type { Simulated } from '@seatlog/view-contracts';
import { ControlRoom } from './control-room/control-room.ts';
import { SaleControls } from './control-room/sale-controls.ts';
import { GhostBuyers } from './ghosts/ghost-buyers.ts';
import { recordDemo, recordEventPaths } from './running-demo.ts';
import { demoSettings, type SettingFlags } from './settings.ts';
import { Stage } from './stage.ts';

export interface DemoOptions extends Omit<SettingFlags, 'eventIds'> {
  readonly fresh: boolean;
  readonly brokers: number;
  readonly apis: number;
  readonly workers: number;
  readonly console: boolean;
  readonly simulated: Simulated;
  /** Settings of reservation-events. Default: as the topic has them. */
  readonly minIsr?: number | undefined;
  readonly partitions?: number | undefined;
  /** The files and folders of `ownEvents`. */
  readonly event?: readonly string[] | undefined;
  readonly editEvents?: TicketingOptions['editEvents'];
  readonly ownEvents?: TicketingOptions['ownEvents'];
  readonly restore?: TicketingOptions['restore'];
  readonly rebuild?: TicketingOptions['rebuild'];
  readonly data?: string | undefined;
  /** A setting of the simulated payment provider. */
  readonly providerLatency?: number | undefined;
}

const BROKER_PORTS = [9092, 9093, 9094] as const;
const PORTS = {
  bookingApi: 8080,
  console: 8081,
  seatProjector: 8082,
  eventStatistics: 8083,
  paymentSimulator: 8084,
} as const satisfies StackPorts;
/** For the variables that the user has not set. */
const DEFAULT_SETTINGS = {
  MAX_HELD_SEATS_PER_ADDRESS: '48',
  MAX_SEATS_PER_SESSION: '12',
  // The demo listens on loopback, so it can trust the header with the addresses of the ghost buyers.
  CLIENT_ADDRESS_HEADER: 'x-forwarded-for',
  SEND_MAIL: 'true',
  WAITING_ROOM: 'auto',
};

/** Runs until `signal` aborts. */
export async function runDemo(options: DemoOptions, signal: AbortSignal): Promise<number> {
  const ownIds = (options.ownEvents ?? []).map(({ details }) => details.eventId);
  const { settings, warnings } = demoSettings({ ...options, eventIds: ownIds });
  for (const warning of warnings) printLog(`  ! ${warning}`);
  const browserUrls = readBrowserUrls();
  const processes: SupervisedProcess[] = [];
  // `npm run dev` sends this signal when it has new code.
  process.on('SIGUSR2', () => {
    for (const supervised of processes) supervised.skipBackoff();
  });
  await using stage = options.console ? await Stage.open() : null;
  const stack = await startTicketing({
    fresh: options.fresh,
    ...(options.data === undefined ? {} : { dataDirectory: options.data }),
    brokers: options.brokers,
    apis: options.apis,
    workers: options.workers,
    ports: await usualPorts(),
    browserUrls,
    seatMap: true,
    expectsCrowd: true,
    simulated: options.simulated,
    ...(options.partitions === undefined ? {} : { partitions: options.partitions }),
    ownEvents: options.ownEvents,
    editEvents: options.editEvents,
    restore: options.restore,
    rebuild: options.rebuild,
    paymentSimulator: { latencyMs: options.providerLatency ?? 0 },
    ...stage?.stackOptions,
    appEnvironment: {
      ...DEFAULT_SETTINGS,
      SEATLOG_LAB: String(stage !== null || (options.key ?? options.partitions) !== undefined),
      ...settings,
    },
    external: externalServices(),
    signal,
    onProgress: printProgress,
  });
  await configureSale(stack, options);
  recordDemo(stack.dataDirectory);
  recordEventPaths(stack.dataDirectory, options.event ?? []);
  processes.push(...supervise(stack, signal, printLog));
  const { controlRoom, ghostBuyers } = stage === null ? {} : openStage(stack, stage, processes, signal);
  // Their orders would bury those of the organiser. The shop's slider starts them.
  if (options.event !== undefined) ghostBuyers?.configure({ perMinute: 0 });
  printLog(welcome(stack, ownIds, browserUrls));
  if (!signal.aborted) await once(signal, 'abort');
  await Promise.all([ghostBuyers?.stop(), controlRoom?.[Symbol.asyncDispose]()]);
  await stack.stop();
  printLog('Stopped.');
  return 0;
}

/** The topic may be that of an earlier run. */
async function configureSale(stack: Stack, { minIsr, partitions, key }: DemoOptions): Promise<void> {
  if ((minIsr ?? partitions ?? key) === undefined) return;
  await using client = createClient({ brokers: stack.endpoints.brokers, ...securityFromEnvironment() });
  const controls = new SaleControls(stack, client.admin(), { all: () => [], add: () => Promise.resolve() });
  await controls
    .change({ minIsr, partitions, key }, () => undefined)
    .catch(async (cause: unknown) => {
      await stack.stop();
      throw new CommandError(errorMessage(cause));
    });
}

/** Adds the workers that it starts to `processes`. */
function openStage(stack: Stack, stage: Stage, processes: SupervisedProcess[], signal: AbortSignal) {
  const { dataDirectory } = stack;
  const { bookingApiUrl, apps } = stack.endpoints;
  const ghostBuyers = GhostBuyers.ofDemo(dataDirectory, { bookingApiUrl, mapUrl: apps['seat-projector'] });
  const named = (prefix: string): readonly SupervisedProcess[] =>
    processes.filter(({ status }) => status.name.startsWith(prefix));
  const add = async (): Promise<void> => {
    const worker = await stack.addWorker();
    processes.push(...supervise({ processes: new Map([[worker.name, worker]]) }, signal, printLog));
  };
  const workers = { all: () => named('reservation-worker'), add };
  const controlRoom = new ControlRoom({ stack, brokers: named('broker-'), workers, ghostBuyers });
  stage.attach({ processes, controlRoom, dataDirectory, ghostBuyers });
  return { controlRoom, ghostBuyers };
}

/** Ports that are in use are null, so that the stack selects free ones. */
async function usualPorts(): Promise<StackPorts> {
  const claim = async (port: number): Promise<number | null> => ((await claimPort(port)) ? port : null);
  const services = Object.entries(PORTS).map(async ([name, port]) => [name, await claim(port)] as const);
  const brokers = BROKER_PORTS.map(claim);
  return { ...Object.fromEntries(await Promise.all(services)), brokers: await Promise.all(brokers) };
}

function welcome(
  { endpoints, dataDirectory, simulated }: Stack,
  ownIds: readonly string[],
  browserUrls: BrowserUrls,
): string {
  const { apps, bookingApiUrl, brokers, brokerHttpUrls, databaseUrl, redisUrl, operatorSecret, doorSecret } = endpoints;
  const { 'booking-api': shopUrl = bookingApiUrl, console: consoleUrl = apps['console'] } = browserUrls;
  const external = externalServices();
  const brokerPorts = BROKER_PORTS.slice(0, brokerHttpUrls.length);
  const addresses = [
    ['API', `${shopUrl}/docs`],
    ...(apps['console'] === undefined
      ? []
      : [
          ['Control', `${consoleUrl}/control#secret=${operatorSecret}  (guided experiments on partitions and acks)`],
          ['Console', `${consoleUrl}/sale#secret=${operatorSecret}  (back office, mailbox, brokers, lab)`],
        ]),
    ['Door', `${shopUrl}/door#secret=${doorSecret}  (scans tickets)`],
    ['Statistics', `${apps['event-statistics']}/statistics/${ownIds[0] ?? demoEvent.eventId}`],
    ['Payments', `${endpoints.paymentSimulatorUrl}/metrics  (simulated provider)`],
    ['Brokers', `${brokers}${portNote(brokerPorts, brokers)}`],
    ...brokerHttpUrls.map((url, index) => ['', `broker-${index + 1}: ${url}/state`]),
    ['PostgreSQL', printableUrl(databaseUrl, external.databaseUrl ? null : secretFile(dataDirectory, 'postgres'))],
    ['Redis', printableUrl(redisUrl, external.redisUrl ? null : secretFile(dataDirectory, 'redis'))],
    ...(simulated.workPerSeatMs > 0 ? [['Simulated', `${simulated.workPerSeatMs} ms of work per seat`]] : []),
    ...(simulated.replicaDistanceMs > 0
      ? [['Simulated', `${simulated.replicaDistanceMs} ms between the brokers`]]
      : []),
    ...Object.entries(browserUrls).flatMap(([name, url]) =>
      name in apps ? [['Forwarded', `${url} → ${name} at ${name === 'booking-api' ? bookingApiUrl : apps[name]}`]] : [],
    ),
    ['Data, logs', relative(process.cwd(), dataDirectory) || dataDirectory],
  ];
  return `
Seatlog is running. Open the ticket shop and buy a seat:

  ${shopUrl}${shopUrl === bookingApiUrl ? portNote([PORTS.bookingApi], shopUrl) : ''}
${ownIds.map((eventId) => `  ${shopUrl}/hall/${eventId}\n`).join('')}
Behind it:

${addresses.map(([name = '', address]) => `  ${name.padEnd(12)}${address}`).join('\n')}

In another terminal, \`npx seatlog audit\` audits the sale and \`npx seatlog logs -f\` follows the logs.
Press Ctrl-C to stop.
`;
}

/**
 * Keeps a password out of the output. If it has a file, the URL has a command in its place, so that the URL still works
 * when it is pasted into a shell. Its query is left out, because zsh would take the question mark for a pattern.
 */
export function printableUrl(url: string, passwordFile: string | null): string {
  const replacement = passwordFile === null ? '***' : `$(cat '${passwordFile.replaceAll("'", `'\\''`)}')`;
  const shown = passwordFile === null ? url : url.replace(/\?.*/, '');
  return shown.replace(/^(\w+:\/\/[^:/]*:)[^/]*@/, (_, start: string) => `${start}${replacement}@`);
}

/** Explains why an address does not have its usual port. */
export function portNote(usualPorts: readonly number[], addresses: string): string {
  const inUse = usualPorts.filter((port) => !addresses.includes(`:${port}`));
  if (inUse.length === 0) return '';
  return inUse.length === 1 ? `  (port ${inUse[0]} is in use)` : `  (ports ${inUse.join(', ')} are in use)`;
}
