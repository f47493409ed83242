/**
 * Prepares the database schema and the topics, and optionally events and a shared token secret. Run it before
 * the ticketing services start; it is idempotent.
 *
 * Exit codes: 0 success, 78 invalid environment, 1 failure or timeout.
 */
import { withPublicChecks } from '@seatlog/booking/public-shop';
import { isMarkedPublic, openDatabase, PublicDatabaseError, setPublicMark } from '@seatlog/booking-database';
import { eventFilesIn, formatProblem, readDemoEvents, readEventFiles } from '@seatlog/event-files';
import {
  applyAtStart,
  type ApplyProgress,
  createTicketingTopics,
  DEFAULT_PARTITIONS,
  migrate,
  putEventsOnSale,
  readProvisioning,
  refuseExistingShop,
} from '@seatlog/provisioning';
import { createLogger, exitCodeOf, readConfigurationOrExit } from '@seatlog/service';
import { configurationSchema } from './configuration.ts';
import { checkOwnServers } from './own-servers.ts';
import { ProgressWatch } from './progress-watch.ts';
import { reportLostDatabase } from './report-lost-database.ts';
import { staffLinks } from './staff-links.ts';
import { ensureTokenSecret, requireOwnTokenSecret } from './token-secret.ts';
import { retryWhileUnavailable } from './unavailable.ts';

const SERVICE = 'provision';
/** Maximum time without progress, in addition to RETRY_FOR_MS. */
const MAX_WAIT_MS = 120_000;
/** Shorter than one attempt to get a lock, so that the watch sees who holds it. */
const CHECK_EVERY_MS = 250;
const LOST_DATABASE =
  'run `seatlog restore FILE`, or set REBUILD_DATABASE=true to rebuild the orders from the log. See docs/recovery.md#if-the-database-is-lost';

const configuration = readConfigurationOrExit(SERVICE, withPublicChecks(SERVICE, configurationSchema));
const { BROKERS, DATABASE_URL, PUBLIC_SHOP, REPLICATION_FACTOR, SEED_DEMO_EVENT, TOKEN_SECRET_FILE } = configuration;
const logger = createLogger({ service: SERVICE, level: configuration.LOG_LEVEL });

const database = openDatabase({ url: DATABASE_URL, applicationName: SERVICE, poolSize: 1 });
const watch = new ProgressWatch({
  maxWaitMs: configuration.RETRY_FOR_MS + MAX_WAIT_MS,
  now: () => performance.now(),
  readActivity: () => readProvisioning(database),
  onWait: (wait) => logger.warn(wait, 'provisioning is waiting'),
  onGiveUp: (wait) => {
    logger.fatal({ ...wait, deadlineMs: configuration.RETRY_FOR_MS + MAX_WAIT_MS }, 'provisioning timed out');
    process.exit(1);
  },
});

function keepChecking(): void {
  setTimeout(() => void watch.check().then(keepChecking), CHECK_EVERY_MS).unref();
}

function runStep<Result>(name: string, step: () => Promise<Result>): Promise<Result> {
  const hasTime = (): boolean => watch.wait.waitedMs < configuration.RETRY_FOR_MS;
  return watch.run(name, () => retryWhileUnavailable(step, hasTime, logger));
}

function onProgress(progress: ApplyProgress): void {
  if (progress.type !== 'waiting') watch.markDone(JSON.stringify(progress));
}

const createTopics = (): Promise<void> =>
  createTicketingTopics(BROKERS, REPLICATION_FACTOR, DEFAULT_PARTITIONS, (message) => logger.warn(message));

const ignored = [configuration.IGNORED_VARIABLES, configuration.IGNORED_BY_OVERLAY].join(' ').match(/\w+/g);
if (ignored !== null) {
  logger.warn(`Ignoring ${ignored.join(', ')} of the shell or .env. Only the Compose files can set these variables.`);
}

try {
  checkOwnServers(configuration);
  requireOwnTokenSecret(configuration);
  keepChecking();
  if (PUBLIC_SHOP === undefined && (await runStep('the database', () => isMarkedPublic(database)))) {
    throw new PublicDatabaseError();
  }
  if (!configuration.REBUILD_DATABASE) {
    await runStep('the stores', () => refuseExistingShop(DATABASE_URL, () => Promise.resolve(BROKERS), LOST_DATABASE));
  }
  await Promise.all([
    runStep('the database schema', () =>
      migrate(DATABASE_URL, {
        allowOtherTables: configuration.ALLOW_OTHER_TABLES,
        onWait: (reason) => watch.explain(reason),
      }),
    ).then((versions) => logger.info({ versions }, 'database schema is up to date')),
    runStep('the topics', createTopics).then(() => logger.info('topics are ready')),
  ]);
  if (PUBLIC_SHOP !== undefined) await runStep('the database', () => setPublicMark(database, PUBLIC_SHOP));
  await reportLostDatabase(database, BROKERS, logger);
  // After the migration, because the services of this release wait for that, and a bad file must not hold them up.
  const folder = configuration.EVENTS_FOLDER;
  const paths = folder === undefined || eventFilesIn(folder).length === 0 ? [] : [folder];
  const warn = (message: string): void => logger.warn(message);
  const own = readEventFiles(paths, (warning) => warn(formatProblem(warning)), warn);
  watch.markDone('reading the files');
  const demoEvents = SEED_DEMO_EVENT ? readDemoEvents() : [];
  const applied = [
    ...(await runStep('the events', () => applyAtStart(DATABASE_URL, own, { warn, onProgress }))),
    ...(await runStep('the events of the demo', () =>
      putEventsOnSale(DATABASE_URL, demoEvents, { onlyNew: true, onProgress }),
    )),
  ];
  for (const { eventId, outcome, seats, changes, refusals, notes } of applied) {
    if (outcome === 'refused') logger.warn({ eventId, refusals }, 'event is refused');
    else logger.info({ eventId, outcome, seats, changes, notes }, 'event is on sale');
  }
  if (PUBLIC_SHOP !== true && TOKEN_SECRET_FILE !== undefined && ensureTokenSecret(TOKEN_SECRET_FILE)) {
    logger.info({ file: TOKEN_SECRET_FILE }, 'token secret created');
  }
  for (const { page, url } of staffLinks(configuration)) {
    const hint = url.includes('#')
      ? ''
      : '; `docker compose exec console node links.mjs` prints the link with its secret';
    logger.info({ url }, `open the ${page}${hint}`);
  }
  await database.destroy();
} catch (error) {
  logger.fatal({ error, reason: watch.wait.reason }, 'provisioning failed');
  // Exit without waiting for the steps that are still running.
  process.exit(exitCodeOf(error));
}
