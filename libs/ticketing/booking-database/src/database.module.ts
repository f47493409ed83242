import { Dependencies, Global, Module, type OnApplicationShutdown } from '@nestjs/common';
import { HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, SERVICE_NAME, Shutdown } from '@seatlog/service/nest';
import { CancellationRepository } from './cancellations/cancellation-repository.ts';
import { CatalogueRepository } from './catalogue/catalogue-repository.ts';
import { checkDatabaseAtStart } from './connection/check-database.ts';
import { type BookingDatabase, type DatabaseOptions, openDatabase } from './connection/database.ts';
import { isRunningLongStatement } from './connection/discard-on-timeout-pool.ts';
import { openGatedDatabase } from './connection/schema-gate.ts';
import { DeadLetterRepository } from './dead-letters/dead-letter-repository.ts';
import { DiskRepository } from './health/disk-repository.ts';
import { SecretRepository } from './health/secret-repository.ts';
import { StallReports } from './health/stuck-work-reports.ts';
import { StuckWorkRepository } from './health/stuck-work-repository.ts';
import { LogLossRepository } from './log-loss/log-loss-repository.ts';
import { OrderRepository } from './orders/order-repository.ts';
import { OutboxRepository } from './outbox/outbox-repository.ts';
import { PaymentRepository } from './payments/payment-repository.ts';
import { ReportRepository } from './reports/report-repository.ts';
import { ContactRepository } from './tickets/contact-repository.ts';
import { MailRepository } from './tickets/mail-repository.ts';
import { TicketRepository } from './tickets/ticket-repository.ts';

const REPOSITORIES = [
  CancellationRepository,
  CatalogueRepository,
  DeadLetterRepository,
  LogLossRepository,
  OrderRepository,
  OutboxRepository,
  PaymentRepository,
  ReportRepository,
  ContactRepository,
  MailRepository,
  DiskRepository,
  SecretRepository,
  StuckWorkRepository,
  TicketRepository,
];
/** Injects the `BookingDatabase`, for the repositories of other libraries. */
export const DATABASE = Symbol('DATABASE');
const STOPPING = Symbol('STOPPING');
const CLOSE_TIMEOUT_MS = 1000;

interface DatabaseConfiguration {
  readonly DATABASE_URL: string;
  readonly DATABASE_POOL_SIZE?: number;
  readonly PUBLIC_SHOP?: boolean;
}

/** Provides the repositories, and reports the stalls of the service to the console. */
export class DatabaseModule implements OnApplicationShutdown {
  readonly #database: BookingDatabase;
  readonly #shutdown: Shutdown;
  readonly #stopping: AbortController;

  constructor(database: BookingDatabase, shutdown: Shutdown, stopping: AbortController) {
    this.#stopping = stopping;
    this.#database = database;
    this.#shutdown = shutdown;
  }

  onApplicationShutdown(): Promise<void> {
    this.#stopping.abort();
    return this.#shutdown.step('database', CLOSE_TIMEOUT_MS, () => this.#database.destroy());
  }
}

/** Uses a connection of its own, because a database that is only slow can keep all those of the service busy. */
async function reachPrimary(url: string, applicationName: string): Promise<void> {
  const database = openDatabase({ url, applicationName, poolSize: 1 });
  try {
    await new OrderRepository(database).pingPrimary();
  } finally {
    await database.destroy();
  }
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(DATABASE, Shutdown, STOPPING)(DatabaseModule);
Global()(DatabaseModule);
Module({
  providers: [
    { provide: STOPPING, useFactory: () => new AbortController() },
    {
      provide: DATABASE,
      inject: [SERVICE_NAME, CONFIGURATION, LOGGER, STOPPING, HealthRegistry],
      useFactory: async (
        applicationName: string,
        configuration: DatabaseConfiguration,
        logger: Logger,
        stopping: AbortController,
        health: HealthRegistry,
      ) => {
        health.registerOutsideWait(isRunningLongStatement);
        health.registerStore('PostgreSQL', () => reachPrimary(configuration.DATABASE_URL, applicationName));
        await checkDatabaseAtStart(configuration.DATABASE_URL, stopping.signal, (error) =>
          logger.warn({ error }, 'database is unavailable'),
        );
        const options: DatabaseOptions = {
          url: configuration.DATABASE_URL,
          applicationName,
          poolSize: configuration.DATABASE_POOL_SIZE,
          onIdleError: (error) => logger.warn({ error }, 'idle database connection failed'),
        };
        const service = { health, logger, stopping: stopping.signal, isPublic: configuration.PUBLIC_SHOP };
        const { database, checked } = openGatedDatabase(options, service);
        await checked;
        return database;
      },
    },
    ...REPOSITORIES.map((Repository) => ({
      provide: Repository,
      inject: [DATABASE],
      useFactory: (database: BookingDatabase) => new Repository(database),
    })),
    StallReports,
  ],
  exports: [DATABASE, ...REPOSITORIES],
})(DatabaseModule);
