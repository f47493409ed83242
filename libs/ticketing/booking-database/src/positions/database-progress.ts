import { isDeepStrictEqual } from 'node:util';
import { reservationEvents, shopChanges } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { abortable } from '@seatlog/runtime';
import { GroupProgress } from '../group-progress.ts';
import { type Gap, gapsBetween, isOfAnotherLog, type Position, type TopicLog } from './gaps.ts';
import type { PositionRepository } from './position-repository.ts';
import { findLostRecords, hasGoneBack, type ReadRecordId, recordIdReader } from './record-ids.ts';

/** Restoring a database takes longer than this, so offsets of this age show every restore. */
const MAX_LOG_AGE_MS = 1000;
/** Looking up the records of the positions costs a request for each partition. */
const LOOKUP_INTERVAL_MS = 5000;
const QUIET_AFTER_MS = 10_000;
/** While the consumer is quiet, the log is read at this interval. In between, only the offsets of the group are compared. */
const QUIET_READ_INTERVAL_MS = 30_000;

/** A consumer that writes to the database. */
export interface ConsumerIdentity {
  /** Names its positions. It stays the same if the group is renamed. */
  readonly name: string;
  readonly topic: string;
  readonly group: string;
}

export function workersOf(group: string): ConsumerIdentity {
  return { name: 'reservations', topic: reservationEvents.name, group };
}

/** Finds out whether the database lacks records that a consumer has committed (T15). It changes nothing. */
export class DatabaseProgress {
  readonly #positions: PositionRepository;
  readonly #name: string;
  readonly #group: GroupProgress;
  readonly #readRecordId: ReadRecordId;
  /** The positions as they were last read. */
  #seen: readonly Position[] | null = null;
  #lookedUpAt = -Infinity;
  #log: TopicLog | null = null;
  #readAt = -Infinity;
  #reading: Promise<TopicLog> | null = null;
  #isLogUnavailable = false;
  #changedAt = performance.now();

  constructor(positions: PositionRepository, client: KafkaClient, { name, topic, group }: ConsumerIdentity) {
    this.#positions = positions;
    this.#name = name;
    this.#group = new GroupProgress(client, group, topic);
    this.#readRecordId = recordIdReader(client.admin(), topic);
  }

  /** For the changes of events and admissions, which the workers read in a group of their own. */
  static ofChanges(positions: PositionRepository, client: KafkaClient): DatabaseProgress {
    return new DatabaseProgress(positions, client, { name: 'changes', topic: shopChanges.name, group: 'shop-changes' });
  }

  /** The log as it was last read. */
  get log(): TopicLog | null {
    return this.#log;
  }

  /** Whether the database is current, and neither its positions nor the log have changed for a while. */
  get isQuiet(): boolean {
    return !this.#isLogUnavailable && this.#readAt - this.#changedAt >= QUIET_AFTER_MS;
  }

  /** Does not wait for the database. */
  async readLog(): Promise<TopicLog> {
    return this.#readLog(this.#isLookupDue ? this.#seen : null);
  }

  /** Reads the positions, and then the log with the records that they name. */
  async compare(): Promise<{ readonly positions: readonly Position[]; readonly log: TopicLog }> {
    const positions = await this.#readPositions();
    return { positions, log: await this.#readLog(positions) };
  }

  /**
   * Returns the records that the database lacks. While the brokers are unavailable, nobody can commit, so it uses the
   * offsets that it read last. Rejects if it has never read any, or if the database is unavailable.
   */
  async gaps(): Promise<Gap[]> {
    const log = await this.#recentLog();
    const before = this.#seen;
    const positions = await this.#readPositions();
    if (before !== null && !hasGoneBack(before, positions)) return gapsBetween(positions, log);
    this.#readAt = this.#lookedUpAt = -Infinity;
    return this.gaps();
  }

  /** Ask this before acting on what the database says about an order. */
  async isCurrent(signal?: AbortSignal): Promise<boolean> {
    return (await abortable(this.gaps(), signal)).length === 0;
  }

  /**
   * How often the brokers have lost records (T17), including a loss that the consumer has not noticed yet. Above 0,
   * the topics are not the whole history of the sale.
   */
  async countLosses(): Promise<number> {
    const log = await this.#recentLog();
    const isUnnoticed = isOfAnotherLog(await this.#positions.read(this.#name), log);
    return (await this.#positions.readLosses()).length + Number(isUnnoticed);
  }

  get #isLookupDue(): boolean {
    return performance.now() - this.#lookedUpAt >= (this.isQuiet ? QUIET_READ_INTERVAL_MS : LOOKUP_INTERVAL_MS);
  }

  async #readPositions(): Promise<readonly Position[]> {
    const log = this.#log;
    const positions = await this.#positions.read(this.#name);
    const isBehind = log !== null && gapsBetween(positions, log).length > 0;
    if (isBehind || !isDeepStrictEqual(positions, this.#seen)) this.#changedAt = performance.now();
    return (this.#seen = positions);
  }

  async #refreshLog(): Promise<TopicLog> {
    const [known, startedAt] = [this.#log, performance.now()];
    if (known === null || !this.isQuiet || this.#isLookupDue) return this.readLog();
    if (await this.#group.hasOffsetsOf(known).catch(() => false)) {
      this.#readAt = startedAt;
      return known;
    }
    this.#changedAt = startedAt;
    return this.readLog();
  }

  async #readLog(toLookUp: readonly Position[] | null): Promise<TopicLog> {
    try {
      const startedAt = performance.now();
      if (toLookUp !== null) this.#lookedUpAt = startedAt;
      const offsets = await this.#group.readLog();
      const lostRecordIds =
        toLookUp === null ? this.#log?.lostRecordIds : await findLostRecords(toLookUp, offsets, this.#readRecordId);
      const log = { ...offsets, lostRecordIds: lostRecordIds ?? [] };
      if (!isDeepStrictEqual(log, this.#log)) this.#changedAt = startedAt;
      [this.#log, this.#readAt, this.#isLogUnavailable] = [log, startedAt, false];
      return log;
    } catch (error) {
      [this.#lookedUpAt, this.#isLogUnavailable] = [-Infinity, true];
      throw error;
    }
  }

  #recentLog(): TopicLog | Promise<TopicLog> {
    const known = this.#log;
    if (known !== null && performance.now() - this.#readAt < MAX_LOG_AGE_MS) return known;
    this.#reading ??= this.#refreshLog().finally(() => (this.#reading = null));
    if (known === null) return this.#reading;
    const latest = this.#reading.catch(() => known);
    return this.#isLogUnavailable ? known : latest;
  }
}
