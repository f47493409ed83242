/** The state of the basket's payment. `payment-attempt.ts` sends it. */
import { signal, type Signal } from '@preact/signals';
import type { Problem } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import type { Basket } from './basket.ts';
import type { SeatHolds } from './holds.ts';
import { MAX_IDLE_MS, sendAttempt, suspend } from './payment-attempt.ts';
import type { FailureType } from './payment-outcome.ts';
import { readAttempt, saveAttempt } from './saved-attempt.ts';

export type PaymentState =
  /** The visitor can pay. `problem` ended the previous attempt. `wasStopped`: the visitor did, before anything was paid. */
  | { readonly type: 'ready'; readonly problem: Problem | null; readonly wasStopped?: boolean }
  | { readonly type: 'sending' }
  /** The same request is repeated after a delay. `code` is that of the last refusal. */
  | {
      readonly type: 'waiting';
      readonly failure: Exclude<FailureType, 'final'>;
      readonly retryAfterMs: number;
      readonly code?: string | undefined;
    }
  /** The visitor has left an attempt whose outcome is unknown. Only the visitor can continue it. */
  | { readonly type: 'unfinished' };

export interface PaymentOptions {
  readonly layout: HallLayout;
  readonly basket: Basket;
  readonly holds: SeatHolds;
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
  readonly eventId: string;
  isClosed = false;
  /** Aborted to stop the retries of the current attempt. A request that is in flight still gets its outcome. */
  retries = new AbortController();
  #isTakingOver = false;

  constructor(options: PaymentOptions) {
    this.options = options;
    this.eventId = options.layout.plan.eventId;
  }

  /** Takes over from the payment of the event's previous revision, which the buyer has not left. */
  continueFrom(previous: Payment): void {
    const { type } = previous.state.peek();
    this.#isTakingOver = (type === 'sending' || type === 'waiting') && !previous.retries.signal.aborted;
  }

  /** Continues a stored attempt if the buyer has only reloaded the page. Any other visit asks before it pays. */
  open(): void {
    addEventListener('pagehide', this.#onPageHide);
    const saved = readAttempt(this.eventId);
    if (saved === null) return;
    const isRecent = Math.abs(Date.now() - (saved.activeAt ?? 0)) < MAX_IDLE_MS;
    if (this.#isTakingOver || (isRecent && wasReloaded())) this.resume();
    else suspend(this, saved);
  }

  /** Sends the stored attempt again. It cannot get a new card token, because the card form may show another card. */
  resume(): void {
    const saved = readAttempt(this.eventId);
    if (saved === null) return;
    this.state.value = { type: 'waiting', failure: saved.waitsForBank === true ? 'bank' : 'unknown', retryAfterMs: 0 };
    void sendAttempt(this, saved, null);
  }

  /** The problem of an attempt says nothing about other seats. */
  forgetProblem(): void {
    const state = this.state.peek();
    if (state.type === 'ready' && state.problem !== null) this.state.value = { type: 'ready', problem: null };
  }

  /** Stops repeating requests. A reload does not continue the attempt either, even while its last request is in flight. */
  stop(): void {
    this.retries.abort();
    const saved = readAttempt(this.eventId);
    if (saved !== null) saveAttempt(this.eventId, saved);
  }

  /** The visitor has left the page. */
  close(): void {
    this.isClosed = true;
    this.stop();
    removeEventListener('pagehide', this.#onPageHide);
  }

  /** The browser keeps the page for *Back*, and would continue its timers then. */
  readonly #onPageHide = ({ persisted }: PageTransitionEvent): void => {
    if (persisted) this.stop();
  };
}

function wasReloaded(): boolean {
  const [entry] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return entry?.type === 'reload' && new URL(entry.name).pathname === location.pathname;
}
