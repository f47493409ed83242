/** Baskets on a Redis Cluster. A basket has one part per section, and all parts have the same token and deadline. */
import { randomUUID } from 'node:crypto';
import { sectionOf } from '@seatlog/booking';
import { sectionsKey } from '../keys.ts';
import type { RedisClient } from '../redis-connection.ts';
import { type LockSettings, MAX_EXTENSIONS, SlotLocks } from '../slot-locks.ts';
import type { BasketContents, BasketPart, BasketRequest, BasketResult, ExtensionResult, Hold } from '../types.ts';
import { addSections, findOverLimit } from './section-limits.ts';

export class SectionBaskets {
  readonly #redis: RedisClient;
  readonly #settings: LockSettings;
  readonly #slots: SlotLocks;

  constructor(redis: RedisClient, settings: LockSettings) {
    this.#redis = redis;
    this.#settings = settings;
    this.#slots = new SlotLocks(redis, settings);
  }

  async putBasket(request: BasketRequest): Promise<BasketResult> {
    const parts = await this.#readParts(request.eventId, request.sessionId, request.seatIds.map(sectionOf));
    const current = findHeld(parts, request.token);
    if (current === undefined && request.token !== undefined) return { type: 'gone' };
    const token = current?.token ?? randomUUID();
    const hold = current?.hold ?? this.#holdFrom(parts[0]?.hold.now ?? Date.now(), MAX_EXTENSIONS, request.maxHoldMs);
    const put = (seats: readonly string[], added: readonly string[], into = parts, isAllOrNone = false) =>
      into.map(({ tag }) => {
        const seatIds = seats.filter((seatId) => sectionOf(seatId) === tag);
        return this.#slots.putBasket({ ...request, seatIds, isAllOrNone }, { tag, token, hold, added });
      });

    const held = parts.flatMap((part) => (part.token === token ? part.seatIds : []));
    const kept = request.seatIds.filter((seatId) => held.includes(seatId));
    const added = request.seatIds.filter((seatId) => !held.includes(seatId));
    // With all or none, the other sections release their seats only when the new ones are held.
    const first = request.isAllOrNone === true ? parts.filter(({ tag }) => added.map(sectionOf).includes(tag)) : [];
    const results = await Promise.all(put(request.seatIds, added, first, true));
    const failed = results.find((result) => result.type !== 'held' || result.refused.length > 0);
    if (failed !== undefined) {
      await Promise.all(put(held, held, first));
      return failed;
    }
    const others = parts.filter((part) => !first.includes(part));
    results.push(...(await Promise.all(put(request.seatIds, added, others))));
    const refusal =
      results.find(({ type }) => type !== 'held') ??
      (added.length === 0 ? null : await findOverLimit(this.#redis, request, added.map(sectionOf)));
    if (refusal !== null) {
      await Promise.all(put(kept, []));
      return refusal;
    }
    const refused = results.flatMap((result) => (result.type === 'held' ? result.refused : []));
    const keptPrices = new Map(results.flatMap((result) => (result.type === 'held' ? [...result.keptPrices] : [])));
    return { type: 'held', token, hold, refused, keptPrices };
  }

  async readBasket(eventId: string, sessionId: string): Promise<BasketContents> {
    const parts = await this.#readParts(eventId, sessionId, []);
    const { token, hold = this.#holdFrom(Date.now(), 0) } = findHeld(parts, undefined) ?? {};
    const own = parts.filter((part) => part.token === token);
    const prices = new Map(own.flatMap((part) => [...part.prices]));
    return { token, hold, seatIds: own.flatMap((part) => part.seatIds), prices };
  }

  async extendBasket(eventId: string, sessionId: string, token: string): Promise<ExtensionResult> {
    const parts = await this.#readParts(eventId, sessionId, []);
    const current = findHeld(parts, token)?.hold;
    if (current === undefined) return { type: 'gone' };
    if (current.extensionsLeft === 0) return { type: 'none-left' };
    const hold = this.#holdFrom(current.now, current.extensionsLeft - 1);
    const results = await Promise.all(parts.map(({ tag }) => this.#slots.extendBasket(tag, sessionId, token, hold)));
    return results.find(({ type }) => type === 'extended') ?? { type: 'gone' };
  }

  /** Returns the parts that exist, and an empty one for each of `sections` that has none. */
  async #readParts(eventId: string, sessionId: string, sections: readonly string[]): Promise<BasketPart[]> {
    const tags = await addSections(this.#redis, sectionsKey(eventId, `basket:${sessionId}`), sections);
    const parts = await Promise.all(tags.map((tag) => this.#slots.readBasket(tag, sessionId)));
    return parts.filter(({ tag, token }) => token !== undefined || sections.includes(tag));
  }

  #holdFrom(now: number, extensionsLeft: number, maxMs = Infinity): Hold {
    return { heldUntil: now + Math.min(this.#settings.basketHoldMs, maxMs), now, extensionsLeft };
  }
}

/** A failed payment extends each of its sections separately, so the part with the earliest deadline stands for all. */
function findHeld(parts: readonly BasketPart[], token: string | undefined): BasketPart | undefined {
  return parts
    .toSorted((a, b) => a.hold.heldUntil - b.hold.heldUntil)
    .find((part) => part.seatIds.length > 0 && (token === undefined || part.token === token));
}
