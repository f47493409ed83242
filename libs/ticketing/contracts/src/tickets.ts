/** Tickets and the door in the booking API, and orders and mail in the console. */
import type { IssueKind } from '@seatlog/booking';
import { z } from 'zod';

/** `cancelled` includes rejected and returned seats. */
const ticketStateSchema = z.enum(['pending', 'valid', 'admitted', 'cancelled']);

const simulatedSchema = z
  .boolean()
  .optional()
  .meta({ description: 'True if the order was paid at a simulated provider, so without money' });

const ticketSchema = z.object({
  seatId: z.string(),
  place: z.string().meta({ examples: ['Stalls, row A, seat 12a'] }),
  state: ticketStateSchema,
  code: z.string().nullable().meta({ description: 'Text of the QR code. null while pending, and once cancelled' }),
  admittedAt: z.iso.datetime().nullable(),
  disputed: z.boolean().optional().meta({ description: 'The door refuses it until the dispute of its payment is won' }),
});

/** `GET /reservations/:token/tickets` */
export const orderTicketsSchema = z
  .object({
    eventName: z.string(),
    when: z.string().meta({ description: "Start of the event in the venue's time, as text" }),
    where: z.string().nullable(),
    movedFrom: z
      .object({ when: z.string().optional(), where: z.string().nullable().optional() })
      .optional()
      .meta({ description: 'The earlier `when` or `where`, if the event has got a new one since the order' }),
    name: z.string().nullable(),
    details: z
      .array(z.string())
      .optional()
      .meta({ description: "The shop's own fields of the order, as lines of text" }),
    tickets: z.array(ticketSchema),
    simulated: simulatedSchema,
  })
  .meta({ id: 'OrderTickets' });

const timelineStepSchema = z.object({
  type: z.enum([
    'placed',
    'authorized',
    'accepted',
    'confirmed',
    'rejected',
    'captured',
    'released',
    'mailed',
    'returned',
    'cancelled',
    'refunded',
    'admitted',
    'admission-undone',
  ]),
  at: z.iso.datetime(),
  seats: z
    .array(z.object({ place: z.string(), partition: z.int().optional(), offset: z.int().optional() }))
    .optional()
    .meta({ description: 'The seats of this step. Those of `accepted` have the position of their record in the log' }),
  mail: z.enum(['confirmation', 'links', 'moved', 'cancellation', 'refund', 'refund-failed']).optional(),
});

/** `GET /reservations/:token/timeline` */
export const orderTimelineSchema = z
  .object({
    timeline: z.array(timelineStepSchema).meta({ description: 'Oldest first. A step without a known time is omitted' }),
  })
  .meta({ id: 'OrderTimeline' });
export type TimelineStep = z.infer<typeof timelineStepSchema>;
export type OrderTimeline = z.infer<typeof orderTimelineSchema>;

/** `POST /door/events/:id/scans` */
export const scanRequestSchema = z
  .object({
    code: z.string().max(4096),
    scanId: z
      .string()
      .regex(/^[\w-]{8,64}$/)
      .meta({ description: 'Random, and the same in every retry of this scan' }),
    gate: z
      .string()
      .trim()
      .max(40)
      .refine((gate) => !/[\p{Cc}\p{Cs}]/u.test(gate), 'contains control characters')
      .default('')
      .meta({ description: 'Name of the door' }),
  })
  .meta({ id: 'ScanRequest' });

/** `POST /door/events/:id/undone-admissions`. The time names the admission, so a retry cannot undo a later one. */
export const undoRequestSchema = scanRequestSchema.omit({ scanId: true }).extend({ admittedAt: z.iso.datetime() });
export type UndoRequest = z.infer<typeof undoRequestSchema>;

/** `GET /door/events/:id/list.csv?sort=` */
export const doorListOrderSchema = z.enum(['name', 'surname']).default('name');
export type DoorListOrder = z.infer<typeof doorListOrderSchema>;

export const scanResultSchema = z
  .object({
    result: z.enum([
      'ADMITTED',
      'ALREADY_ADMITTED',
      'CANCELLED',
      // The ticket has ended, and its seat has a newer one.
      'RESOLD',
      // Other seats of the order are not decided yet.
      'NOT_CONFIRMED',
      // The scan does not use the ticket up.
      'OTHER_EVENT',
      'UNKNOWN_CODE',
      'DISPUTED',
    ]),
    ticket: z
      .object({
        eventName: z.string(),
        when: z.string(),
        place: z.string(),
        name: z.string().nullable(),
        admittedAt: z.iso.datetime().nullable(),
        gate: z.string(),
        simulated: simulatedSchema,
      })
      .nullable()
      .meta({ description: 'null for `UNKNOWN_CODE`' }),
  })
  .meta({ id: 'ScanResult' });

export type Ticket = z.infer<typeof ticketSchema>;
export type OrderTickets = z.infer<typeof orderTicketsSchema>;
export type ScanRequest = z.infer<typeof scanRequestSchema>;
export type ScanResult = z.infer<typeof scanResultSchema>;

/** `GET /door/events` */
export interface DoorEvent {
  readonly eventId: string;
  readonly name: string;
  readonly when: string;
  readonly startsAt: string;
  readonly timeZone: string;
  readonly isCancelled: boolean;
}

/** `GET /door/events/:id` */
export interface DoorCounts {
  readonly sold: number;
  readonly admitted: number;
}

/** `GET /door/events/:id/orders?search=` */
export interface DoorOrder {
  /** The number on the ticket: the first digits of the order id. */
  readonly number: string;
  readonly name: string | null;
  readonly tickets: readonly Ticket[];
  /** Paid at a simulated provider. */
  readonly simulated?: boolean;
}

export interface Found<T> {
  readonly orders: readonly T[];
  /** More orders match than are listed. */
  readonly hasMore: boolean;
}

/** `GET /api/orders?search=` */
export interface OperatorOrder {
  readonly orderId: string;
  readonly eventName: string;
  /** The name with the date and time, such as `Hamlet (Sat 19 May 2035, 14:30 CEST)`. */
  readonly performance: string;
  /** The venue's. */
  readonly timeZone: string;
  readonly userId: string;
  readonly name: string | null;
  readonly email: string | null;
  readonly status: 'PENDING' | 'CONFIRMED' | 'REJECTED' | 'CANCELLED';
  /** Null if a buyer has placed the order. */
  readonly issuedAs: IssueKind | null;
  /** When it was placed. */
  readonly createdAt: string;
  readonly currency: string;
  readonly tickets: readonly (Omit<Ticket, 'code'> & {
    readonly amount: number;
    readonly reason: string | null;
    readonly gate: string;
  })[];
}

export interface MailSummary {
  readonly mailId: number;
  readonly kind: NonNullable<TimelineStep['mail']>;
  /** `KEPT` is in the built-in mailbox. `SKIPPED` was outdated, or another mail has said the same. */
  readonly status: 'DUE' | 'SENT' | 'KEPT' | 'SKIPPED' | 'FAILED';
  readonly createdAt: string;
  /** Of the latest attempt. */
  readonly error: string | null;
}

export interface PaymentStep {
  /** Null for the authorization of a duplicate, whose time is not stored. */
  readonly at: string | null;
  readonly type:
    | 'authorized'
    | 'captured'
    | 'capture-failed'
    | 'released'
    | 'refund-due'
    | 'refund-pending'
    | 'refunded'
    | 'refund-failed'
    | 'repaid'
    | 'refund-covered'
    | 'refunded-elsewhere'
    | 'refund-elsewhere-failed'
    | 'inquiry'
    | 'disputed'
    | 'dispute-won'
    | 'dispute-lost';
  readonly amount: number;
  /** The provider's reason, or the operator's note. */
  readonly detail: string | null;
}

export interface OrderPayment {
  /** The provider's id of the payment. */
  readonly reference: string;
  /** The buyer has paid twice, and this payment is returned. */
  readonly isDuplicate: boolean;
  readonly hasFailedRefund: boolean;
  /** Oldest first. */
  readonly history: readonly PaymentStep[];
}

/** `GET /api/failed-mails`. `POST /api/failed-mails/retry` sends all of them again. */
export interface FailedMails {
  readonly count: number;
  readonly latest: readonly { readonly mailId: number; readonly orderId: string; readonly error: string }[];
}

/** `POST /api/orders/:id/undone-admissions` with `{ seatId, admittedAt }` adds one. */
export interface UndoneAdmission {
  readonly seatId: string;
  readonly admittedAt: string;
  readonly gate: string;
  readonly undoneAt: string;
  /** The name of the door that has undone it. Null for an operator. */
  readonly undoneAtGate: string | null;
}

/** `GET /api/orders/:id` */
export interface OperatorOrderDetails extends OperatorOrder, OrderTimeline {
  /** A line for each of the shop's own fields that the buyer has filled in. */
  readonly details?: readonly string[];
  readonly mails: readonly MailSummary[];
  /** Empty for an order that is free or issued. */
  readonly payments: readonly OrderPayment[];
  readonly undoneAdmissions: readonly UndoneAdmission[];
}

export interface MailMessage {
  readonly to: { readonly name: string; readonly address: string };
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  /** `content` is in base64. The HTML refers to images by their `cid`. */
  readonly attachments: readonly {
    readonly filename: string;
    readonly contentType: string;
    readonly content: string;
    readonly cid?: string;
  }[];
}

/** `GET /api/mailbox`, latest first. `GET /api/mailbox/:id` returns a `MailMessage`. */
export interface MailboxEntry extends Pick<MailMessage, 'to' | 'subject'> {
  readonly mailId: number;
  readonly createdAt: string;
  /** Of the venue. Null while the database does not have the order. */
  readonly timeZone: string | null;
}
