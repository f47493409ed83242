/**
 * Polls the status of a few accepted orders to measure the time from the 202 response until a buyer sees CONFIRMED.
 * The number of orders is limited, and the interval grows with the age of an order, so that polling does not overload
 * a slow system. `entries` contains the last status of each order for the audit.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusEntry } from '@seatlog/audit';
import { BookingApi, isTerminal } from '@seatlog/shop-client';
import { LatencyHistogram } from '../../engine/generator/latency-histogram.ts';

export const MAX_SAMPLED_ORDERS = 32;
const CONNECTIONS = 4;
const MIN_POLL_INTERVAL_MS = 20;
/** Polling interval as a share of the time since the 202 response. Determines the precision of the result. */
const POLL_INTERVAL_SHARE = 0.15;
const TIMEOUT_MS = 120_000;

export interface SampledOrder {
  readonly orderId: string;
  readonly statusUrl: string;
  readonly userId: string;
  readonly idempotencyKey: string;
  /** Milliseconds since the epoch. */
  readonly acceptedAt: number;
}

export class OrderSampler implements AsyncDisposable {
  readonly confirmMs = LatencyHistogram.empty();
  readonly entries: StatusEntry[] = [];
  readonly #api: BookingApi;
  readonly #eventId: string;
  readonly #following = new Set<Promise<void>>();
  #isWaiting = true;
  skipped = 0;

  constructor(bookingApiUrl: string, eventId: string) {
    this.#api = new BookingApi(bookingApiUrl, CONNECTIONS);
    this.#eventId = eventId;
  }

  follow(order: SampledOrder): void {
    if (this.#following.size >= MAX_SAMPLED_ORDERS) {
      this.skipped += 1;
      return;
    }
    const following = this.#pollUntilEnded(order).finally(() => this.#following.delete(following));
    this.#following.add(following);
  }

  /** Makes the next poll of each order its last one. A lost order would otherwise be polled until the timeout. */
  stopWaiting(): void {
    this.#isWaiting = false;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.stopWaiting();
    return this.#api.destroy();
  }

  async close(): Promise<void> {
    await Promise.all(this.#following);
    await this.#api.close();
  }

  async #pollUntilEnded({ orderId, statusUrl, acceptedAt, userId, idempotencyKey }: SampledOrder): Promise<void> {
    let status = 'PENDING';
    for (let waited = Date.now() - acceptedAt; waited < TIMEOUT_MS; waited = Date.now() - acceptedAt) {
      const response = await this.#api.status(statusUrl);
      const currentStatus = response.status === 200 ? response.body['status'] : undefined;
      if (typeof currentStatus === 'string') status = currentStatus;
      if (isTerminal(status) || !this.#isWaiting) break;
      await sleep(Math.max(MIN_POLL_INTERVAL_MS, waited * POLL_INTERVAL_SHARE));
    }
    const at = Date.now();
    if (status === 'CONFIRMED') this.confirmMs.record(at - acceptedAt);
    const buyer = { at, userId, eventId: this.#eventId, idempotencyKey };
    this.entries.push({ ...buyer, request: 'status', orderId, status });
  }
}
