/** The seam between the generator and a kind of buyers, of the shop or of a driver. The generator knows only when they arrive. */
import type { JournalEntry } from '@seatlog/audit';
import {
  type ApiRequest,
  type ApiResponse,
  type BookingApi,
  type Card,
  type NoResponse,
  type Order,
  outcomeOf,
  type PurchaseResult,
} from '@seatlog/shop-client';
import type { Arrival } from '../../../engine/generator/open-arrivals.ts';
import type { SeriesPoint } from '../../../engine/run-folder/attempt.ts';
import type { FanActivity } from '../../../engine/run-folder/rehearsal.ts';
import { parseApiName, parseSteps } from '../measures/order-stages.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { reasonOf } from '../outcomes/failures.ts';
import type { SeatsOnSale } from '../venue.ts';
import type { FansResult } from './fans.ts';
import type { GeneratorJob, GeneratorPorts } from './generator.ts';
import { profiles } from './profiles.ts';
import type { SeatRequest } from './seat-requests.ts';
import type { GaveUp, Tally } from './tally.ts';

export interface Visitor extends Arrival {
  readonly userId: string;
  /** Unlike `index`, it continues through all periods of load. */
  readonly number: number;
}

export interface Buyers {
  visit(visitor: Visitor): Promise<GaveUp | null>;
  /** Only fans have the others. This returns what has happened since its previous call. */
  endSecond?(): { readonly fans: SeriesPoint['fans']; readonly activity: FanActivity };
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
  readonly venue: SeatsOnSale;
  readonly eventId: string;
  readonly card: Card;
  readonly seed: number;
  /** By the index of the arrival. Empty for buyers who choose their seats in the shop. */
  readonly requests: readonly SeatRequest[];
  /** Created in advance. Later buyers reuse them in the same order. */
  readonly sessions: readonly string[];
  /** Has the connections that all buyers share. */
  readonly api: BookingApi;
  readonly journal: JournalEntry[];
  readonly tally: Tally;
  /** Once it returns true, buyers who wait give up, and those who think leave. */
  readonly isCalledOff: () => boolean;
  readonly onAccepted: (order: AcceptedOrder) => void;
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

/** Gives one buyer a client whose responses are counted. `visit` returns why the buyer has failed, or null. */
export async function withClient(
  options: BuyersOptions,
  visit: (api: BookingApi) => Promise<string | null>,
): Promise<GaveUp | null> {
  const { crowd, patience, profile } = options.job.settings;
  const mayLackSession = !profiles[profile].queues && options.sessions.length === 0;
  let lastFailure: ApiResponse | NoResponse | undefined;
  const api = options.api.forBuyer(crowd === 'on' ? 1000 * patience : undefined, (response, request) => {
    // That is how a buyer without a session learns that this shop needs one.
    if (mayLackSession && response.body['code'] === 'SESSION_REQUIRED') return;
    if (countResponse(options, response, request)) lastFailure = response;
  });
  const why = await visit(api);
  if (crowd === 'on') void api.destroy();
  return why === null ? null : { why, lastFailure };
}

/**
 * Counts the end of an order in the shop. `waitedMs` is the part of `tookMs` before the request was sent. `cancel` gives
 * an accepted order back, and returns whether the shop has accepted that.
 */
export async function countOrder(
  { tally, now, onAccepted }: BuyersOptions,
  result: PurchaseResult,
  tookMs: number,
  waitedMs?: number,
  cancel?: (order: Order) => Promise<boolean>,
): Promise<void> {
  tally.responded(outcomeOf(result), tookMs);
  if (result.type !== 'accepted') return;
  const { orderId, statusUrl, partitions, request, timing, requestMs, bankMs } = result.order;
  const { userId, idempotencyKey, seatIds } = request;
  const stepsMs = parseSteps(timing, requestMs, bankMs, waitedMs);
  const acceptedAt = now();
  const times = { orderedAt: acceptedAt - Math.round(tookMs * 100) / 100, acceptedAt, stepsMs };
  const api = parseApiName(timing);
  const isCancelled = cancel && (await cancel(result.order));
  onAccepted({ orderId, userId, ...times, seatIds, partitions, api, statusUrl, idempotencyKey, isCancelled });
}
