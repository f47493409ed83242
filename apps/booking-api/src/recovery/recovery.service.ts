import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import {
  countDeleted,
  countRecords,
  DatabaseProgress,
  type Gap,
  PositionRepository,
  type TopicLog,
  workersOf,
} from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';

const NOT_COMPARED = new BookingProblem('SEAT_MAP_WARMING', 'The database has not been compared with the log yet');

/** Keeps the shop closed while the database is behind the log, which it is after a restore from a backup (T15). */
@Injectable()
export class RecoveryService {
  readonly #progress: DatabaseProgress;
  readonly #changes: DatabaseProgress;
  #closure: BookingProblem | null = NOT_COMPARED;

  constructor(
    positions: PositionRepository,
    @InjectKafkaClient() client: KafkaClient,
    health: HealthRegistry,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#progress = new DatabaseProgress(positions, client, workersOf(configuration.CONSUMER_GROUP));
    this.#changes = DatabaseProgress.ofChanges(positions, client);
    // A closed shop is ready, because it tells buyers why it is closed.
    health.register('recovery', () => {
      if (this.#closure === NOT_COMPARED) throw new Error(NOT_COMPARED.message);
    });
  }

  /** Why nothing may be sold, according to the last comparison; null if the shop is open. */
  get closure(): BookingProblem | null {
    return this.#closure;
  }

  /** The log as it was last read, if the workers have done nothing for a while. */
  get quietLog(): TopicLog | null {
    return this.#progress.isQuiet ? this.#progress.log : null;
  }

  /** The next `check` uses the result. */
  readLog(): Promise<TopicLog> {
    return this.#progress.readLog();
  }

  /** Compares the database with the log. Returns `unknown` while one of them is unavailable. */
  async check(): Promise<'current' | 'behind' | 'unknown'> {
    const found = await Promise.all([this.#progress.gaps(), this.#changes.gaps()]).catch(() => null);
    if (found === null) return 'unknown';
    const [gaps, problem] = [found.flat(), explain(...found)];
    const wasBehind = this.#closure !== null && this.#closure !== NOT_COMPARED;
    this.#closure =
      gaps.length === 0 ? null : new BookingProblem('SEAT_MAP_WARMING', problem, { retryAfterSeconds: 5 });
    if (this.#closure !== null && !wasBehind) this.logger.warn({ gaps }, this.#closure.message);
    if (this.#closure === null && wasBehind) this.logger.info('the database has caught up, the shop is open again');
    return gaps.length === 0 ? 'current' : 'behind';
  }
}

function explain(orders: readonly Gap[], changes: readonly Gap[]): string {
  return countDeleted(orders) > 0
    ? 'The shop is closed, because its database lacks orders that are no longer in the log. Its operator must run `seatlog recover`'
    : `The shop is closed until its database has caught up with the log: ${countRecords([...orders, ...changes])} records are left`;
}
