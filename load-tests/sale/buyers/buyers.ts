/** The seam between the generator and a kind of buyers, of the shop or of a driver. The generator knows only when they arrive. */
import type { Journal } from '@seatlog/audit';
import type {
  ApiRequest,
  ApiResponse,
  BookingApi,
  Card,
  NoResponse,
  Order,
  PurchaseResult,
} from '@seatlog/shop-client';
import type { Arrival } from '../../run/generator/open-arrivals.ts';
import type { SeriesPoint } from '../../run/run-folder/attempt.ts';
import type { FanActivity } from '../../run/run-folder/rehearsal.ts';
import { parseApiName, parseSteps } from '../measures/order-stages.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { reasonOf } from '../outcomes/failures.ts';
import type { SeatsOnSale } from '../venue.ts';
import type { FansResult } from './fans.ts';
import type { GeneratorJob, GeneratorPorts } from './generator.ts';
import { profiles } from './profiles.ts';
import type { RefusalWatch } from './refusal-watch.ts';
import type { SeatOrders } from './seat-orders.ts';
import type { SeatRequest } from './seat-requests.ts';
import type { GaveUp, Tally } from './tally.ts';

/** A request of a spike waits for its response until the patience of its buyer ends, and at least this long. */
const MIN_RESPONSE_MS = 1000;

export interface Visitor extends Arrival {
  readonly userId: string;
  /** Unlike `index`, it continues through all periods of load. */
  readonly number: number;
}

export interface Buyers {
  visit(visitor: Visitor): Promise<GaveUp | null>;
  /** Whether the shop's seat list has a free seat at the end. Only buyers who read that list have it. */
  hasFreeSeat?(): Promise<boolean>;
  /** Only fans have the others. This returns what has happened since its previous call. */
  endSecond?(): Pick<SeriesPoint, 'fans' | 'firstScreens'> & { readonly activity: FanActivity };
  dismiss?(): void;
  result?(isStopped: boolean): Promise<FansResult>;
}

export interface AcceptedOrder extends OrderTimes {
  /** A path, which allows anyone to cancel the order. Empty with a driver. */
  readonly statusUrl: string;
  readonly idempotencyKey: string;
  readonly seatIds: readonly string[];
  /** Whether the shop has accepted its cancellation. */
  readonly isCancelled?: boolean | undefined;
  /** A repeated request got this id, which is not that of its first response. */
  readonly isOfRepeat?: true;
}

/** One period of load, as its buyers see it. */
export interface BuyersOptions extends GeneratorPorts {
  readonly job: GeneratorJob;
  readonly isWarmUp: boolean;
  /** Whether the buyers who skip the page retry. */
  readonly isSpike: boolean;
  readonly venue: SeatsOnSale;
  readonly eventId: string;
  readonly card: Card;
  readonly seed: number;
  /** By the index of the arrival. Empty for buyers who choose their seats in the shop. */
  readonly requests: readonly SeatRequest[];
  readonly seatOrders: SeatOrders;
  /** Created in advance. Later buyers reuse them in the same order. */
  readonly sessions: readonly string[];
  /** Has the connections that all buyers share. */
  readonly api: BookingApi;
  readonly journal: Pick<Journal, 'write'>;
  readonly tally: Tally;
  /** Gets each response of the shop to a buyer. */
  readonly refusals: RefusalWatch;
  /** Once it returns true, buyers who wait give up, and those who think leave. */
  readonly isCalledOff: () => boolean;
  readonly onAccepted: (order: AcceptedOrder) => void;
  /** Counts the end of an order in the shop. `waitedMs` is the part of `tookMs` before the request was sent. */
  readonly onOrder: (result: PurchaseResult, tookMs: number, waitedMs?: number, isCancelled?: boolean) => void;
  /** Gets the time for which the queue may have to wait for the seats of an abandoned basket. */
  readonly onSeatsBlocked: (ms: number) => void;
  /** Ends the test, unless the target has accepted an order. */
  readonly onNoShop: (error: Error) => void;
}

/** Counts a response of the shop, and returns whether its request has failed. */
export function countResponse(
  options: BuyersOptions,
  response: ApiResponse | NoResponse,
  request?: ApiRequest,
): boolean {
  // The shop names the problem of each refusal.
  if (request !== undefined && /^HTTP_40[45]$/.test(reasonOf(response) ?? '')) {
    const problem = `${request.method} ${request.path} returned status ${response.status}`;
    options.onNoShop(new Error(`There is no shop at this URL: ${problem}. Use a --driver for another service.`));
  }
  return options.tally.request(response, profiles[options.job.settings.profile].queues);
}

export interface Client {
  readonly api: BookingApi;
  lastFailure?: ApiResponse | NoResponse;
}

/** Gives each buyer a client whose responses are counted. `shop` returns why the buyer has failed, or null. */
export function withClients(
  options: BuyersOptions,
  shop: (client: Client, visitor: Visitor) => Promise<string | null>,
): Buyers {
  const { crowd, patience, profile } = options.job.settings;
  const mayLackSession = !profiles[profile].queues && options.sessions.length === 0;
  async function visit(visitor: Visitor): Promise<GaveUp | null> {
    // Whole seconds, because Node.js keeps a list of timers for each duration.
    const responseMs = (): number => {
      const usedSeconds = options.isSpike ? Math.floor((options.clock.monotonic() - visitor.scheduledAt) / 1000) : 0;
      return Math.max(MIN_RESPONSE_MS, 1000 * (patience - usedSeconds));
    };
    const api = options.api.forBuyer(crowd === 'on' ? responseMs : undefined, (response, request) => {
      options.refusals.observe(visitor.userId, request, response);
      // That is how a buyer without a session learns that this shop needs one.
      if (mayLackSession && response.body['code'] === 'SESSION_REQUIRED') return;
      if (countResponse(options, response, request)) client.lastFailure = response;
    });
    const client: Client = { api };
    const why = await shop(client, visitor);
    if (crowd === 'on') void api.destroy();
    return why === null ? null : { why, lastFailure: client.lastFailure };
  }
  return { visit };
}

/** `tookMs` counts from the decision to order. */
export function acceptedOrderOf(order: Order, acceptedAt: number, tookMs: number, waitedMs?: number): AcceptedOrder {
  const { orderId, statusUrl, partitions, request, timing, requestMs, bankMs } = order;
  const { userId, idempotencyKey, seatIds } = request;
  const stepsMs = parseSteps(timing, requestMs, bankMs, waitedMs);
  const times = { orderedAt: acceptedAt - Math.round(tookMs * 100) / 100, acceptedAt, stepsMs };
  return { orderId, userId, ...times, seatIds, partitions, api: parseApiName(timing), statusUrl, idempotencyKey };
}
