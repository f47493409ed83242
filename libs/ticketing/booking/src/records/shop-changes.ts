/**
 * Records of `shop-changes`: what organisers, operators and doors have changed in the database. They leave through the outbox, and a
 * restored database gets them back (T19). None has personal data of a buyer. Times are in milliseconds since the epoch.
 */
import { z } from 'zod';
import { totalSchema } from '../payments/money.ts';
import { eventIdSchema, seatIdSchema } from '../seats/seat-id.ts';
import { paymentReferenceSchema } from './reservation-events.ts';

/** Each type has the version that has added it, so that an older release refuses only the types that it does not know. */
export const SHOP_CHANGE_VERSION = 4;
export const MAX_RESOLVED_OFFSETS = 1000;

const instant = z.int().nonnegative();
const admissionFields = {
  version: z.literal(1),
  reservationId: z.uuid(),
  admittedAt: instant.describe('Also names the admission, because a ticket can have several'),
  gate: z.string(),
};

const eventEditedSchema = z
  .object({
    type: z.literal('EventEdited'),
    version: z.literal(1),
    eventId: eventIdSchema,
    edition: z.int().positive().describe('Counts the changes of the event'),
    editedAt: instant,
    part: z.int().nonnegative(),
    parts: z.int().positive(),
    data: z.string().describe('The parts together are the rows of the event as JSON, with gzip, in base64'),
  })
  .describe('An event file has created or changed the event. A large event needs several records.');

const eventCancelledSchema = z
  .object({ type: z.literal('EventCancelled'), version: z.literal(1), eventId: eventIdSchema, cancelledAt: instant })
  .describe('The sale has stopped for good.');

const ticketAdmittedSchema = z
  .object({ type: z.literal('TicketAdmitted'), ...admissionFields, scanId: z.string() })
  .describe('A door has admitted the ticket.');

const admissionUndoneSchema = z
  .object({
    type: z.literal('AdmissionUndone'),
    ...admissionFields,
    undoneAt: instant,
    undoneAtGate: z.string().nullable().describe('Null for an operator'),
  })
  .describe('The ticket is unused again.');

const contactErasedSchema = z
  .object({ type: z.literal('ContactErased'), version: z.literal(1), orderId: z.uuid(), erasureId: z.uuid() })
  .describe('An operator has erased the name, the address and the mails of the order.');

const count = z.int().nonnegative();

const refundSchema = z.object({
  refundId: z.uuid(),
  seatIds: z.array(seatIdSchema),
  amount: count,
  returned: count.exactOptional(),
  credited: count.exactOptional(),
  status: z.enum(['REQUESTED', 'PENDING', 'SUCCEEDED', 'FAILED', 'REPAID']),
  earlierFailures: z.array(z.object({ failure: z.string().nullable(), at: instant })).exactOptional(),
  failure: z.string().nullable(),
  retries: count,
  failuresSeen: count,
  since: instant,
});

const paymentEditedSchema = z
  .object({
    type: z.literal('PaymentEdited'),
    version: z.literal(2),
    orderId: z.uuid(),
    reference: paymentReferenceSchema,
    eventId: eventIdSchema,
    edition: z.int().positive().describe('Counts the actions of operators on the payment'),
    editedAt: instant,
    ...totalSchema.shape,
    status: z.enum(['AUTHORIZED', 'CAPTURED', 'CANCELLED']),
    captureFailure: z.string().nullable(),
    refunds: z.array(refundSchema),
    isClosed: z.boolean(),
  })
  .describe(
    'An operator has retried, repaid or closed this payment. The note is left out, because it can name the buyer.',
  );

const deadLetterResolvedSchema = z
  .object({
    type: z.literal('DeadLetterResolved'),
    version: z.literal(2),
    partition: count,
    offset: count,
    resolvedAt: instant,
  })
  .describe('An operator has replayed or discarded this record of reservation-events, so it no longer parks its key.');

const parkedRecordResolvedSchema = deadLetterResolvedSchema
  .extend({ type: z.literal('ParkedRecordResolved'), version: z.literal(3), topic: z.string() })
  .describe('An operator has replayed or discarded this record of another topic than reservation-events.');

const deadLettersResolvedSchema = z
  .object({
    type: z.literal('DeadLettersResolved'),
    version: z.literal(4),
    topic: z.string(),
    partition: count,
    offsets: z.array(count).max(MAX_RESOLVED_OFFSETS),
    resolvedAt: instant,
  })
  .describe('An operator has replayed or discarded these records together.');

export const shopChangeSchema = z.discriminatedUnion('type', [
  eventEditedSchema,
  eventCancelledSchema,
  ticketAdmittedSchema,
  admissionUndoneSchema,
  contactErasedSchema,
  paymentEditedSchema,
  deadLetterResolvedSchema,
  parkedRecordResolvedSchema,
  deadLettersResolvedSchema,
]);

export type ShopChange = z.infer<typeof shopChangeSchema>;
export type EventEdited = z.infer<typeof eventEditedSchema>;
export type PaymentEdited = z.infer<typeof paymentEditedSchema>;

export type Edition = Pick<EventEdited, 'edition' | 'editedAt'>;

/**
 * Whether an edition replaces the stored one. Two editions have the same number if somebody has changed a restored
 * database before the replay. The earlier one wins, because the tickets in the log were sold with its seats.
 */
export function supersedes(incoming: Edition, stored: Edition | undefined): boolean {
  if (stored === undefined) return true;
  return incoming.edition === stored.edition ? incoming.editedAt < stored.editedAt : incoming.edition > stored.edition;
}
