import { MAX_PACE } from '@seatlog/booking';
import { fileURLToPath } from 'node:url';
import {
  DEFAULT_SEATS_PER_ORDER,
  featuredEventsField,
  MIN_TOKEN_SECRET_LENGTH,
  partitionKeyTypes,
} from '@seatlog/booking';
import { paymentFields } from '@seatlog/payments';
import { bearerSecretField, field, giveWayFields, peerFields, redisFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

const count = (fallback: number) => field.integer({ min: 1, max: 100_000 }).default(fallback);

const limit = (fallback: number) => field.integer({ min: 0 }).default(fallback);

/** Time a request needs besides payment and publishing: two Redis calls, and event loop delay on a busy machine. */
const REQUEST_MARGIN_MS = 2000;

export const configurationSchema = z
  .object({
    ...serviceFields(3000),
    ...peerFields,
    ...redisFields,
    ...giveWayFields,
    ...paymentFields,
    TOKEN_SECRET: field
      .secret(MIN_TOKEN_SECRET_LENGTH)
      .describe(
        'Secret of at least 32 characters that signs sessions and status tokens, and must be the same on all instances.',
      ),
    FORMER_TOKEN_SECRETS: field
      .secrets(MIN_TOKEN_SECRET_LENGTH)
      .optional()
      .describe(
        'Up to 8 other secrets whose tickets, links and sessions are accepted, separated by commas or as a JSON array.',
      ),
    SEAT_LOCK_TTL_MS: field
      .duration()
      .default(120_000)
      .describe('How long the seats of an order stay locked, which must exceed the maximum lag of the worker.'),
    REQUEST_LEASE_MS: field
      .duration()
      .default(15_000)
      .describe('How long a request owns its attempt before a retry with the same idempotency key may resume it.'),
    BASKET_HOLD_MS: field
      .duration()
      .default(240_000)
      .describe(
        'How long a basket holds its seats, and how much time an extension adds. A queue for scarce seats can shorten the first hold.',
      ),
    MAX_HELD_SEATS_PER_SESSION: limit(2 * DEFAULT_SEATS_PER_ORDER).describe(
      'Maximum number of unpaid seats of an event per session, or 0 for no limit.',
    ),
    MAX_HELD_SEATS_PER_CARD: limit(0).describe(
      'Maximum number of unpaid seats of an event per card token, or 0 for no limit.',
    ),
    MAX_HELD_SEATS_PER_ADDRESS: limit(0).describe(
      'Number of unpaid seats of an event above which a client address can buy seats but not hold them, or 0 for no limit.',
    ),
    MAX_FREE_SEATS_PER_ADDRESS: field
      .integer({ min: 0 })
      .optional()
      .describe(
        'Maximum number of seats of an event that a client address gets in orders that cost nothing, or 0 for no limit; by default MAX_HELD_SEATS_PER_ADDRESS.',
      ),
    MAX_SEATS_PER_SESSION: limit(0).describe(
      'Maximum number of held and bought seats of an event per session, or 0 for no limit.',
    ),
    MAX_SEATS_PER_CARD: limit(0).describe(
      'Maximum number of held and bought seats of an event per card token, or 0 for no limit.',
    ),
    REQUIRE_SESSION: field.boolean
      .default(false)
      .describe(
        'Refuses orders without a session, which are only as secret as their card token. PUBLIC_SHOP turns it on.',
      ),
    CLIENT_ADDRESS_HEADER: field.headerName
      .optional()
      .describe('Header in which a reverse proxy sends the address of the client, such as x-forwarded-for.'),
    STRIPE_PUBLISHABLE_KEY: field
      .key()
      .pipe(z.string().regex(/^pk_\w+$/, 'must be a publishable key, which begins with pk_, because browsers get it'))
      .optional()
      .describe('Publishable key of the Stripe account, with which the shop shows the Payment Element.'),
    PAYMENT_TIMEOUT_MS: field
      .delay()
      .default(3000)
      .describe('How long a request waits for the payment provider before it responds that the bank is still working.'),
    PUBLISH_TIMEOUT_MS: field
      .delay()
      .default(5000)
      .describe('How long an order waits for the brokers to acknowledge its records.'),
    PUBLISH_LINGER_MS: field
      .integer({ min: 0, max: 100 })
      .default(20)
      .describe(
        'How long orders wait to be published together, if at least three are expected in that time, and six times as long in a crowd without a queue. This saves CPU time in all processes.',
      ),
    PARTITION_KEY: field
      .choice(partitionKeyTypes)
      .default('seat')
      .describe('Key of the reservation records: seat or section; event and user are for experiments.'),
    PRODUCER_ACKS: field
      .choice(['all', '1', '0'])
      .default('all')
      .describe(
        'Acknowledgements of the reservation records: all, or for experiments 1 or 0, which can lose accepted orders.',
      ),
    BOOKING_MODE: field
      .choice(['async', 'sync', 'unguarded'])
      .default('async')
      .describe(
        'How orders are stored: async publishes events, and for experiments sync writes the rows during the request, and unguarded also leaves it to the unique index to reject a second buyer.',
      ),
    PUBLIC_SHOP: field.boolean
      .default(false)
      .describe(
        "Sets limits, requires sessions, redirects plain HTTP, refuses to start with lab controls, and withholds the demo's events and real events with simulated payments.",
      ),
    SEATLOG_LAB: field.boolean
      .default(false)
      .describe(
        'Allows the values of BOOKING_MODE that are for experiments, and an operator to change acks and bypass the waiting room at run time.',
      ),
    METADATA_MAX_AGE_MS: field
      .duration()
      .default(5000)
      .describe('Maximum time until the service notices new partitions.'),
    MAX_CONCURRENT_RESERVATIONS: count(256).describe(
      'Number of orders, basket changes and cancellations in flight above which further ones wait briefly, and then get 503.',
    ),
    MAX_CONCURRENT_READS: count(256).describe(
      'Number of reads in flight above which further ones wait briefly, and then get 503.',
    ),
    MAX_CONNECTIONS: count(10_000).describe(
      'Number of open connections above which idle ones are closed, and requests get 503 if none is idle.',
    ),
    WARM_UP_ORDERS: limit(1500).describe(
      'Number of orders with which the service warms up when it starts, without storing them, or 0 for none.',
    ),
    WAITING_ROOM: field
      .choice(['auto', 'off'])
      .default('auto')
      .describe('Whether a crowd opens a queue (auto) or not (off), which must be the same on all instances.'),
    WAITING_ROOM_THRESHOLD: count(500).describe(
      'Number of sessions that open queues if they visit this instance within 10 s, for all events together. A CPU quota below one core lowers it in proportion.',
    ),
    WAITING_ROOM_MAX_SHOPPERS: count(15_000).describe(
      'Maximum number of admitted buyers who choose seats of an event at the same time, on all instances together.',
    ),
    WAITING_ROOM_SHOP_PACE: field
      .integer({ min: 0, max: MAX_PACE })
      .default(0)
      .describe(
        'Number of orders per second for which all queues together admit buyers, or 0 for the automatic pace. seatlog load --pace find measures it, and the console can replace it. It must be the same on all instances.',
      ),
    WAITING_ROOM_PACE: field
      .integer({ min: 0, max: MAX_PACE })
      .default(0)
      .describe(
        'Number of orders per second for which each queue admits buyers, or 0 for its share of the pace of the shop. The console can replace it. It must be the same on all instances.',
      ),
    WAITING_ROOM_MAX_PACE: limit(0).describe(
      'Maximum number of buyers that a queue admits per second, or 0 for no limit. The console can replace it during a sale.',
    ),
    MAX_DRAWN_PLACES_PER_ADDRESS: limit(0).describe(
      'Number of early buyers per address above which further ones get places behind the draw, or 0 for no limit.',
    ),
    DATABASE_POOL_SIZE: field
      .integer({ min: 1, max: 100 })
      .default(8)
      .describe('Maximum number of connections to PostgreSQL.'),
    CATALOGUE_REFRESH_MS: field.delay().default(1000).describe('Interval at which events are read from the database.'),
    RECONCILE_INTERVAL_MS: field
      .duration()
      .default(30_000)
      .describe(
        'Interval at which the sold seats in Redis are compared with the database, or four times that under overload. Events without buyers are compared less often.',
      ),
    SEAT_LIST_CACHE_MS: field
      .duration({ min: 0 })
      .default(250)
      .describe('How long a seat list is cached, for each 5,000 seats of a larger hall.'),
    // The default is the same from `src` and from `dist`.
    PAGES_FOLDER: field.path
      .default(fileURLToPath(new URL('../../web/dist/shop', import.meta.url)))
      .describe('Folder with the built pages of the shop.'),
    SHOP_URL: field.baseUrl
      .optional()
      .describe('A public shop redirects plain HTTP to the port of this HTTPS address.'),
    MAP_URL: field.baseUrl.default('http://localhost:8082').describe('Address of the seat projector for browsers.'),
    SEAT_PROJECTOR_URL: field.baseUrl
      .optional()
      .describe(
        'Address of the seat projector for the API, which forwards up to 200 requests at a time for browsers that cannot reach MAP_URL.',
      ),
    DOOR_SECRET: bearerSecretField.optional().describe('Secret of the door page, which is closed without it.'),
    OPERATOR_SECRET: bearerSecretField
      .optional()
      .describe(
        'Lets the console issue tickets, and exempts load tests that send it as X-Operator-Secret from the limits per address.',
      ),
    CONSOLE_URL: field.baseUrl
      .optional()
      .describe('Address of the console for browsers, without which the shop has no journeys, ghost buyers and audit.'),
    FEATURED_EVENTS: featuredEventsField,
    CONSUMER_GROUP: field.name
      .default('db-writer')
      .describe('Consumer group of the reservation workers, whose backlog limits admission.'),
  })
  .superRefine((value, context) => {
    const { PAYMENT_TIMEOUT_MS, PUBLISH_TIMEOUT_MS, REQUEST_LEASE_MS, SEAT_LOCK_TTL_MS } = value;
    const maxRequestMs = PAYMENT_TIMEOUT_MS + PUBLISH_TIMEOUT_MS + REQUEST_MARGIN_MS;
    if (REQUEST_LEASE_MS < maxRequestMs) {
      const message = `must be at least ${maxRequestMs} (PAYMENT_TIMEOUT_MS + PUBLISH_TIMEOUT_MS + ${REQUEST_MARGIN_MS})`;
      context.addIssue({ code: 'custom', path: ['REQUEST_LEASE_MS'], message });
    }
    if (value.STRIPE_SECRET_KEY !== undefined && value.STRIPE_PUBLISHABLE_KEY === undefined) {
      const message = 'is required with STRIPE_SECRET_KEY, otherwise buyers cannot enter a card';
      context.addIssue({ code: 'custom', path: ['STRIPE_PUBLISHABLE_KEY'], message });
    }
    const [secretMode, pageMode] = [value.STRIPE_SECRET_KEY, value.STRIPE_PUBLISHABLE_KEY].map(
      (key) => /^.k_(live|test)_/.exec(key ?? '')?.[1],
    );
    if (secretMode !== undefined && pageMode !== undefined && secretMode !== pageMode) {
      const message = `is a ${pageMode} key, but STRIPE_SECRET_KEY is a ${secretMode} key, so Stripe would know none of the cards that buyers enter`;
      context.addIssue({ code: 'custom', path: ['STRIPE_PUBLISHABLE_KEY'], message });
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
