import { z } from 'zod';

/** The default brokers, database and Redis are those of compose.yml, as a process on the host reaches them. */
const schema = z.object({
  BROKERS: z.string().default('localhost:9092'),
  DATABASE_URL: z.url().default('postgres://postgres@localhost/postgres'),
  /** A connection that is silent for this long is closed. A statement may take four fifths of it. */
  DATABASE_DEADLINE_MS: z.coerce.number().int().min(100).default(10_000),
  REDIS_URL: z.url().default('redis://localhost'),
  /** The API and the payment service need the key. The simulated provider takes `sk_test_simulator`. */
  STRIPE_SECRET_KEY: z.string().optional(),
  STRIPE_API_BASE: z.url({ protocol: /^https?$/ }).default('https://api.stripe.com'),
  HOST: z.string().default('127.0.0.1'),
  PORT: z.coerce.number().int().min(0).max(65_535).default(3000),
  /** If set, each service but the API says at `/health` whether it makes progress. */
  HEALTH_PORT: z.coerce.number().int().min(1).max(65_535).optional(),
  /** The replicas that must have an order before it is accepted. With 1 or 0, a failed broker can lose it. */
  ACKS: z.enum(['all', '1', '0']).default('all'),
  /** How many orders are processed at a time. Kafka can add partitions to a topic, but cannot remove any. */
  PARTITIONS: z.coerce.number().int().min(1).max(2000).default(6),
  /** The API refuses new orders while more than this many wait for the workers. */
  MAX_LAG: z.coerce.number().int().min(1).default(1000),
  /** How long a failed request keeps its seats and its hold on the card, so that a retry can complete the order. */
  RETRY_WINDOW_MS: z.coerce.number().int().min(1000).default(45_000),
  /** For a study: the worker waits this long for each order, as it would for a slow database. */
  WORK_PER_SEAT_MS: z.coerce.number().min(0).max(5000).default(0),
  /** Names the topics, the groups, the database schema, the keys in Redis and the payments, so that sales can share servers. */
  SALE: z
    .string()
    .regex(/^[a-z][a-z0-9_]{0,39}$/)
    .default('tickets'),
});

export const config = schema.parse(process.env);
