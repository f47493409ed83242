/** A session, a card or an address. Each can have only a limited number of seats of an event. */
export interface LimitedHolder {
  readonly type: 'session' | 'card' | 'address';
  readonly id: string;
  readonly maxSeats: number;
  /** Whether bought seats count too, until they are cancelled. Default: only seats that are not paid for. */
  readonly includesBought?: boolean;
}

/** Prices by seat id, in minor units. */
export type Prices = ReadonlyMap<string, number>;

export interface AcquireRequest {
  readonly eventId: string;
  readonly sessionId: string;
  readonly idempotencyKey: string;
  /** Distinguishes a retry from a different request with the same idempotency key. */
  readonly fingerprint: string;
  /** Used for a new attempt. A resumed attempt keeps its own order id. */
  readonly orderId: string;
  /** Sorted and unique seats of the event, at most `MAX_SEATS_PER_ORDER`. */
  readonly seatIds: readonly string[];
  /** Basket of this buyer that is being paid for. */
  readonly basketToken?: string | undefined;
  /** False if only a retry is allowed. Default true. */
  readonly mayStart?: boolean;
  readonly holders?: readonly LimitedHolder[];
  /** The current prices. Seats from the basket and resumed attempts keep theirs. */
  readonly prices?: Pick<Prices, 'get'>;
  /** Token for a new attempt. Default: a random one. */
  readonly token?: string;
}

/** An attempt to sell these seats to one buyer. Its owner may process it. */
export interface Attempt {
  readonly orderId: string;
  /** Identifies the payment, because it stays the same when another request resumes the attempt. */
  readonly token: string;
  /** Identifies the request that owns the attempt. Later calls fail if another request has resumed it. */
  readonly claim: string;
  /** In the order of the request. */
  readonly seats: readonly { readonly seatId: string; readonly epoch: number }[];
  /** They stay the same when another request resumes the attempt. Empty if the request had none. */
  readonly prices: Prices;
  /** Milliseconds since the epoch, by the Redis clock. */
  readonly lockedUntil: number;
  /** Hash tag of the keys. */
  readonly tag: string;
  readonly requestKey: string;
  readonly basketKey: string;
  /** On a cluster: the attempt of each section. `requestKey` is then the binding of the idempotency key. */
  readonly parts?: readonly Attempt[];
}

export interface TakenSeat {
  readonly seatId: string;
  readonly state: 'HELD' | 'SOLD';
}

/** The holder would have too many seats. Nothing was locked, but a basket may have lost the seats that were not requested. */
export interface OverLimit {
  readonly type: 'over-limit';
  readonly holder: LimitedHolder;
}

export type AcquireResult =
  | { readonly type: 'acquired'; readonly attempt: Attempt }
  /** An earlier attempt whose outcome is unknown or whose request crashed. Its events may have been written. */
  | { readonly type: 'resumed'; readonly attempt: Attempt }
  /**
   * Like `resumed`, but another request of this buyer started the attempt: the same seats, possibly with another
   * payment method.
   */
  | { readonly type: 'joined'; readonly attempt: Attempt }
  /** All seats are already sold to this order, but the response is lost. Only the response must be rebuilt. */
  | { readonly type: 'sold'; readonly attempt: Attempt }
  /** The request was completed earlier. `response` is the stored response. */
  | { readonly type: 'completed'; readonly response: string }
  /** The payment of the same request was declined earlier. Its card token must not be sent again. */
  | { readonly type: 'declined'; readonly reason: string }
  | { readonly type: 'in-flight'; readonly retryAfterMs: number }
  | { readonly type: 'mismatch' }
  | { readonly type: 'taken'; readonly seats: readonly TakenSeat[] }
  /** The request is no retry, and may not start an attempt. */
  | { readonly type: 'not-started' }
  /** None of the seats is in the basket: it has expired, or has been paid for. */
  | { readonly type: 'basket-gone' }
  | OverLimit
  /** The seats of this event are not loaded. Call `reconcile` first. */
  | { readonly type: 'not-loaded' };

export interface BasketRequest {
  readonly eventId: string;
  readonly sessionId: string;
  /** Unique seats of the event, at most `MAX_SEATS_PER_ORDER`. None releases the basket. */
  readonly seatIds: readonly string[];
  /** Without a token, the buyer's current basket is changed, or a new one is created. */
  readonly token?: string | undefined;
  readonly holders?: readonly LimitedHolder[];
  /** If a seat is refused, the basket stays as it is. */
  readonly isAllOrNone?: boolean | undefined;
  /** Shortens the hold of a new basket. */
  readonly maxHoldMs?: number;
  /** The current prices, which the added seats keep as long as they are in the basket. */
  readonly prices?: Pick<Prices, 'get'>;
}

/** Times are in milliseconds since the epoch, by the Redis clock. */
export interface Hold {
  readonly heldUntil: number;
  readonly now: number;
  readonly extensionsLeft: number;
}

export interface BasketContents {
  /** Undefined if the buyer has no basket. */
  readonly token: string | undefined;
  readonly hold: Hold;
  readonly seatIds: readonly string[];
  /** Omits seats that were added without a price. */
  readonly prices: Prices;
}

/** What a basket holds under one hash tag, which is a section on a cluster. */
export interface BasketPart extends BasketContents {
  readonly tag: string;
}

export type BasketResult =
  | {
      readonly type: 'held';
      readonly token: string;
      readonly hold: Hold;
      readonly refused: readonly TakenSeat[];
      /** Of the seats that were in the basket before. */
      readonly keptPrices: Prices;
    }
  /** The basket has expired, or its seats have been paid for. */
  | { readonly type: 'gone' }
  | OverLimit
  /** The seats of this event are not loaded. Call `reconcile` first. */
  | { readonly type: 'not-loaded' };

export type ExtensionResult =
  { readonly type: 'extended'; readonly hold: Hold } | { readonly type: 'none-left' } | { readonly type: 'gone' };

export interface ReconcileReport {
  /** Number of seats that were marked as sold. */
  readonly restored: number;
  /** Number of seats that were sold in Redis to a reservation that has ended, and are now free. */
  readonly cleared: number;
  /** Number of seats that stay sold in Redis, although the database does not have their reservation. */
  readonly unknown: number;
  readonly sold: number;
}

/** `superseded`: another buyer has locked the seat since, and the database will reject one of the two reservations. */
export type SeatUpdateResult = 'done' | 'already' | 'superseded';
