/**
 * Seat locks keep most of the competing requests away from the database, which alone decides who gets a seat.
 *
 * ```
 * free         acquire ──> held,  putBasket ──> in a basket
 * in a basket  acquire ──> held,  putBasket or its deadline ──> free
 * held         sold ──> sold,  rejected or TTL ──> free,  release ──> back to its basket, or free
 * sold         freed ──> free
 * ```
 *
 * `sold`, `freed` and `rejected` are decisions of the database, which `updateSeats` applies. Nothing is published for a
 * basket, so the database can also sell a seat that is in one: an earlier order had it, and its lock expired.
 *
 * The seats of an order are acquired all or none, by one script that also claims the idempotency key. After acquiring
 * them, call exactly one of these:
 * - `complete` if the events were published. The response is stored under the key.
 * - `markUnknown` if they may have been published. The seats stay locked, and a retry with the same key resumes the
 *   attempt.
 * - `awaitBuyer` if the payment waits for the buyer or the bank.
 * - `release` if they were not published.
 * - `withdraw` if this request has published nothing, but has resumed an attempt that may have been published before.
 *
 * If the process crashes before that, its lease expires and a retry with the same key resumes the attempt. Without a
 * retry, the locks expire after their TTL. If Redis loses all data including the key, an order that the database knows
 * is recognised by its seats.
 *
 * On a Redis Cluster, the scripts run once per section; see cluster/.
 *
 * If Redis is unavailable, every call rejects with a `SeatLockError` within the command timeout. A script that
 * locks seats or changes a basket has a deadline, so it does nothing if Redis executes it after the outage.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ReservedSeat, SeatUpdate } from '@seatlog/booking';
import { type AcceptedOrder, responseOf, scanAcceptedOrders } from './accepted-orders.ts';
import { CheckoutStore } from './checkout-store.ts';
import { SectionBaskets } from './cluster/section-baskets.ts';
import { SectionOrders } from './cluster/section-orders.ts';
import { HallMirror, type HallSeat } from './hall-mirror.ts';
import { requestKey } from './keys.ts';
import { LinkRequests } from './link-requests.ts';
import { MailCounts } from './mail-counts.ts';
import { NewVisitors } from './new-visitors.ts';
import { WorkerReports } from './worker-reports.ts';
import { PendingContacts } from './pending-contacts.ts';
import { findNotLoaded, findUnknownSales, type MaxHolds, reconcile, type StoredSales } from './reconcile.ts';
import {
  COMMAND_TIMEOUT_MS,
  connectRedis,
  primariesOf,
  type RedisClient,
  type RedisConnectionOptions,
} from './redis-connection.ts';
import { loadScripts } from './redis-scripts.ts';
import { ScriptDeadlines } from './script-deadlines.ts';
import { rethrow, SeatLockError, seatLockError } from './seat-lock-error.ts';
import { parseSeatValue, readSeatValues, type SeatState } from './seat-value.ts';
import { ServerWatch } from './server-watch.ts';
import { SlotLocks } from './slot-locks.ts';
import type {
  AcquireRequest,
  AcquireResult,
  Attempt,
  BasketContents,
  BasketRequest,
  BasketResult,
  ExtensionResult,
  LimitedHolder,
  OverLimit,
  ReconcileReport,
  SeatUpdateResult,
} from './types.ts';
import { updateSeats } from './update-seats.ts';

export interface SeatLockOptions extends RedisConnectionOptions {
  /** How long a seat stays locked for its order, unless its basket lasts longer. Must exceed the maximum lag of the worker. */
  readonly lockTtlMs: number;
  /** How long a request owns its attempt before another request may resume it. Default 15 s. */
  readonly leaseMs?: number | undefined;
  /** How long a basket holds its seats, and by how long an extension extends that. Default 4 minutes. */
  readonly basketHoldMs?: number | undefined;
  /** How often `connect` tries to reach Redis, every half a second. Default 1. */
  readonly connectAttempts?: number;
}

const CONNECT_PAUSE_MS = 500;
const DEFAULT_LEASE_MS = 15_000;
const DEFAULT_BASKET_HOLD_MS = 4 * 60 * 1000;
/** The checkout calls `awaitBuyer` with less than this. */
const MAX_PAYMENT_HOLD_MS = 11 * 60 * 1000;

export class SeatLock {
  readonly checkouts: CheckoutStore;
  readonly contacts: PendingContacts;
  readonly mails: MailCounts;
  readonly linkRequests: LinkRequests;
  readonly newVisitors: NewVisitors;
  readonly workerReports: WorkerReports;
  readonly servers: ServerWatch;
  readonly #redis: RedisClient;
  readonly #mirror: HallMirror;
  readonly #orders: SlotLocks | SectionOrders;
  readonly #baskets: SlotLocks | SectionBaskets;
  /** Undefined in a process that holds no seats, and so does not know the durations. */
  readonly #maxHolds: MaxHolds | undefined;

  private constructor(redis: RedisClient, options: SeatLockOptions, deadlines: ScriptDeadlines) {
    const settings = {
      deadlines,
      lockTtlMs: options.lockTtlMs,
      leaseMs: options.leaseMs ?? DEFAULT_LEASE_MS,
      basketHoldMs: options.basketHoldMs ?? DEFAULT_BASKET_HOLD_MS,
    };
    this.checkouts = new CheckoutStore(redis);
    this.contacts = new PendingContacts(redis);
    this.mails = new MailCounts(redis);
    this.linkRequests = new LinkRequests(redis);
    this.newVisitors = new NewVisitors(redis);
    this.servers = new ServerWatch(redis);
    this.workerReports = new WorkerReports(redis);
    this.#redis = redis;
    this.#mirror = new HallMirror(redis);
    const orderMs = Math.max(options.lockTtlMs, settings.basketHoldMs, MAX_PAYMENT_HOLD_MS);
    this.#maxHolds = options.basketHoldMs === undefined ? undefined : { basketMs: options.basketHoldMs, orderMs };
    this.#orders = redis.isCluster ? new SectionOrders(redis, settings) : new SlotLocks(redis, settings);
    this.#baskets = redis.isCluster ? new SectionBaskets(redis, settings) : new SlotLocks(redis, settings);
  }

  /** Rejects with REDIS_EVICTS if Redis may evict keys, and with REDIS_UNAVAILABLE if it cannot be reached. */
  static async connect(options: SeatLockOptions): Promise<SeatLock> {
    const { connectAttempts = 1 } = options;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await SeatLock.#connectOnce(options);
      } catch (error) {
        const isTransient = error instanceof SeatLockError && error.retriable;
        if (!isTransient || attempt >= connectAttempts) throw error;
        await pause(CONNECT_PAUSE_MS);
      }
    }
  }

  static async #connectOnce(options: SeatLockOptions): Promise<SeatLock> {
    const redis = await connectRedis(options);
    const deadlines = new ScriptDeadlines(redis, options.commandTimeoutMs ?? COMMAND_TIMEOUT_MS);
    try {
      await loadScripts(redis);
      await deadlines.synchronize();
    } catch (error) {
      redis.disconnect();
      throw seatLockError(error);
    }
    return new SeatLock(redis, options, deadlines);
  }

  acquire(request: AcquireRequest): Promise<AcquireResult> {
    return this.#orders.acquire(request);
  }

  /** Returns the stored response of this request, or null. It finds none on a Redis Cluster, where each section has its own. */
  async readResponse(request: AcquireRequest): Promise<string | null> {
    const key = requestKey(request.eventId, request.sessionId, request.idempotencyKey);
    const stored = await this.#redis.hgetall(key).catch(rethrow);
    return (stored['fingerprint'] === request.fingerprint && responseOf(stored)) || null;
  }

  /**
   * Stores the response under the idempotency key. Returns false if another request has resumed the attempt, which
   * then has the same response.
   */
  complete(attempt: Attempt, response: string, paymentReference = ''): Promise<boolean> {
    return this.#orders.complete(attempt, response, paymentReference);
  }

  /**
   * Scans all keys, and yields the orders of the stored responses in pages: of these events, or of all. An order can
   * appear several times.
   */
  acceptedOrders(eventIds?: ReadonlySet<string>): AsyncIterable<readonly AcceptedOrder[]> {
    return scanAcceptedOrders(this.#redis, eventIds);
  }

  /**
   * Call this if the events may have been written. The seats stay locked, and a retry with the same key can resume the
   * attempt immediately.
   */
  markUnknown(attempt: Attempt): Promise<boolean> {
    return this.#orders.markUnknown(attempt);
  }

  /**
   * Call this for a resumed attempt if this request has written nothing. The seats stay locked until their previous
   * deadline, because an earlier request may have written the events, and a retry with the same key can resume the attempt
   * immediately.
   */
  withdraw(attempt: Attempt): Promise<boolean> {
    return this.#orders.withdraw(attempt);
  }

  /** Keeps the seats for `holdMs` while the payment waits. A retry with the same key can resume the attempt at once. */
  awaitBuyer(attempt: Attempt, holdMs: number): Promise<boolean> {
    return this.#orders.awaitBuyer(attempt, holdMs);
  }

  /** Counts the seats for holders that were unknown when they were acquired. Returns one that exceeds its limit. */
  addHolders(attempt: Attempt, holders: readonly LimitedHolder[]): Promise<OverLimit | null> {
    return this.#orders.addHolders(attempt, holders);
  }

  /**
   * Releases the idempotency key and the seats. Seats from a basket return to it, with time to pay again. Call this only if
   * nothing was written. Returns false if another request has resumed the attempt: then nothing is released, and the
   * payment belongs to that request. With a `declineReason`, a repetition of the same request gets that reason instead of a
   * new attempt, and the key is free for any other request.
   */
  release(attempt: Attempt, declineReason?: string): Promise<boolean> {
    return this.#orders.release(attempt, declineReason);
  }

  /** Like `release`, for a caller that has found Redis unavailable. It is repeated in the background until Redis responds. */
  releaseLater(attempt: Attempt, declineReason?: string): void {
    this.#orders.releaseLater(attempt, declineReason);
  }

  /** Holds the free seats of the request, and releases all other seats of the basket. */
  putBasket(request: BasketRequest): Promise<BasketResult> {
    return this.#baskets.putBasket(request);
  }

  /** Returns the seats in any order. Those that are being paid for are not in the basket. */
  readBasket(eventId: string, sessionId: string): Promise<BasketContents> {
    return this.#baskets.readBasket(eventId, sessionId);
  }

  extendBasket(eventId: string, sessionId: string, token: string): Promise<ExtensionResult> {
    return this.#baskets.extendBasket(eventId, sessionId, token);
  }

  /**
   * Applies the decisions of the database to the seats. Idempotent. Returns the results in the order of `seatUpdates`.
   */
  updateSeats(seatUpdates: readonly SeatUpdate[]): Promise<SeatUpdateResult[]> {
    return updateSeats(this.#redis, seatUpdates);
  }

  /** Returns the states in the order of `seatIds`, which must all belong to one event. */
  async readSeats(seatIds: readonly string[]): Promise<SeatState[]> {
    return (await readSeatValues(this.#redis, seatIds)).map(parseSeatValue);
  }

  /** Like `readSeats`, for a caller that reads a hall again and again: only the seats that have changed are transferred. */
  readHall(seatIds: readonly string[]): Promise<HallSeat[]> {
    return this.#mirror.read(seatIds);
  }

  /** Returns whether the seats of the event are loaded. They are not after Redis has lost its data. */
  async isLoaded(eventId: string, seatIds: Iterable<string>): Promise<boolean> {
    return (await findNotLoaded(this.#redis, eventId, seatIds)).size === 0;
  }

  /**
   * Makes the seats of an event consistent with the database, and loads them if necessary. The database is read
   * for each batch of seats, after they have been read from Redis. Safe while seats are being sold.
   */
  async reconcile(eventId: string, seatIds: readonly string[], database: StoredSales): Promise<ReconcileReport> {
    return reconcile(this.#redis, eventId, seatIds, database, this.#maxHolds);
  }

  findUnknownSales(seatIds: readonly string[], database: StoredSales): Promise<ReservedSeat[]> {
    return findUnknownSales(this.#redis, seatIds, database);
  }

  /** Rejects if Redis does not respond. One node of a cluster is enough, because its sections can still be sold. */
  async ping(): Promise<void> {
    try {
      await Promise.any(primariesOf(this.#redis).map((node) => node.ping()));
    } catch (error) {
      throw seatLockError((error as AggregateError).errors[0] ?? error);
    }
  }

  async close(): Promise<void> {
    try {
      await this.#redis.quit();
    } catch {
      // Redis is already unavailable, so only this end of the connection needs closing.
      this.#redis.disconnect();
    }
  }
}
