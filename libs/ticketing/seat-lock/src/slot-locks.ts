/**
 * Transitions of seats that share a hash tag, each in one script. That covers whole orders and baskets on a single server,
 * and one section of them on a Redis Cluster. `SeatLock` documents the methods.
 */
import { randomUUID } from 'node:crypto';
import { seatLabelOf } from '@seatlog/booking';
import { parseAcquireReply, toOverLimit } from './acquire-reply.ts';
import { parseBasketPart, parseBasketReply, parseExtensionReply } from './basket-reply.ts';
import { basketKey, changesKey, epochsKey, holderKey, requestKey, seatKey } from './keys.ts';
import { PendingReleases, type Release } from './pending-releases.ts';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import type { ScriptDeadlines } from './script-deadlines.ts';
import type {
  AcquireRequest,
  AcquireResult,
  Attempt,
  BasketPart,
  BasketRequest,
  BasketResult,
  ExtensionResult,
  Hold,
  LimitedHolder,
  OverLimit,
} from './types.ts';

export const MAX_EXTENSIONS = 10;
/** How long a response is stored for its idempotency key. */
export const REQUEST_TTL_MS = 24 * 60 * 60 * 1000;
/** The time for another attempt, if a payment fails near or after the deadline of its basket. */
const RETRY_HOLD_MS = 120_000;

/** `SeatLockOptions` with their defaults, and the deadlines that follow from the command timeout. */
export interface LockSettings {
  readonly lockTtlMs: number;
  readonly leaseMs: number;
  readonly basketHoldMs: number;
  readonly deadlines: ScriptDeadlines;
}

/** Connects the seats of one hash tag with the rest of their order. See lua/acquire.lua. */
interface OrderScope {
  readonly tag: string;
  readonly token: string;
  readonly claim: string;
  readonly seatSet: string;
  readonly role: 'first' | 'first-without-basket' | 'later';
}

/** Connects the seats of one section with the rest of their basket. */
interface BasketScope {
  readonly tag: string;
  readonly token: string;
  readonly hold: Hold;
  /** Only these seats are locked. The other requested seats stay in the basket if they are still there. */
  readonly added: readonly string[];
}

export class SlotLocks {
  readonly #redis: RedisClient;
  readonly #settings: LockSettings;
  readonly #pendingReleases: PendingReleases;

  constructor(redis: RedisClient, settings: LockSettings) {
    this.#redis = redis;
    this.#settings = settings;
    this.#pendingReleases = new PendingReleases(redis, settings.deadlines.allowanceMs);
  }

  async acquire(request: AcquireRequest, scope: OrderScope = this.#wholeOrder(request)): Promise<AcquireResult> {
    const { sessionId, seatIds, holders = [] } = request;
    const { tag, claim } = scope;
    const key = requestKey(tag, sessionId, request.idempotencyKey);
    const basket = basketKey(tag, sessionId);
    const seatKeys = seatIds.map((seatId) => seatKey(tag, seatId));
    const isSent = this.#redis.status === 'ready';
    const reply = await this.#settings.deadlines
      .run(
        'acquire',
        [changesKey(tag), epochsKey(tag), key, ...seatKeys, ...holders.map((holder) => holderKey(tag, holder))],
        [
          request.fingerprint,
          request.orderId,
          sessionId,
          scope.token,
          claim,
          this.#settings.lockTtlMs,
          this.#settings.leaseMs,
          REQUEST_TTL_MS,
          request.basketToken ?? '',
          limitsOf(holders),
          scope.seatSet,
          scope.role,
          request.mayStart === false ? 0 : 1,
          pricesOf(request),
          ...seatIds.map(seatLabelOf),
        ],
      )
      .catch((error: unknown) => {
        // Redis may have executed the script without responding. Nobody is going to pay for these seats.
        const keys = [changesKey(tag), key, basket, ...seatKeys];
        if (isSent) void this.#pendingReleases.add({ keys, values: [claim, this.#retryHoldMs, 'unless-resumed'] });
        throw error;
      });
    return parseAcquireReply(reply, { tag, seatIds, claim, requestKey: key, basketKey: basket, holders });
  }

  async complete(attempt: Attempt, response: string, paymentReference: string): Promise<boolean> {
    const values = [attempt.claim, response, REQUEST_TTL_MS, paymentReference];
    return (await runScript(this.#redis, 'complete', [attempt.requestKey], values)) === 1;
  }

  async markUnknown(attempt: Attempt): Promise<boolean> {
    return (await runScript(this.#redis, 'mark-unknown', [attempt.requestKey], [attempt.claim])) === 1;
  }

  async withdraw(attempt: Attempt): Promise<boolean> {
    const keys = [changesKey(attempt.tag), attempt.requestKey, ...seatKeysOf(attempt)];
    return (await runScript(this.#redis, 'withdraw', keys, [attempt.claim])) === 1;
  }

  async awaitBuyer(attempt: Attempt, holdMs: number): Promise<boolean> {
    const keys = [changesKey(attempt.tag), attempt.requestKey, ...seatKeysOf(attempt)];
    return (await runScript(this.#redis, 'await-buyer', keys, [attempt.claim, holdMs])) === 1;
  }

  async addHolders(attempt: Attempt, holders: readonly LimitedHolder[]): Promise<OverLimit | null> {
    const keys = [attempt.requestKey, ...holders.map((holder) => holderKey(attempt.tag, holder))];
    const labels = attempt.seats.map(({ seatId }) => seatLabelOf(seatId));
    const over = await runScript(this.#redis, 'add-holders', keys, [
      limitsOf(holders),
      attempt.token,
      attempt.orderId,
      ...labels,
    ]);
    return over === 0 ? null : toOverLimit(holders, String(over));
  }

  async release(attempt: Attempt, declineReason?: string): Promise<boolean> {
    const { keys, values } = this.#releaseOf(attempt, declineReason);
    return (await runScript(this.#redis, 'release', keys, values)) === 1;
  }

  releaseLater(attempt: Attempt, declineReason?: string): void {
    void this.#pendingReleases.add(this.#releaseOf(attempt, declineReason));
  }

  async putBasket(request: BasketRequest, scope?: BasketScope): Promise<BasketResult> {
    const { sessionId, seatIds, holders = [] } = request;
    const tag = scope?.tag ?? request.eventId;
    const reply = await this.#settings.deadlines.run(
      'put-basket',
      [
        changesKey(tag),
        epochsKey(tag),
        basketKey(tag, sessionId),
        ...seatIds.map((seatId) => seatKey(tag, seatId)),
        ...holders.map((holder) => holderKey(tag, holder)),
      ],
      [
        sessionId,
        request.token ?? '',
        scope?.token ?? randomUUID(),
        Math.min(this.#settings.basketHoldMs, request.maxHoldMs ?? Infinity),
        scope?.hold.extensionsLeft ?? MAX_EXTENSIONS,
        limitsOf(holders),
        seatIds.length,
        pricesOf(request),
        request.isAllOrNone === true ? 1 : 0,
        ...(scope === undefined ? [] : [scope.hold.heldUntil, `|${scope.added.map(seatLabelOf).join('|')}|`]),
      ],
    );
    return parseBasketReply(reply, request);
  }

  /** `hold` is the new hold of the whole basket, if `tag` is a section. */
  async extendBasket(tag: string, sessionId: string, token: string, hold?: Hold): Promise<ExtensionResult> {
    const keys = [changesKey(tag), basketKey(tag, sessionId)];
    const values = [sessionId, token, this.#settings.basketHoldMs];
    if (hold !== undefined) values.push(hold.heldUntil, hold.extensionsLeft);
    return parseExtensionReply(await this.#settings.deadlines.run('extend-basket', keys, values));
  }

  async readBasket(tag: string, sessionId: string): Promise<BasketPart> {
    return parseBasketPart(await runScript(this.#redis, 'read-basket', [basketKey(tag, sessionId)], []), tag);
  }

  get #retryHoldMs(): number {
    return Math.min(RETRY_HOLD_MS, this.#settings.basketHoldMs);
  }

  #wholeOrder({ eventId, seatIds, token }: AcquireRequest): OrderScope {
    return {
      tag: eventId,
      claim: randomUUID(),
      token: token ?? randomUUID(),
      seatSet: String(seatIds.length),
      role: 'first',
    };
  }

  #releaseOf(attempt: Attempt, declineReason: string | undefined): Release {
    const keys = [changesKey(attempt.tag), attempt.requestKey, attempt.basketKey, ...seatKeysOf(attempt)];
    const decline = declineReason === undefined ? [] : ['declined', declineReason, REQUEST_TTL_MS];
    return { keys, values: [attempt.claim, this.#retryHoldMs, ...decline] };
  }
}

function seatKeysOf({ tag, seats }: Attempt): string[] {
  return seats.map(({ seatId }) => seatKey(tag, seatId));
}

function pricesOf({ seatIds, prices }: AcquireRequest | BasketRequest): string {
  return prices === undefined ? '' : seatIds.map((seatId) => prices.get(seatId) ?? 0).join('|');
}

function limitsOf(holders: readonly LimitedHolder[]): string {
  return holders.map(({ maxSeats }) => maxSeats).join('|');
}
