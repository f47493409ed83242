import { fileURLToPath } from 'node:url';
import { MAX_SEATS_PER_ORDER, MIN_TOKEN_SECRET_LENGTH, partitionKeyTypes } from '@seatlog/booking';
import { groupName, milliseconds, redisFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

const count = (fallback: number) => z.coerce.number().int().positive().max(100_000).default(fallback);

const seatLimit = (fallback: number) => z.coerce.number().int().min(0).default(fallback);

/** Time a request needs besides payment and publishing: two Redis calls, and event loop delay on a busy machine. */
const REQUEST_MARGIN_MS = 2000;

export const configurationSchema = z
  .object({
    ...serviceFields(3000),
    ...redisFields,
    /** Signs status tokens. All instances need the same secret, otherwise they reject each other's tokens. */
    TOKEN_SECRET: z.string().min(MIN_TOKEN_SECRET_LENGTH),
    /** How long seats stay locked for a buyer. Must exceed the maximum lag of the worker. */
    SEAT_LOCK_TTL_MS: milliseconds(120_000),
    /** How long a request owns its attempt. After that, a retry with the same idempotency key may resume it. */
    REQUEST_LEASE_MS: milliseconds(15_000),
    /** How long a basket holds its seats, and by how long an extension extends that. */
    BASKET_HOLD_MS: milliseconds(240_000),
    /**
     * How many seats of an event can be held at the same time without paying for them; 0 for no limit. Set the limit per
     * card if the payment provider's tokens identify cards, and the limit per address if this service sees the addresses of
     * the clients. Buyers at an address that has reached its limit can still buy (docs/limits.md).
     */
    MAX_HELD_SEATS_PER_SESSION: seatLimit(2 * MAX_SEATS_PER_ORDER),
    MAX_HELD_SEATS_PER_CARD: seatLimit(0),
    MAX_HELD_SEATS_PER_ADDRESS: seatLimit(0),
    /** How many seats of an event one buyer can have, held and bought together; 0 for no limit. */
    MAX_SEATS_PER_SESSION: seatLimit(0),
    MAX_SEATS_PER_CARD: seatLimit(0),
    /** Refuses orders that have no session. */
    REQUIRE_SESSION: z.stringbool().default(false),
    /** Header in which a reverse proxy sends the address of the client, such as `x-forwarded-for`. */
    CLIENT_ADDRESS_HEADER: z.string().toLowerCase().optional(),
    PAYMENT_TIMEOUT_MS: milliseconds(3000),
    PUBLISH_TIMEOUT_MS: milliseconds(5000),
    PARTITION_KEY: z.enum(partitionKeyTypes).default('seat'),
    /** Anything but `all` can lose accepted reservations; for experiments only. */
    PRODUCER_ACKS: z.enum(['all', '1', '0']).default('all'),
    /**
     * For experiments only. `sync` writes the rows during the request instead of publishing events. `unguarded` does the
     * same, but leaves it to the unique index to reject a second buyer.
     */
    BOOKING_MODE: z.enum(['async', 'sync', 'unguarded']).default('async'),
    SEATLOG_LAB: z.stringbool().default(false),
    /** Maximum time until the service notices new partitions. */
    METADATA_MAX_AGE_MS: milliseconds(300_000),
    MAX_CONCURRENT_RESERVATIONS: count(256),
    MAX_CONCURRENT_READS: count(256),
    /** With `auto`, a crowd opens a queue. All instances need the same value. */
    WAITING_ROOM: z.enum(['auto', 'off']).default('auto'),
    /** Number of sessions that open the queue of an event, if they visit this instance within 10 s. */
    WAITING_ROOM_THRESHOLD: count(500),
    /** Maximum number of admitted buyers who choose seats of an event at the same time, on all instances together. */
    WAITING_ROOM_MAX_SHOPPERS: count(5000),
    /** Further early buyers from an address get the numbers behind the draw; 0 for no limit. */
    MAX_DRAWN_PLACES_PER_ADDRESS: z.coerce.number().int().min(0).default(0),
    DATABASE_POOL_SIZE: z.coerce.number().int().min(1).max(100).default(8),
    CATALOGUE_REFRESH_MS: milliseconds(1000),
    RECONCILE_INTERVAL_MS: milliseconds(30_000),
    /** Applies to halls with up to 5,000 seats, and grows in proportion for larger ones. */
    SEAT_LIST_CACHE_MS: z.coerce.number().int().min(0).default(250),
    /** Pages of the shop, as built by `apps/web`. The default is the same from `src` and from `dist`. */
    PAGES_FOLDER: z.string().default(fileURLToPath(new URL('../../web/dist/shop', import.meta.url))),
    /** Address of the seat projector for browsers. */
    MAP_URL: z.url({ protocol: /^https?$/, error: 'an http:// URL' }).default('http://localhost:8082'),
    /** Address of the console for browsers. Without it, the shop has no journeys, ghost buyers and audit. */
    CONSOLE_URL: z.url({ protocol: /^https?$/, error: 'an http:// URL' }).optional(),
    /** Consumer group whose backlog limits admission. */
    CONSUMER_GROUP: groupName('db-writer'),
  })
  .superRefine((value, context) => {
    const { PAYMENT_TIMEOUT_MS, PUBLISH_TIMEOUT_MS, REQUEST_LEASE_MS, SEAT_LOCK_TTL_MS } = value;
    const maxRequestMs = PAYMENT_TIMEOUT_MS + PUBLISH_TIMEOUT_MS + REQUEST_MARGIN_MS;
    if (REQUEST_LEASE_MS < maxRequestMs) {
      const message = `must be at least ${maxRequestMs} (PAYMENT_TIMEOUT_MS + PUBLISH_TIMEOUT_MS + ${REQUEST_MARGIN_MS})`;
      context.addIssue({ code: 'custom', path: ['REQUEST_LEASE_MS'], message });
    }
    if (value.BOOKING_MODE !== 'async' && !value.SEATLOG_LAB) {
      context.addIssue({
        code: 'custom',
        path: ['BOOKING_MODE'],
        message: 'is for experiments, and needs SEATLOG_LAB=1',
      });
    }
    if (SEAT_LOCK_TTL_MS < REQUEST_LEASE_MS) {
      const message =
        'must be at least REQUEST_LEASE_MS, otherwise seat locks can expire while their request is in progress';
      context.addIssue({ code: 'custom', path: ['SEAT_LOCK_TTL_MS'], message });
    }
  });

export type Configuration = z.infer<typeof configurationSchema>;
