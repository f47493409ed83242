/** Follows an order until it has ended and its refunds are final, and gives back its seats. */
import { signal, type Signal } from '@preact/signals';
import type { OrderTickets, Problem, ReservationStatus } from '@seatlog/contracts';
import { isRefusal, pause, pauseAfter, sendRequest, type Reply } from '../../page/http.ts';
import { pauseUntilWake } from '../../page/wake.ts';
import { ServerClock } from '../../stream/server-clock.ts';

export class Order {
  readonly status: Signal<ReservationStatus | null> = signal(null);
  /** Null unless the order is confirmed. The codes stay on the page if a later request fails to read them. */
  readonly tickets: Signal<OrderTickets | null> = signal(null);
  readonly isMissing = signal(false);
  /** True while the status cannot be loaded. */
  readonly hasFailed = signal(false);
  /** True while the order is pending for unusually long. */
  readonly isDelayed = signal(false);
  /** An `accepted` cancellation is in the log, and no longer needs this page. Null once the database has decided. */
  readonly cancellation: Signal<'sending' | 'accepted' | null> = signal(null);
  /** Why the order was not cancelled. */
  readonly refusal: Signal<Problem | null> = signal(null);
  /** Increases when the event has been renamed, moved or cancelled. */
  readonly eventChanges = signal(0);
  readonly clock = new ServerClock();
  readonly #url: string;
  readonly #openedAt = performance.now();
  #isOpen = true;
  /** Only the latest call of `follow` polls. */
  #follower = 0;
  /** Seats whose return has been accepted. */
  #givenBack: readonly string[] = [];
  /** The event as the last two responses have described it. The seat map can learn of a change later than the first. */
  #events: readonly string[] = [];

  constructor(token: string) {
    this.#url = `/reservations/${token}`;
  }

  async follow(): Promise<void> {
    const follower = ++this.#follower;
    const startedAt = performance.now();
    const isFollowing = (): boolean => this.#isOpen && follower === this.#follower;
    let refundPollMs = MIN_REFUND_POLL_MS;
    let isSettled = false;
    while (isFollowing()) {
      const reply = await sendRequest<ReservationStatus>(`${this.#url}?with=tickets`);
      if (!isFollowing()) return;
      if (!reply.ok && reply.problem?.code === 'NOT_FOUND') {
        this.isMissing.value = true;
        return;
      }
      // A message about a routine poll would move the codes while they are scanned.
      this.hasFailed.value = !reply.ok && !isSettled;
      if (reply.ok) this.clock.update(reply.serverTime ?? Number.NaN);
      if (reply.ok) this.#show(reply.value);
      if (!reply.ok) await (isSettled ? pauseUntilWake(RARE_POLL_MS) : pauseAfter(reply));
      else if (reply.value.status === 'PENDING' || this.#givenBack.length > 0) {
        await pause(reply.value.nextPollMs ?? cancellationPollMs(performance.now() - startedAt));
      } else if (lacksTickets(reply.value) && !isSettled) await pause(TICKETS_POLL_MS);
      else if (reply.value.seats.some(({ refund }) => refund === 'on-its-way' || refund === 'failed')) {
        await pause(refundPollMs);
        refundPollMs = Math.min(refundPollMs * 1.5, MAX_REFUND_POLL_MS);
      } else if (hasEnded(reply.value)) return;
      else {
        // The organiser can cancel the order, and the door can admit its tickets.
        isSettled = true;
        const hasCrowd = reply.value.maxSettlementDelayMs !== undefined;
        const isIdle = performance.now() - startedAt > IDLE_MS;
        await pauseUntilWake(hasCrowd || isIdle ? RARE_POLL_MS : SETTLED_POLL_MS);
      }
    }
  }

  #show(current: ReservationStatus): void {
    if (current.tickets) {
      const { eventName, when, where } = current.tickets;
      const event = JSON.stringify([eventName, when, where, areVoid(current.tickets)]);
      if (this.#events.some((earlier) => earlier !== event)) this.eventChanges.value += 1;
      this.#events = [...this.#events.slice(-1), event];
    }
    this.status.value = current;
    if (!lacksTickets(current)) this.tickets.value = current.tickets ?? null;
    this.isDelayed.value = current.status === 'PENDING' && performance.now() - this.#openedAt > DELAYED_MS;
    const seats = current.seats.filter(({ seatId }) => this.#givenBack.includes(seatId));
    // The database ignores the return of a ticket that has been used in the meantime.
    const isDecided = seats.every(hasEnded) || seats.some(({ admitted }) => admitted) || hasEnded(current);
    if (seats.length === 0 || !isDecided) return;
    this.#givenBack = [];
    this.cancellation.value = null;
  }

  /** Cancels the order if these are all its remaining seats. `onAccepted` gets the header `Server-Timing`. */
  async giveBack(seatIds: readonly string[], onAccepted: (timing: string) => void): Promise<void> {
    this.cancellation.value = 'sending';
    this.refusal.value = null;
    const reply = await this.#requestReturn(seatIds);
    if (reply.ok) {
      onAccepted(reply.timing);
      this.#givenBack = seatIds;
      this.cancellation.value = 'accepted';
    } else {
      this.refusal.value = reply.problem;
      this.cancellation.value = null;
    }
    await this.follow();
  }

  /** Repeats the request until it is accepted or rejected. Sending it twice has the same effect as sending it once. */
  async #requestReturn(seats: readonly string[]): Promise<Reply<unknown>> {
    const isAll = this.status.peek()?.seats.every((seat) => hasEnded(seat) || seats.includes(seat.seatId)) ?? true;
    for (;;) {
      const reply = await (isAll
        ? sendRequest(this.#url, { method: 'DELETE' })
        : sendRequest(`${this.#url}/returns`, { method: 'POST', body: { seats } }));
      if (!this.#isOpen || reply.ok || isRefusal(reply)) return reply;
      await pauseAfter(reply);
    }
  }

  close(): void {
    this.#isOpen = false;
  }
}

/** For an order or one of its seats. */
export function hasEnded({ status }: Pick<ReservationStatus, 'status'>): boolean {
  return status === 'CANCELLED' || status === 'REJECTED';
}

/** The seats that an order still has. */
export function remainingSeats({ seats }: ReservationStatus): ReservationStatus['seats'] {
  return seats.filter((seat) => !hasEnded(seat));
}

/** The tickets of a cancelled event end at once, and their order only when its refund begins. */
export function areVoid(codes: OrderTickets | null): boolean {
  return codes !== null && codes.tickets.length > 0 && codes.tickets.every(({ state }) => state === 'cancelled');
}

export function lacksTickets({ status, tickets }: ReservationStatus): boolean {
  return status === 'CONFIRMED' && !tickets;
}

/** A cancellation usually takes a moment, but it waits in the log for as long as the workers are down. */
const cancellationPollMs = (waitedMs: number): number => Math.min(100 + waitedMs / 4, TICKETS_POLL_MS);

const TICKETS_POLL_MS = 2000;
const MIN_REFUND_POLL_MS = 200;
const MAX_REFUND_POLL_MS = 15_000;
/** A visible page asks this often for a valid order, and rarely during a crowd or after `IDLE_MS`. */
const SETTLED_POLL_MS = 10_000;
const RARE_POLL_MS = 60_000;
const IDLE_MS = 600_000;
const DELAYED_MS = 10_000;
