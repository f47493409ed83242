/**
 * Orders on a Redis Cluster. An attempt has one part per section, and each part is an attempt of `SlotLocks`.
 *
 * The parts are acquired one after the other in sorted order, so that two orders for the same seats cannot refuse each
 * other. If one is refused, the earlier ones are undone. The caller gets the attempt only when it has all parts, so
 * nothing is paid or published for a partial order. The parts of a process that crashes are resumed by a retry, or expire.
 *
 * Each part passes its token on to the next one. A part that already exists keeps its own token, so a retry finds the same
 * payment unless all sections have lost their data.
 *
 * Compared with a single server, other buyers can find a seat taken by an order that a later section then refuses, and
 * a refusal lists only the taken seats of the first section that refuses.
 */
import { randomUUID } from 'node:crypto';
import { eventIdOf, requestFingerprint, sectionOf } from '@seatlog/booking';
import { bindingKey } from '../keys.ts';
import type { RedisClient } from '../redis-connection.ts';
import { runScript } from '../redis-scripts.ts';
import { rethrow } from '../seat-lock-error.ts';
import { type LockSettings, REQUEST_TTL_MS, SlotLocks } from '../slot-locks.ts';
import type { AcquireRequest, AcquireResult, Attempt, LimitedHolder, OverLimit } from '../types.ts';
import { findOverLimit } from './section-limits.ts';

type Granted = Extract<AcquireResult, { readonly attempt: Attempt }>;
type Refusal = Exclude<AcquireResult, Granted>;

export class SectionOrders {
  readonly #redis: RedisClient;
  readonly #slots: SlotLocks;

  constructor(redis: RedisClient, settings: LockSettings) {
    this.#redis = redis;
    this.#slots = new SlotLocks(redis, settings);
  }

  async acquire(request: AcquireRequest): Promise<AcquireResult> {
    const parts: Granted[] = [];
    const undo = () =>
      parts.map(({ type, attempt }) => this.#slots[type === 'acquired' ? 'release' : 'withdraw'](attempt));
    let result: AcquireResult;
    try {
      result = (await this.#acquireParts(request, parts)) ?? (await this.#combine(request, parts));
    } catch (error) {
      await Promise.allSettled(undo());
      for (const { type, attempt } of parts) if (type === 'acquired') this.#slots.releaseLater(attempt);
      throw error;
    }
    if (!('attempt' in result)) await Promise.all(undo());
    return result;
  }

  complete(attempt: Attempt, response: string, paymentReference: string): Promise<boolean> {
    return forEachPart(attempt, (part) => this.#slots.complete(part, response, paymentReference));
  }

  markUnknown(attempt: Attempt): Promise<boolean> {
    return forEachPart(attempt, (part) => this.#slots.markUnknown(part));
  }

  withdraw(attempt: Attempt): Promise<boolean> {
    return forEachPart(attempt, (part) => this.#slots.withdraw(part));
  }

  awaitBuyer(attempt: Attempt, holdMs: number): Promise<boolean> {
    return forEachPart(attempt, (part) => this.#slots.awaitBuyer(part, holdMs));
  }

  async addHolders({ parts = [], seats }: Attempt, holders: readonly LimitedHolder[]): Promise<OverLimit | null> {
    const results = await Promise.all(parts.map((part) => this.#slots.addHolders(part, holders)));
    const eventId = eventIdOf(seats[0]?.seatId ?? '');
    const sections = parts.map(({ tag }) => tag);
    return results.find((result) => result !== null) ?? findOverLimit(this.#redis, { eventId, holders }, sections);
  }

  async release(attempt: Attempt, declineReason?: string): Promise<boolean> {
    if (!(await forEachPart(attempt, (part) => this.#slots.release(part, declineReason)))) return false;
    await this.#redis.hdel(attempt.requestKey, attempt.token).catch(rethrow);
    return true;
  }

  releaseLater({ parts = [] }: Attempt, declineReason?: string): void {
    for (const part of parts) this.#slots.releaseLater(part, declineReason);
  }

  /** Appends each granted part to `parts`. Returns null if all were granted. */
  async #acquireParts(request: AcquireRequest, parts: Granted[]): Promise<Refusal | null> {
    const sections = Map.groupBy(request.seatIds.toSorted(), sectionOf);
    const [, ...later] = sections.keys();
    const firstRole = (await this.#hasBasketSeats(request, later)) ? 'first-without-basket' : 'first';
    const claim = randomUUID();
    const seatSet = requestFingerprint(request.seatIds);
    for (const [tag, seatIds] of sections) {
      const previous = parts.at(-1)?.attempt;
      const { orderId = request.orderId, token = request.token ?? randomUUID() } = previous ?? {};
      const role = previous === undefined ? firstRole : 'later';
      const part = await this.#slots.acquire({ ...request, orderId, seatIds }, { tag, token, claim, seatSet, role });
      if (!('attempt' in part)) return part;
      parts.push(part);
      // This request has joined another order before, and an earlier section has lost its data since.
      if (role === 'later' && part.attempt.orderId !== orderId) {
        return { type: 'taken', seats: seatIds.map((seatId) => ({ seatId, state: 'HELD' })) };
      }
    }
    return null;
  }

  /** Checks what no single section can: the limits, and other requests with the same idempotency key. */
  async #combine(request: AcquireRequest, granted: readonly Granted[]): Promise<AcquireResult> {
    const parts = granted.map(({ attempt }) => attempt);
    const last = parts.at(-1);
    if (last === undefined) throw new RangeError('an order needs at least one seat');
    const type = combinedType(granted);
    if (type === 'acquired') {
      const overLimit = await findOverLimit(this.#redis, request, request.seatIds.map(sectionOf));
      if (overLimit !== null) return overLimit;
    }
    const requestKey = bindingKey(request.eventId, request.sessionId, request.idempotencyKey);
    const values = [last.token, request.fingerprint, REQUEST_TTL_MS];
    if ((await runScript(this.#redis, 'bind-request', [requestKey], values)) === 0) return { type: 'mismatch' };
    const lockedUntil = Math.min(...parts.map((part) => part.lockedUntil));
    const seats = parts.flatMap((part) => part.seats);
    const prices = new Map(parts.flatMap((part) => [...part.prices]));
    return { type, attempt: { ...last, seats, prices, lockedUntil, requestKey, parts } };
  }

  async #hasBasketSeats(
    { sessionId, basketToken, seatIds }: AcquireRequest,
    tags: readonly string[],
  ): Promise<boolean> {
    if (basketToken === undefined) return false;
    const parts = await Promise.all(tags.map((tag) => this.#slots.readBasket(tag, sessionId)));
    return parts.some((part) => part.token === basketToken && part.seatIds.some((seatId) => seatIds.includes(seatId)));
  }
}

/** The events of an attempt may have been written if any of its parts existed before. */
function combinedType(parts: readonly Granted[]): Granted['type'] {
  if (parts.every(({ type }) => type === 'acquired')) return 'acquired';
  if (parts.every(({ type }) => type === 'sold')) return 'sold';
  return parts.some(({ type }) => type === 'joined') ? 'joined' : 'resumed';
}

/** Stops at the first part that another request has resumed, because that request resumes the later parts too. */
async function forEachPart({ parts = [] }: Attempt, change: (part: Attempt) => Promise<boolean>): Promise<boolean> {
  for (const part of parts) if (!(await change(part))) return false;
  return true;
}
