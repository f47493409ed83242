/**
 * Follows the visitor's place. It polls the status that all buyers share, and requests the place only if that has
 * changed, or to show that the visitor is still there.
 */
import { signal } from '@preact/signals';
import type { Place, QueueStatus } from '@seatlog/contracts';
import { type Failure, type Reply, sendRequest } from '../../page/http.ts';
import { ServerClock } from '../../stream/server-clock.ts';
import { hasChanged, needsCheckIn, pollDelayMs, withStatus } from './progress.ts';

/** Spreads the requests of buyers who arrived together. */
const JITTER = 0.2;

export class PlaceWatcher {
  readonly place = signal<Place | null>(null);
  /** Of the latest request. */
  readonly failure = signal<Failure | null>(null);
  readonly clock = new ServerClock();
  readonly #url: string;
  readonly #closed = new AbortController();
  #isRenewing = false;
  #checkedInAt = 0;
  #wake = () => {};

  constructor(eventId: string) {
    this.#url = `/waiting-room/${eventId}`;
  }

  async watch(): Promise<void> {
    const { signal: closed } = this.#closed;
    // Browsers delay the timers of hidden pages.
    for (const event of ['visibilitychange', 'online']) addEventListener(event, () => this.#wake(), { signal: closed });
    while (!closed.aborted) {
      const reply = await this.#request();
      this.failure.value = reply.ok ? null : reply;
      if (reply.ok) {
        this.clock.update(reply.value.queue.now);
        this.place.value = reply.value;
      }
      const place = this.place.peek();
      const delayMs = Math.max(reply.ok ? 0 : reply.retryAfterMs, place === null ? 0 : pollDelayMs(place));
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        setTimeout(resolve, delayMs * (1 - JITTER * Math.random()));
      });
    }
  }

  /** Takes a place at the end of the queue. */
  renew(): void {
    this.#isRenewing = true;
    this.#wake();
  }

  close(): void {
    this.#closed.abort();
  }

  async #request(): Promise<Reply<Place>> {
    if (this.#isRenewing) {
      const reply = await sendRequest<Place>(`${this.#url}/place/renewal`, { method: 'POST' });
      this.#isRenewing = !reply.ok;
      return reply;
    }
    const place = this.place.peek();
    if (place !== null && !needsCheckIn(place, Date.now() - this.#checkedInAt)) {
      const reply = await sendRequest<QueueStatus>(this.#url);
      if (!reply.ok) return reply;
      // A cache can return a status that is older than the place.
      const queue = reply.value.now > place.queue.now ? reply.value : place.queue;
      if (!hasChanged(place, queue)) return { ...reply, value: withStatus(place, queue) };
    }
    const reply = await sendRequest<Place>(`${this.#url}/place`, { method: 'PUT' });
    if (reply.ok) this.#checkedInAt = Date.now();
    return reply;
  }
}
