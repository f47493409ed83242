import {
  CatalogueRepository,
  DatabaseRefusedError,
  isMarkedPublic,
  MigrationError,
  openDatabase,
} from '@seatlog/booking-database';
import { readDemoEvents } from '@seatlog/event-files';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { print } from '@seatlog/local-stack';
import {
  applyAtStart,
  createTicketingTopics,
  type EventToSeed,
  migrate,
  putEventsOnSale,
  putOnSale,
  refuseExistingShop,
} from '@seatlog/provisioning';
import { CommandError, inputAt, parseBoolean, terminalLines, trimSpaces } from '@seatlog/runtime';
import { connectRedis, forgetEvents } from '@seatlog/seat-lock';
import type { EventDefinition, PackedEvent } from '@seatlog/seating-plans/definitions';
import { checkExternalServices } from './external-services.ts';
import { favourApi } from './favour-api.ts';
import type { Stack, StackOptions, StackProgress, StackSteps } from './stack-types.ts';
import { startStack } from './start-stack.ts';
import { upgradeOwnCluster } from './upgrade-cluster.ts';

const REDIS_TIMEOUT_MS = 30_000;
const LOST_DATABASE = 'restore a backup with --restore, or add --rebuild to rebuild the orders from the log';

export interface TicketingOptions extends Omit<StackOptions, 'steps' | 'restores'> {
  /** Generated events to create unless they exist. Default: the events of the demo. */
  readonly events?: readonly EventToSeed[];
  /** Events of files. A start creates the new ones, and reports each file that differs from its event. */
  readonly ownEvents?: readonly (EventDefinition | PackedEvent)[] | undefined;
  /** Lets the user apply edited files. It runs before the new events are created. */
  readonly editEvents?: ((databaseUrl: string) => Promise<void>) | undefined;
  /** Number of partitions of new topics. Existing topics are not changed. */
  readonly partitions?: number;
  /** The booking API warms up before it is ready, which takes seconds, and gets a larger share of the CPU. */
  readonly expectsCrowd?: boolean;
  /** With `expectsCrowd`, a load generator on this machine gets its CPU time first, so that it sends every buyer. */
  readonly yieldsToGenerator?: boolean;
  /** Fills the database from a backup, before an event is applied or an app starts. */
  readonly restore?: StackSteps['seed'] | undefined;
  /** If the database is missing or empty, the services fill a new one from the log. */
  readonly rebuild?: boolean | undefined;
}

export async function startTicketing(options: TicketingOptions): Promise<Stack> {
  const {
    events,
    ownEvents: _ownEvents,
    editEvents,
    partitions,
    expectsCrowd = false,
    yieldsToGenerator,
    restore,
    rebuild = false,
    ...stack
  } = options;
  await checkExternalServices(stack.external ?? {});
  if (stack.external?.databaseUrl !== undefined) await refusePublicShop(stack.external.databaseUrl);
  const restores = rebuild || restore !== undefined;
  let isNewDatabase = false;
  const started = await startStack({
    ...stack,
    restores,
    appEnvironment: {
      // Only the pages, the ghost buyers and the profile `queue` wait for their turn.
      WAITING_ROOM: 'off',
      // An empty value selects the default of the booking API.
      WARM_UP_ORDERS: expectsCrowd ? (process.env['WARM_UP_ORDERS'] ?? '') : '0',
      // Only the console shows the mailbox.
      SEND_MAIL: String(stack.console !== undefined),
      ...stack.appEnvironment,
    },
    steps: {
      migrate: async ({ databaseUrl }, waitForBrokers) => {
        const onWait = (detail: string): void => stack.onProgress?.({ step: 'migrations', state: 'started', detail });
        const isExternal = stack.external?.databaseUrl !== undefined;
        // If both stores are in the data folder, the stack has compared them before it started anything.
        const hasExternalStore = isExternal || stack.external?.brokers !== undefined;
        if (hasExternalStore && !restores) await refuseExistingShop(databaseUrl, waitForBrokers, LOST_DATABASE);
        isNewDatabase = (await prepareDatabase(databaseUrl, isExternal, onWait)).includes(1);
      },
      createTopics: async ({ brokers, replicationFactor }) => {
        if (stack.external?.brokers === undefined) {
          const report = (detail: string): void => stack.onProgress?.({ step: 'features', state: 'started', detail });
          await upgradeOwnCluster(brokers, report, securityFromEnvironment());
        }
        const { onProgress } = stack;
        const warn = onProgress && ((detail: string): void => onProgress({ step: 'topics', state: 'started', detail }));
        await createTicketingTopics(brokers, replicationFactor, partitions, warn);
      },
      seed: async (endpoints, dataDirectory) => {
        const { databaseUrl } = endpoints;
        await restore?.(endpoints, dataDirectory);
        const isNewShop = isNewDatabase && !restores;
        await editEvents?.(databaseUrl);
        await createOwnEvents(databaseUrl, options);
        if (events === undefined) await putEventsOnSale(databaseUrl, readDemoEvents(), { onlyNew: true });
        for (const event of events ?? []) await putOnSale(databaseUrl, event);
        const { redisUrl } = stack.external ?? {};
        if (isNewShop && redisUrl !== undefined) await forgetEarlierSeats(databaseUrl, redisUrl);
      },
    },
  });
  if (expectsCrowd) void favourApi(started.processes, yieldsToGenerator);
  return started;
}

/** A demo or a load test would put its own events on sale there, and mail the buyers links to localhost. */
async function refusePublicShop(databaseUrl: string): Promise<void> {
  await using database = openDatabase({ url: databaseUrl, applicationName: 'seatlog-seed' });
  if (await isMarkedPublic(database)) {
    throw new CommandError('DATABASE_URL names the database of a public shop. Unset it, or name another database.');
  }
}

async function createOwnEvents(
  databaseUrl: string,
  { events, ownEvents = [], onProgress }: TicketingOptions,
): Promise<void> {
  const warn = (message: string): void => {
    // A load test names its events, and cannot do without one of them.
    if (events !== undefined) throw new CommandError(message);
    onProgress?.({ step: 'events', state: 'started', detail: terminalLines(message) });
  };
  await applyAtStart(databaseUrl, ownEvents, { warn });
}

/** An external Redis keeps the sold seats of earlier demos, which would otherwise not be for sale. */
async function forgetEarlierSeats(databaseUrl: string, url: string): Promise<void> {
  await using database = openDatabase({ url: databaseUrl, applicationName: 'seatlog-seed' });
  const events = await new CatalogueRepository(database).readEvents();
  const redis = await connectRedis({ url, clientName: 'seatlog-seed', commandTimeoutMs: REDIS_TIMEOUT_MS });
  try {
    await forgetEvents(redis, new Set(events.map(({ eventId }) => eventId)), new AbortController().signal);
  } finally {
    redis.disconnect();
  }
}

/** Returns the versions of the migrations that it has applied. */
async function prepareDatabase(
  databaseUrl: string,
  isExternal: boolean,
  onWait: (message: string) => void,
): Promise<number[]> {
  try {
    const allowed = trimSpaces(process.env['ALLOW_OTHER_TABLES'] ?? '') || 'false';
    const allowOtherTables = inputAt('ALLOW_OTHER_TABLES', () => parseBoolean(allowed));
    return await migrate(databaseUrl, { allowOtherTables, onWait });
  } catch (error) {
    if (error instanceof DatabaseRefusedError) throw new CommandError(error.message);
    if (!(error instanceof MigrationError)) throw error;
    // Deleting the data would not mend a file.
    if (error.code === 'MIGRATION_FAILED') throw new CommandError(error.message);
    throw new CommandError(
      isExternal ? `Cannot use DATABASE_URL: ${error.message}` : `${error.message}. Use --fresh to delete the data.`,
    );
  }
}

export function printProgress({ step, state, tookMs = 0, detail }: StackProgress): void {
  if (state !== 'started') print(`  ${state === 'done' ? '✓' : '✗'} ${step}  ${(tookMs / 1000).toFixed(1)} s`);
  else if (detail !== undefined) print(`  … ${step}: ${detail}`);
}
