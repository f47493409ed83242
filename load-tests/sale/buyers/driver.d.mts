/** Connects the buyers of `seatlog load` to a service of your own. It is the default export of a module. */
export interface Driver {
  /**
   * Sends one request. Returns the id of the order (at most 1,000 characters) if the service has accepted it, and null if
   * the seat is taken. Throws for any other response. The buyer then repeats the request with the same key.
   */
  order(request: OrderRequest): Promise<string | number | null>;
  /** Sends one request. An order that the service does not know yet is `PENDING`. Throws if the service cannot tell. */
  status(request: StatusRequest): Promise<OrderStatus>;
}

/** What `order` throws. Any other error will do too. */
export interface DriverError extends Error {
  /** The header `Retry-After` of the response. The buyer waits that long, and without it for at most a second. */
  readonly retryAfter?: string | number | null | undefined;
}

export type OrderStatus = 'PENDING' | 'CONFIRMED' | 'REJECTED';

export interface DriverRequest {
  /** The address of the service, without a slash at its end. */
  readonly url: string;
  /** Aborts when the test stops waiting. Pass it to `fetch`. */
  readonly signal: AbortSignal;
}

export interface OrderRequest extends DriverRequest {
  /** A whole number from 1 to below 1,000,000. */
  readonly seat: number;
  /** Letters, digits and dashes. */
  readonly buyer: string;
  /** The idempotency key, a UUID. */
  readonly key: string;
}

export interface StatusRequest extends DriverRequest {
  /** What `order` has returned, as a string. */
  readonly id: string;
}
