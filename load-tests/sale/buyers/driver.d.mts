/** Connects the buyers of `seatlog load` to a service of your own. It is the default export of a module. */
export interface Driver {
  /**
   * Sends one request. Returns the id of the order (at most 1,000 characters) if the service has accepted it, null if a
   * seat is taken, and `{ declined: true }` if the card was declined. Throws for any other response. The buyer then
   * repeats the request with the same key.
   */
  order(request: OrderRequest): Promise<string | number | null | { readonly declined: true }>;
  /** Sends one request. An order that the service does not know yet is `PENDING`. Throws if the service cannot tell. */
  status(request: StatusRequest): Promise<OrderStatus>;
  /** Returns what these seats cost together, in cents or other minor units. The audit compares it with the capture. */
  price?(seats: readonly number[]): number;
}

/** What `order` and `status` throw. Any other error will do too. */
export interface DriverError extends Error {
  /** The header `Retry-After` of the response. The test waits that long, and without it for at most a second. */
  readonly retryAfter?: string | number | null | undefined;
}

/**
 * `REJECTED`: a seat was taken. `DECLINED`: the card was declined after the order had been accepted. `CANCELLED`: the
 * capture failed, and the seats are free again. Only `CANCELLED` may follow `CONFIRMED`.
 */
export type OrderStatus = 'PENDING' | 'CONFIRMED' | 'REJECTED' | 'DECLINED' | 'CANCELLED';

export interface DriverRequest {
  /** The address of the service, without a slash at its end. */
  readonly url: string;
  /** Aborts when the test stops waiting. Pass it to `fetch`. */
  readonly signal: AbortSignal;
}

export interface OrderRequest extends DriverRequest {
  /** One to four whole numbers from 1 to below 1,000,000, in any order. The study's `mix` says how many. */
  readonly seats: readonly number[];
  /** The first of `seats`, for a service that sells single seats. */
  readonly seat: number;
  /** Letters, digits and dashes. */
  readonly buyer: string;
  /** The id of the buyer's own PaymentMethod at the simulated provider, such as `pm_ok_3fa9c1d2e4b5a697`. */
  readonly card: string;
  /** The idempotency key, a UUID. */
  readonly key: string;
}

export interface StatusRequest extends DriverRequest {
  /** What `order` has returned, as a string. */
  readonly id: string;
}
