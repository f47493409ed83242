/** The state of the basket's payment. `payment-attempt.ts` sends it. */
import { signal, type Signal } from '@preact/signals';
import type { Problem, ReservationRequest } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import type { Basket } from './basket.ts';
import { sendAttempt } from './payment-attempt.ts';
import type { FailureType } from './payment-outcome.ts';
import { tabStorage } from '../../page/storage.ts';

export type PaymentState =
  /** The visitor can pay. `problem` ended the previous attempt. */
  | { readonly type: 'ready'; readonly problem: Problem | null }
  | { readonly type: 'sending' }
  /** The same request is repeated after a delay. */
  | { readonly type: 'waiting'; readonly failure: Exclude<FailureType, 'final'>; readonly retryAfterMs: number };

export interface Attempt {
  readonly key: string;
  readonly request: ReservationRequest;
  /** True if the order may exist. */
  readonly isUnknown: boolean;
  readonly waitsForBank?: boolean;
  /** The number of requests with this key that all tabs had sent when this one got its last response. */
  readonly requestCount: number;
}

export interface PaymentOptions {
  readonly layout: HallLayout;
  readonly basket: Basket;
  readonly userId: () => string;
  /** Marks the request for tracing, so that its journey can be shown. */
  readonly isTraced: boolean;
  readonly onAccepted: (token: string) => void;
  /** The buyer must authenticate at the bank. The server completes the order from then on. */
  readonly onChallenge: (orderId: string, challengeUrl: string) => void;
}

export class Payment {
  readonly state: Signal<PaymentState> = signal({ type: 'ready', problem: null });
  readonly options: PaymentOptions;
  readonly storageKey: string;
  isClosed = false;

  constructor(options: PaymentOptions) {
    this.options = options;
    this.storageKey = `seatlog.payment.${options.layout.plan.eventId}`;
  }

  /** Continues an attempt from before a reload. */
  resume(): void {
    const saved = JSON.parse(tabStorage.getItem(this.storageKey) ?? 'null') as Attempt | null;
    if (saved === null) return;
    this.state.value = { type: 'waiting', failure: saved.waitsForBank === true ? 'bank' : 'unknown', retryAfterMs: 0 };
    this.options.basket.lock();
    void sendAttempt(this, saved, async () => null);
  }

  /** The problem of an attempt says nothing about other seats. */
  forgetProblem(): void {
    const state = this.state.peek();
    if (state.type === 'ready' && state.problem !== null) this.state.value = { type: 'ready', problem: null };
  }

  /** Stops repeating requests because the visitor has left the page. Another instance can resume the attempt. */
  close(): void {
    this.isClosed = true;
  }
}
