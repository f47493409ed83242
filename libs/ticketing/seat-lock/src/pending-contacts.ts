/**
 * Carries the contact of an order beside the log: the booking API stores it here, and the consumer of the order's
 * payment events copies it to the database.
 */
import type { Contact } from '@seatlog/booking';
import { type RedisClient, scanKeys } from './redis-connection.ts';
import { rethrow } from './seat-lock-error.ts';

const PREFIX = 'seatlog:contact:';
/** About as long as the authorization of a waiting order lasts. Contacts of unpaid orders expire too. */
const TTL_SECONDS = 7 * 24 * 60 * 60;
/** A standby that takes over can lack the last commits. The replay must then still find their contacts. */
const STORED_TTL_SECONDS = 60 * 60;

/** Contacts are by order id. Every error is a `SeatLockError`. */
export class PendingContacts {
  readonly #redis: RedisClient;

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  async put(orderId: string, contact: Contact): Promise<void> {
    await this.#redis.set(PREFIX + orderId, JSON.stringify(contact), 'EX', TTL_SECONDS).catch(rethrow);
  }

  async read(orderIds: readonly string[]): Promise<Map<string, Contact>> {
    if (orderIds.length === 0) return new Map();
    const keys = orderIds.map((orderId) => PREFIX + orderId);
    // The keys of one command must be in the same slot of a cluster.
    const reading = this.#redis.isCluster
      ? Promise.all(keys.map((key) => this.#redis.get(key)))
      : this.#redis.mget(keys);
    const values = await reading.catch(rethrow);
    return new Map(
      orderIds.flatMap((id, index) => (values[index] ? [[id, JSON.parse(values[index]) as Contact]] : [])),
    );
  }

  /** Call it once the database has committed these contacts. */
  async expireSoon(orderIds: readonly string[]): Promise<void> {
    await Promise.all(orderIds.map((orderId) => this.#redis.expire(PREFIX + orderId, STORED_TTL_SECONDS))).catch(
      rethrow,
    );
  }

  async delete(orderIds: readonly string[]): Promise<void> {
    await Promise.all(orderIds.map((orderId) => this.#redis.del(PREFIX + orderId))).catch(rethrow);
  }

  /** Scans all keys. Returns the order ids. */
  async findByEmail(email: string): Promise<string[]> {
    const found = new Set<string>();
    for await (const keys of scanKeys(this.#redis, { match: `${PREFIX}*` })) {
      for (const [orderId, contact] of await this.read(keys.map((key) => key.slice(PREFIX.length)))) {
        if (contact.email?.toLowerCase() === email.toLowerCase()) found.add(orderId);
      }
    }
    return [...found];
  }
}
