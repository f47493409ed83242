/**
 * Follows the visitor's place. It polls the status that all buyers share, and requests the place only if that has
 * changed, to show that the visitor is still there, or to wait for a turn that is near. It goes on in a hidden tab, whose
 * visitor is still waiting.
 */
import type { Place, QueueStatus } from '@seatlog/contracts';
import {
  hasChanged,
  isWaitDeclined,
  needsCheckIn,
  pollDelayMs,
  turnWaitSeconds,
  waitHeaders,
  withStatus,
} from '@seatlog/contracts/queue-progress';
import { type Failure, isUnknownId, pauseAfter, type Reply, sendRequest } from '../../page/http.ts';
import { onWake } from '../../page/wake.ts';
import { ServerClock } from '../../stream/server-clock.ts';
import { type Prospect, prospectOf } from './prospect.ts';

/** Spreads the requests of buyers who arrived together. */
const JITTER = 0.2;
/** After a failure, a second long pause would make the visitor count as gone. */
const MAX_RETRY_MS = 10_000;

export class PlaceWatcher {
  place: Place | null = null;
  prospect: Prospect = { type: 'unknown' };
  /** Of the latest request. */
  failure: Failure | null = null;
  /** False before `join`, and after a failure that no retry can mend. */
  isWatching = false;
  /** Whether the start of the sale has changed while this page was open. */
  hasStartMoved = false;
  readonly clock = new ServerClock();
  readonly #url: string;
  readonly #closed: AbortSignal;
  readonly #onResponse: () => Promise<void>;
  #isRenewing = false;
  #checkedInAt = 0;
  #wake = () => {};

  /** The next request waits for `onResponse`. */
  constructor(eventId: string, closed: AbortSignal, onResponse: () => Promise<void>) {
    this.#url = `/waiting-room/${eventId}`;
    this.#closed = closed;
    this.#onResponse = onResponse;
    const stopWaking = onWake(() => this.#wake());
    closed.addEventListener('abort', stopWaking);
  }

  /** Takes a place and follows it. A further call replaces a place that has ended by one at the end of the queue. */
  join(): void {
    this.#isRenewing = this.isWatching;
    this.place = null;
    this.failure = null;
    if (this.isWatching) this.#wake();
    else void this.#watch();
  }

  async #watch(): Promise<void> {
    this.isWatching = true;
    let waitSeconds = 0;
    while (!this.#closed.aborted) {
      const sentAt = performance.now();
      const reply = await this.#request(waitSeconds);
      const mustPause = !reply.ok || isWaitDeclined(waitSeconds, performance.now() - sentAt);
      waitSeconds = 0;
      if (this.#closed.aborted) return;
      // The visitor has asked for a new place while this request was in flight.
      if (reply.ok && this.#isRenewing) continue;
      this.#accept(reply);
      await this.#onResponse();
      if (!this.isWatching) return;
      if (!mustPause && this.place !== null) waitSeconds = turnWaitSeconds(this.place);
      if (waitSeconds === 0)
        await Promise.all([this.#untilNextPoll(), reply.ok ? Promise.resolve() : pauseAfter(reply)]);
    }
  }

  #accept(reply: Reply<Place>): void {
    this.failure = reply.ok ? null : reply;
    if (reply.ok) {
      if (reply.value.queue !== this.place?.queue) this.clock.update(reply.value.queue.now);
      this.hasStartMoved ||= this.place !== null && this.place.queue.saleStartsAt !== reply.value.queue.saleStartsAt;
      this.place = reply.value;
      this.prospect = prospectOf(reply.value, this.prospect);
    } else if (reply.status === 401 || isUnknownId(reply)) this.isWatching = false;
  }

  #untilNextPoll(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      const delayMs = this.place === null ? 0 : pollDelayMs(this.place);
      setTimeout(
        resolve,
        Math.min(delayMs, this.failure === null ? Infinity : MAX_RETRY_MS) * (1 - JITTER * Math.random()),
      );
    });
  }

  async #request(waitSeconds: number): Promise<Reply<Place>> {
    const { place } = this;
    // The device's clock may have been set back.
    if (place !== null && waitSeconds === 0 && !needsCheckIn(place, Math.abs(Date.now() - this.#checkedInAt))) {
      const reply = await sendRequest<QueueStatus>(this.#url);
      if (!reply.ok) return reply;
      // A cache can return a status that is older than the place.
      const queue = reply.value.now > place.queue.now ? reply.value : place.queue;
      if (!hasChanged(place, queue)) return { ...reply, value: withStatus(place, queue) };
    }
    const reply = await this.#requestPlace(waitHeaders(waitSeconds));
    if (reply.ok || reply.status !== 401) return reply;
    // The cookie may only have been deleted. If a new one does not arrive either, the browser blocks cookies.
    const session = await sendRequest('/session', { method: 'POST' });
    return session.ok ? this.#requestPlace() : session;
  }

  async #requestPlace(headers = {}): Promise<Reply<Place>> {
    const isRenewal = this.#isRenewing;
    const reply = await (isRenewal
      ? sendRequest<Place>(`${this.#url}/place/renewal`, { method: 'POST' })
      : sendRequest<Place>(`${this.#url}/place`, { method: 'PUT', headers }));
    if (reply.ok) this.#checkedInAt = Date.now();
    if (reply.ok && isRenewal) this.#isRenewing = false;
    return reply;
  }
}
