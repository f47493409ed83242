/** Follows an order until its status is final, and cancels it. */
import { signal, type Signal } from '@preact/signals';
import type { Problem, ReservationStatus } from '@seatlog/view-contracts';
import { isRefusal, pause, sendRequest, type Reply } from '../page/http.ts';

export class Order {
  readonly status: Signal<ReservationStatus | null> = signal(null);
  readonly isMissing = signal(false);
  /** True while the status cannot be loaded. */
  readonly hasFailed = signal(false);
  /** True while the order is pending for unusually long. */
  readonly isDelayed = signal(false);
  readonly isCancelling = signal(false);
  /** Why the order was not cancelled. */
  readonly refusal: Signal<Problem | null> = signal(null);
  readonly #url: string;
  readonly #openedAt = performance.now();
  #isOpen = true;

  constructor(token: string) {
    this.#url = `/reservations/${token}`;
  }

  /** Resolves when the status is final. */
  async follow(): Promise<void> {
    while (this.#isOpen) {
      const reply = await sendRequest<ReservationStatus>(this.#url);
      if (!reply.ok && reply.problem?.code === 'NOT_FOUND') {
        this.isMissing.value = true;
        return;
      }
      this.hasFailed.value = !reply.ok;
      if (reply.ok) this.status.value = reply.value;
      const isFinal = reply.ok && reply.value.status !== 'PENDING';
      this.isDelayed.value =
        this.status.peek()?.status === 'PENDING' && performance.now() - this.#openedAt > DELAYED_MS;
      if (isFinal && !(this.isCancelling.peek() && reply.value.status === 'CONFIRMED')) return;
      await pause(reply.ok ? (reply.value.nextPollMs ?? CANCELLATION_POLL_MS) : reply.retryAfterMs);
    }
  }

  /** `onAccepted` gets the header `Server-Timing` of the response. */
  async cancel(onAccepted: (timing: string) => void): Promise<void> {
    this.isCancelling.value = true;
    this.refusal.value = null;
    const reply = await this.#requestCancellation();
    if (reply.ok) {
      onAccepted(reply.timing);
      await this.follow();
    } else this.refusal.value = reply.problem;
    this.isCancelling.value = false;
  }

  /** Repeats the request until it is accepted or rejected. Cancelling twice has the same effect as cancelling once. */
  async #requestCancellation(): Promise<Reply<unknown>> {
    for (;;) {
      const reply = await sendRequest(this.#url, { method: 'DELETE' });
      if (!this.#isOpen || reply.ok || isRefusal(reply)) return reply;
      await pause(reply.retryAfterMs);
    }
  }

  close(): void {
    this.#isOpen = false;
  }
}

const CANCELLATION_POLL_MS = 100;
const DELAYED_MS = 10_000;
