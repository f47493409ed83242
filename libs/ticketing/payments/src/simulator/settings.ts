import { z } from 'zod';

const DAY_MS = 86_400_000;

const share = z.number().min(0).max(1);
const latency = z.number().min(0).max(60_000);
const duration = z
  .number()
  .min(0)
  .max(365 * DAY_MS);

const settingsSchema = z.strictObject({
  /** Median of a log-normal distribution. */
  latencyMs: latency,
  /** Up to `latencyMs`, the latency is constant. */
  latencyP99Ms: latency,
  /** Requests per second, of all kinds together, or 0 for no limit. One second's worth may come at once. */
  rateLimit: z.int().min(0).max(1_000_000),
  /** The same for each endpoint on its own. Stripe's default is 25. */
  endpointRateLimit: z.int().min(0).max(1_000_000),
  /** How long the search misses a new payment. */
  searchLagMs: duration,
  /** Shares of the cards that would be approved. */
  declineShare: share,
  challengeShare: share,
  /** Changes that are executed, but whose response is a reset connection or a 504. */
  lostResponseShare: share,
  /** Changes that fail with a 500, which is replayed for their idempotency key. Half of them are executed anyway. */
  serverErrorShare: share,
  /** Every request to the API gets a 503, and webhooks wait. */
  outage: z.boolean(),
  /** Also sends webhooks for the changes that a request causes, as Stripe does. */
  webhooksForRequests: z.boolean(),
  /** A late webhook is delayed by a random time of up to `webhookDelayMs`, so others overtake it. */
  lateWebhookShare: share,
  webhookDelayMs: duration,
  doubledWebhookShare: share,
  missingWebhookShare: share,
  authorizationLifetimeMs: duration,
  /** 0 ignores idempotency keys. */
  keyLifetimeMs: duration,
  /** Refunds of any card that are pending at first. */
  pendingRefundShare: share,
  /** How long a refund is pending. */
  refundDelayMs: duration,
});

export type SimulatorSettings = Readonly<z.infer<typeof settingsSchema>>;

/** Some of the settings. */
export const simulatorSettingsSchema = settingsSchema
  .partial()
  .transform((settings) => settings as Partial<SimulatorSettings>);

export const DEFAULT_SETTINGS: SimulatorSettings = {
  latencyMs: 0,
  latencyP99Ms: 0,
  rateLimit: 0,
  endpointRateLimit: 0,
  searchLagMs: 60_000,
  declineShare: 0,
  challengeShare: 0,
  lostResponseShare: 0,
  serverErrorShare: 0,
  outage: false,
  webhooksForRequests: false,
  lateWebhookShare: 0,
  webhookDelayMs: 5000,
  doubledWebhookShare: 0,
  missingWebhookShare: 0,
  authorizationLifetimeMs: 7 * DAY_MS,
  keyLifetimeMs: DAY_MS,
  pendingRefundShare: 0,
  refundDelayMs: 3000,
};
