/** Settings of the shop, and what it reads from the console. */
import { z } from 'zod';
import { simulatedSchema } from '@seatlog/view-contracts';

/** `GET /shop.json` */
export const shopSettingsSchema = z.object({
  mapUrl: z.string(),
  /** Null without a console. The shop has no journeys, ghost buyers and audit then. */
  consoleUrl: z.string().nullable(),
  /** False if seats are only locked at payment. */
  baskets: z.boolean(),
  /** False if buyers never need a place. */
  waitingRoom: z.boolean(),
  /** True if a test card can ask for 3-D Secure. */
  challenges: z.boolean().optional(),
  /** Set if Stripe takes the payments of all events except test events. */
  stripe: z.object({ publishableKey: z.string(), scriptUrl: z.string() }).optional(),
  /** Set if this shop has added fields to an order. One without `choices` is a line of text. */
  orderFields: z
    .array(
      z.object({
        name: z.string(),
        label: z.string(),
        choices: z.array(z.string()).optional(),
        maxLength: z.int().optional(),
      }),
    )
    .optional(),
});

/** `GET /api/audit/:eventId` of the console. `GET /api/audit` and the subject `audit` cover all events. */
export const auditSchema = z.object({
  at: z.int(),
  oversold: z.int(),
  /** Reservations that the log has and the workers have skipped. Pages call them skipped, because the log has not lost them. */
  lost: z.int(),
  /** Accepted orders of the control room's spikes that the log lacks. Only the demo knows them. */
  lostOrders: z.int().optional(),
  duplicated: z.int(),
  missingRefunds: z.int(),
  /** The first seats that fail each check. */
  seats: z.record(z.enum(['oversold', 'lost', 'duplicated', 'missingRefunds']), z.array(z.string())),
  /** Accepted orders that were rejected, and therefore not charged. */
  lateRefusals: z.int(),
  inFlight: z.int(),
  /** Waiting that the demo adds to the sale. */
  simulated: simulatedSchema.optional(),
});

/** `GET` and `PUT /api/stage/ghosts` of the console. 404 without a stage. */
export const ghostBuyersSchema = z.object({
  perMinute: z.int().min(0).max(12_000),
  /** Shares between 0 and 1: buyers of two seats, baskets without a payment, cancelled orders. */
  pairs: z.number().min(0).max(1).optional(),
  abandon: z.number().min(0).max(1).optional(),
  cancel: z.number().min(0).max(1).optional(),
});

/** `PUT /api/stage/crowd` of the console sends a crowd of ghost buyers, unless one is there already. */
export interface GhostCrowd {
  readonly eventId: string;
  /** True when all of them have asked for a place. */
  readonly hasArrived: boolean;
}

/** `GET /api/capabilities` of the console. `reasons` explains each capability that is missing. */
export const capabilitiesSchema = z.object({
  /** `lab` if the console can also change the cluster. */
  mode: z.enum(['watch', 'lab']),
  /** The console was started without a sale. `sale` is also false while the database is down. */
  clusterOnly: z.boolean(),
  sale: z.boolean(),
  stage: z.boolean(),
  /** A run of the lab has stopped the shop and its brokers. */
  suspended: z.boolean(),
  /** The brokers report their events. Otherwise the console polls through Kafka's protocol. */
  brokerHttp: z.boolean(),
  /** The files of each replica can be read. */
  records: z.boolean(),
  reasons: z.object({ sale: z.string(), stage: z.string(), brokerHttp: z.string(), records: z.string() }).partial(),
});

export type ShopSettings = z.infer<typeof shopSettingsSchema>;
export type Audit = z.infer<typeof auditSchema>;
export type GhostBuyers = z.infer<typeof ghostBuyersSchema>;
export type Capabilities = z.infer<typeof capabilitiesSchema>;
