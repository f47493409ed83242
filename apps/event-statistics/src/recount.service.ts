import {
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
  type OnModuleInit,
} from '@nestjs/common';
import {
  type BookingDatabase,
  readReservationHistory,
  type ReservationHistory,
  StuckWorkRepository,
} from '@seatlog/booking-database';
import { openGatedDatabase, StallReports } from '@seatlog/booking-database/nest';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { PositionRepository } from '@seatlog/recovery';
import { abortable } from '@seatlog/runtime';
import { BackgroundLoop, HealthRegistry, type Logger, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { StoredStatistics } from './stored-statistics.service.ts';
import type { Countable } from './tally.ts';

const CHECK_INTERVAL_MS = 5000;
const TRANSACTION_TIMEOUT_MS = 10_000;

/**
 * Counts the orders of the database after the brokers have lost their data (T17). Reservations that the table contains
 * are skipped, so every start can repeat this. The database is optional here, so the same connections also carry the
 * stalls of the service to the console.
 */
@Injectable()
export class RecountService implements OnModuleInit, OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  #database: BookingDatabase | null = null;
  #countedUntil = 0;

  constructor(
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    private readonly stored: StoredStatistics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSUMER_GROUP' | 'DATABASE_URL'>,
    private readonly health: HealthRegistry,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async onModuleInit(): Promise<void> {
    const { DATABASE_URL: url } = this.configuration;
    if (url === undefined) return;
    const service = {
      health: this.health,
      logger: this.logger,
      stopping: this.#loop.signal,
      worksWithoutDatabase: true,
    };
    const { database, checked } = openGatedDatabase({ url, applicationName: 'event-statistics', poolSize: 2 }, service);
    this.#database = database;
    await checked;
  }

  onApplicationBootstrap(): void {
    const database = this.#database;
    if (database === null) return;
    new StallReports(new StuckWorkRepository(database), 'event-statistics', this.health, this.logger).startIn(
      this.#loop,
    );
    this.#loop.start({
      name: 'recount',
      run: (signal, round) => abortable(this.#recountIfDue(database, signal, round), signal),
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot compare the statistics with the database, retrying'),
    });
  }

  async onModuleDestroy(): Promise<void> {
    await this.#loop.stop();
    // Not awaited, because a database that does not respond must not delay the shutdown.
    this.#database?.destroy().catch(() => {});
  }

  /** Waits for the repair, which adds the orders that were only in the log. */
  async #recountIfDue(database: BookingDatabase, signal: AbortSignal, round: Round): Promise<void> {
    const losses = await new PositionRepository(database).readLosses();
    const until = Math.max(0, ...losses.map(({ repairedAt }) => repairedAt?.getTime() ?? 0));
    if (until <= this.#countedUntil) return;
    // All instances use this id, so that only one of them can commit.
    await using producer = this.kafka.producer({
      transactionalId: `${this.configuration.CONSUMER_GROUP}-recount`,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    });
    for await (const page of readReservationHistory(database, new Date(until))) {
      const eventIds = page.map(({ eventId }) => eventId);
      await producer.transaction((transaction) =>
        this.stored.update(transaction, eventIds, signal, (tally, table) => {
          // Totals of version 1 have survived, and do not say what they contain.
          const reservations = page.filter(({ eventId }) => table.version1MinutesOf(eventId) === undefined);
          for (const event of reservations.flatMap(eventsOf)) tally.count(event, 'database');
        }),
      );
      round.advance();
    }
    this.#countedUntil = until;
    this.logger.info('the orders of the database are counted');
  }
}

function eventsOf({ orderedAt, cancelledAt, returnedSeatIds, ...reservation }: ReservationHistory): Countable[] {
  const orderSeats = [...reservation.orderSeats];
  const created: Countable = { ...reservation, orderSeats, type: 'ReservationCreated', occurredAt: orderedAt };
  if (cancelledAt === null) return [created];
  const type = returnedSeatIds.includes(reservation.seatId) ? 'SeatReturned' : 'ReservationCancelled';
  const remaining = orderSeats.filter(({ seatId }) => !returnedSeatIds.includes(seatId));
  return [created, { ...reservation, type, orderSeats: remaining, occurredAt: cancelledAt }];
}
