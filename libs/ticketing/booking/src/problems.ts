/**
 * Problems of the HTTP API (RFC 9457). The responses and the OpenAPI documentation are generated from this table.
 * Codes are stable. Clients should check `code`, never `title` or `detail`.
 */
export interface ProblemDefinition {
  readonly status: number;
  readonly title: string;
  /** What the client can do next. */
  readonly hint: string;
  /** Value of the Retry-After header in seconds. */
  readonly retryAfterSeconds?: number;
}

export const problems = {
  VALIDATION: {
    status: 400,
    title: 'Invalid request',
    hint: 'Correct the request as `detail` says.',
  },
  SESSION_REQUIRED: {
    status: 401,
    title: 'Session missing or invalid',
    hint: 'Create a session with POST /session. Send it as the cookie of that response or as `Authorization: Bearer <session>`.',
  },
  SECRET_REQUIRED: {
    status: 401,
    title: 'Door secret missing or wrong',
    hint: 'Send the value of DOOR_SECRET as `Authorization: Bearer <secret>`.',
  },
  PAYMENT_DECLINED: {
    status: 402,
    title: 'Payment declined',
    hint: 'Retry with another card and a new idempotency key. Seats in a basket stay there until its hold ends; others are free again.',
  },
  PAYMENT_ACTION_REQUIRED: {
    status: 402,
    title: 'The buyer must authenticate the payment',
    hint: 'Send the buyer to `challengeUrl`. The seats stay locked until `expiresAt`. Then get the outcome with POST /events/{id}/challenges/{orderId}, or retry with the same idempotency key.',
  },
  OPERATOR_REQUIRED: {
    status: 403,
    title: 'The booking API does not accept this operator secret',
    hint: 'Give the booking API and the console the same OPERATOR_SECRET.',
  },
  PLACE_REQUIRED: {
    status: 403,
    title: 'Buyers are served in turn',
    hint: 'Take a place with PUT /waiting-room/{id}/place, and retry when it is admitted. A place is valid for one order.',
  },
  NOT_FOUND: {
    status: 404,
    title: 'Not found',
    hint: 'Check the id or token.',
  },
  METHOD_NOT_ALLOWED: {
    status: 405,
    title: 'Method not allowed',
    hint: 'Use one of the methods in the header Allow.',
  },
  REQUEST_TIMEOUT: {
    status: 408,
    title: 'Request incomplete',
    hint: 'Send the whole request within 10 seconds. It is safe to retry with the same idempotency key.',
  },
  SEAT_TAKEN: {
    status: 409,
    title: 'Seats already taken',
    hint: 'Choose other seats. `seats` lists those that are taken.',
  },
  TOTAL_CHANGED: {
    status: 409,
    title: 'Total differs from the expected one',
    hint: 'Nothing was charged. Show `total` to the buyer, and order again with it as `expectedTotal`.',
  },
  NO_SEATS_AVAILABLE: {
    status: 409,
    title: 'Not enough seats available',
    hint: 'The basket is unchanged. Ask for fewer seats or another price, or try again when holds have ended.',
  },
  SALE_NOT_STARTED: {
    status: 409,
    title: 'Sale has not started yet',
    hint: 'Nothing was reserved. Retry when the sale starts.',
  },
  SALE_ENDED: {
    status: 409,
    title: 'Sale has ended',
    hint: 'Nothing was reserved. Seats of this event can no longer be bought.',
  },
  NOT_CONFIRMED: {
    status: 409,
    title: 'Order is not confirmed yet',
    hint: 'Return single seats once the status is CONFIRMED, or cancel the whole order.',
    retryAfterSeconds: 1,
  },
  ALREADY_ADMITTED: {
    status: 409,
    title: 'Ticket has been used',
    hint: 'A ticket that was admitted at the door cannot be refunded. The other seats can be returned one by one.',
  },
  NOT_REFUNDABLE: {
    status: 409,
    title: 'Refund deadline has passed',
    hint: 'The tickets remain valid. After an earlier cancellation without a response, read the status of the reservation.',
  },
  BASKET_GONE: {
    status: 409,
    title: 'Basket no longer exists',
    hint: 'Its hold has ended, or its seats have been paid for. Choose seats again, without this token.',
  },
  PURCHASE_LIMIT_REACHED: {
    status: 409,
    title: 'Too many seats for one buyer',
    hint: 'Choose fewer seats, or cancel an earlier order. `maxSeats` is the limit for this event.',
  },
  IDEMPOTENCY_IN_FLIGHT: {
    status: 409,
    title: 'This order is already being processed',
    hint: 'Wait, then retry with the same idempotency key.',
    retryAfterSeconds: 1,
  },
  BODY_TOO_LARGE: {
    status: 413,
    title: 'Body too large',
    hint: 'Send only the documented fields. `detail` states the limit.',
  },
  REQUEST_TOO_LONG: {
    status: 414,
    title: 'URL or headers too long',
    hint: 'Use ids and tokens exactly as the API returned them.',
  },
  UNSUPPORTED_MEDIA_TYPE: {
    status: 415,
    title: 'Unsupported type of body',
    hint: 'Send JSON with the header `Content-Type: application/json`.',
  },
  IDEMPOTENCY_MISMATCH: {
    status: 422,
    title: 'Idempotency key already used for a different request',
    hint: 'Use a new idempotency key for each order.',
  },
  HOLD_LIMIT_REACHED: {
    status: 429,
    title: 'Too many unpaid seats',
    hint: 'Pay for the seats that you hold or release them, or wait until their holds end. If `holder` is `address`, you can still order without a basket.',
    retryAfterSeconds: 30,
  },
  NO_EXTENSION_LEFT: {
    status: 429,
    title: 'Hold cannot be extended again',
    hint: 'Pay before the hold ends.',
  },
  INTERNAL: {
    status: 500,
    title: 'Internal server error',
    hint: 'The error has been logged. It is safe to retry with the same idempotency key.',
  },
  OVERLOADED: {
    status: 503,
    title: 'Service overloaded',
    hint: 'Nothing was reserved. Wait, then retry with the same idempotency key.',
    retryAfterSeconds: 1,
  },
  SEAT_MAP_WARMING: {
    status: 503,
    title: 'Seat map not ready yet',
    hint: 'Nothing was reserved. Wait, then retry with the same idempotency key.',
    retryAfterSeconds: 1,
  },
  SEAT_LOCK_UNAVAILABLE: {
    status: 503,
    title: 'Seats cannot be locked at the moment',
    hint: 'Nothing was sold. Wait, then retry with the same idempotency key.',
    retryAfterSeconds: 2,
  },
  PAYMENT_UNAVAILABLE: {
    status: 503,
    title: 'Payment provider unavailable',
    hint: 'Nothing was sold or charged. Retry with the same idempotency key.',
    retryAfterSeconds: 2,
  },
  PAYMENT_RATE_LIMITED: {
    status: 503,
    title: 'Payment provider is busy',
    hint: 'Nothing was reserved or charged. Wait, then retry with the same idempotency key.',
    retryAfterSeconds: 1,
  },
  RESERVATION_NOT_WRITTEN: {
    status: 503,
    title: 'Reservation could not be recorded',
    hint: 'Nothing was sold, and the payment was voided. Retry with the same idempotency key.',
    retryAfterSeconds: 2,
  },
  RESERVATION_UNKNOWN: {
    status: 503,
    title: 'Reservation outcome unknown',
    hint: 'The seats stay locked for you. Retry with the same idempotency key to get the outcome of the same reservation. If `reason` is `payment_processing`, the bank is still working, and the order also completes without a retry.',
    retryAfterSeconds: 2,
  },
  CANCELLATION_UNKNOWN: {
    status: 503,
    title: 'Cancellation outcome unknown',
    hint: 'Send the cancellation again. Repeating it is safe.',
    retryAfterSeconds: 2,
  },
  STATUS_UNAVAILABLE: {
    status: 503,
    title: 'Status temporarily unavailable',
    hint: 'No reservation is lost. Wait, then retry.',
    retryAfterSeconds: 2,
  },
  WAITING_ROOM_UNAVAILABLE: {
    status: 503,
    title: 'Waiting room temporarily unavailable',
    hint: 'No place is lost, and nothing was reserved. Wait, then retry.',
    retryAfterSeconds: 2,
  },
  NEWER_VERSION: {
    status: 503,
    title: 'Data of a newer release',
    hint: 'Nothing was changed. Retry, because an upgrade may be in progress. Otherwise the operator must upgrade this server.',
    retryAfterSeconds: 2,
  },
  SHUTTING_DOWN: {
    status: 503,
    title: 'Server is shutting down',
    hint: 'Nothing was reserved. Retry with the same idempotency key; another instance will handle the request.',
    retryAfterSeconds: 1,
  },
} as const satisfies Readonly<Record<string, ProblemDefinition>>;

export type ProblemCode = keyof typeof problems;

/** An RFC 9457 problem document. Additional members depend on the code (`seats`, `issues`, ...). */
export interface ProblemDocument {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly code: ProblemCode;
  readonly detail: string;
  readonly hint: string;
  readonly [member: string]: unknown;
}

/** An error that is sent to the client as a problem document. */
export class BookingProblem extends Error {
  override readonly name = 'BookingProblem';
  readonly code: ProblemCode;
  readonly members: Readonly<Record<string, unknown>>;
  readonly retryAfterSeconds: number | undefined;
  /** Another instance can take the same request, even if that is not true of every problem with this code. */
  readonly isRepeatable: boolean;

  constructor(
    code: ProblemCode,
    detail?: string,
    options: {
      readonly members?: Readonly<Record<string, unknown>>;
      readonly retryAfterSeconds?: number;
      readonly isRepeatable?: boolean | undefined;
      readonly cause?: unknown;
    } = {},
  ) {
    const definition: ProblemDefinition = problems[code];
    super(detail ?? definition.title, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.isRepeatable = options.isRepeatable ?? false;
    this.members = options.members ?? {};
    this.retryAfterSeconds = options.retryAfterSeconds ?? definition.retryAfterSeconds;
  }

  get status(): number {
    return problems[this.code].status;
  }

  toDocument(): ProblemDocument {
    const { title, status, hint } = problems[this.code];
    const type = `urn:seatlog:problem:${this.code.toLowerCase().replaceAll('_', '-')}`;
    return { ...this.members, type, title, status, code: this.code, detail: this.message, hint };
  }
}
