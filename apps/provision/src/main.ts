/**
 * Prepares the database schema and the topics, and optionally events and a shared token secret. Run it before
 * the ticketing services start; it is idempotent.
 *
 * Exit codes: 0 success, 78 invalid environment, 1 failure or timeout.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { withPublicChecks } from '@seatlog/booking/public-shop';
import { createTicketingTopics, DEFAULT_PARTITIONS, migrate, putEventsOnSale } from '@seatlog/booking-database';
import { eventFilesIn, formatProblem, readDemoEvents, readEventFiles } from '@seatlog/event-files';
import { errorMessage, retry } from '@seatlog/runtime';
import { createLogger, exitCodeOf, readConfigurationOrExit } from '@seatlog/service';
import { configurationSchema } from './configuration.ts';
import { checkOwnServers } from './own-servers.ts';
import { staffLinks } from './staff-links.ts';
import { ensureTokenSecret } from './token-secret.ts';
import { isUnavailable } from './unavailable.ts';

const SERVICE = 'provision';
/** Time for the work after the last retry. A process that hangs must fail, because the services wait for it. */
const WORK_MS = 120_000;
/** Is added for the seats of the event files. It is several times what a slow machine needs to store one. */
const WORK_MS_PER_SEAT = 0.5;

const configuration = readConfigurationOrExit(SERVICE, withPublicChecks(SERVICE, configurationSchema));
const { BROKERS, DATABASE_URL, REPLICATION_FACTOR, SEED_DEMO_EVENT, TOKEN_SECRET_FILE } = configuration;
const logger = createLogger({ service: SERVICE, level: configuration.LOG_LEVEL });

function exitAfter(deadlineMs: number): void {
  setTimeout(() => {
    logger.fatal({ deadlineMs }, 'provisioning timed out');
    process.exit(1);
  }, deadlineMs).unref();
}

function withRetries<Result>(step: () => Promise<Result>): Promise<Result> {
  return retry(step, {
    // `performance.now()` counts from the start of the process.
    isTransient: (error) => isUnavailable(error) && performance.now() < configuration.RETRY_FOR_MS,
    onRetry: (error, attempt) => logger.warn({ reason: errorMessage(error), attempt }, 'transient failure, retrying'),
    signal: new AbortController().signal,
    sleep: (ms) => sleep(ms),
    random: Math.random,
  });
}

const createTopics = (): Promise<void> =>
  createTicketingTopics(BROKERS, REPLICATION_FACTOR, DEFAULT_PARTITIONS, (message) => logger.warn(message));

const ignored = [configuration.IGNORED_VARIABLES, configuration.IGNORED_BY_OVERLAY].join(' ').match(/\w+/g);
if (ignored !== null) {
  logger.warn(`Ignoring ${ignored.join(', ')} of the shell or .env. Only the Compose files can set these variables.`);
}

try {
  checkOwnServers(configuration);
  const own =
    configuration.EVENTS_FOLDER === undefined ? [] : readEventFiles(eventFilesIn(configuration.EVENTS_FOLDER));
  for (const warning of own.flatMap(({ warnings }) => warnings)) logger.warn(formatProblem(warning));
  const ownSeats = own.reduce((sum, { hall }) => sum + hall.size, 0);
  exitAfter(configuration.RETRY_FOR_MS + WORK_MS + WORK_MS_PER_SEAT * ownSeats);
  await Promise.all([
    withRetries(() => migrate(DATABASE_URL, { allowOtherTables: configuration.ALLOW_OTHER_TABLES })).then((versions) =>
      logger.info({ versions }, 'database schema is up to date'),
    ),
    withRetries(createTopics).then(() => logger.info('topics are ready')),
  ]);
  const demoEvents = SEED_DEMO_EVENT ? readDemoEvents() : [];
  const applied = [
    ...(await withRetries(() => putEventsOnSale(DATABASE_URL, own))),
    ...(await withRetries(() => putEventsOnSale(DATABASE_URL, demoEvents, { onlyNew: true }))),
  ];
  for (const { eventId, outcome, seats, changes, notes } of applied) {
    logger.info({ eventId, outcome, seats, changes, notes }, 'event is on sale');
  }
  if (TOKEN_SECRET_FILE !== undefined && ensureTokenSecret(TOKEN_SECRET_FILE)) {
    logger.info({ file: TOKEN_SECRET_FILE }, 'token secret created');
  }
  for (const { page, url } of staffLinks(configuration)) logger.info({ url }, `open the ${page}`);
} catch (error) {
  logger.fatal({ error }, 'provisioning failed');
  // Exit without waiting for the steps that are still running.
  process.exit(exitCodeOf(error));
}
