import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem, shopChanges } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import {
  countDeleted,
  countRecords,
  databaseConsumers,
  gapsOf,
  GroupOffsets,
  PositionRepository,
  RestoreWatch,
  servicesOf,
  type TopicLog,
  type Verdict,
  WORKERS,
  workersOf,
} from '@seatlog/recovery';
import { HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';

const NOT_COMPARED = new BookingProblem('SEAT_MAP_WARMING', 'The database has not been compared with the log yet');
const RELOADING = new BookingProblem('SEAT_MAP_WARMING', 'The events are being read from the restored database');

/** Keeps the shop closed while the database is behind the log, which it is after a restore from a backup (T15). */
@Injectable()
export class RecoveryService {
  /** The catalogue sets this to the start of its latest complete reading, by `performance.now()`. */
  eventsReadAt = 0;
  /** Asks the catalogue for a new reading. */
  onReplayed: () => void = () => {};
  readonly #watch: RestoreWatch;
  readonly #workers: GroupOffsets;
  #closure: BookingProblem | null = NOT_COMPARED;
  /** The latest replay that this process has seen finished, and when. Events that were read before are void. */
  #replayed: { readonly replayId: string | null; readonly at: number } = { replayId: null, at: 0 };

  constructor(
    positions: PositionRepository,
    @InjectKafkaClient() client: KafkaClient,
    health: HealthRegistry,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    const changes = databaseConsumers.filter(({ topic }) => topic === shopChanges.name);
    this.#watch = new RestoreWatch(positions, client, [workersOf(configuration.CONSUMER_GROUP), ...changes]);
    this.#workers = new GroupOffsets(client, configuration.CONSUMER_GROUP);
    // A closed shop is ready, because it tells buyers why it is closed.
    health.register('recovery', () => {
      if (this.#closure === NOT_COMPARED) throw new Error(NOT_COMPARED.message);
    });
  }

  /** Why nothing may be sold, according to the last comparison; null if the shop is open. */
  get closure(): BookingProblem | null {
    return this.#closure ?? (this.eventsReadAt < this.#replayed.at ? RELOADING : null);
  }

  /** The log of the orders as the last comparison has seen it. Its ends can be half a minute old. */
  get lastLog(): TopicLog | null {
    return this.#watch.evidence.logs.get(WORKERS) ?? null;
  }

  readLog(): Promise<TopicLog> {
    return this.#workers.readLog();
  }

  /** Compares the database with the log. Returns `unknown` while one of them is unavailable. */
  async check(): Promise<'current' | 'behind' | 'unknown'> {
    const verdict = await this.#watch.check().catch(() => null);
    if (verdict === null) return 'unknown';
    const wasBehind = this.#closure !== null && this.#closure !== NOT_COMPARED;
    this.#closure =
      verdict.standing === 'current'
        ? null
        : new BookingProblem('SEAT_MAP_WARMING', explain(verdict), { retryAfterSeconds: 5 });
    if (this.#closure !== null && !wasBehind)
      this.logger.warn({ pending: verdict.stored.pending }, this.#closure.message);
    if (this.#closure === null && wasBehind) this.logger.info('the database has caught up, the shop is open again');
    if (this.#closure !== null) return 'behind';
    if (verdict.stored.replayId !== this.#replayed.replayId) {
      this.#replayed = { replayId: verdict.stored.replayId, at: performance.now() };
      this.onReplayed();
    }
    return 'current';
  }
}

function explain({ stored, evidence }: Verdict): string {
  const gaps = gapsOf(stored, evidence);
  if (countDeleted(gaps.get(WORKERS) ?? []) > 0)
    return 'The shop is closed, because its database lacks orders that are no longer in the log. Its operator must run `seatlog recover`';
  const count = countRecords([...gaps.values()].flat());
  const rest =
    count > 0 ? `${count} records are left` : `it waits for ${servicesOf(stored.pending).join(' and ') || 'a replay'}`;
  return `The shop is closed until its database has caught up with the log: ${rest}`;
}
