import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import {
  acceptedSecrets,
  type TokenSecrets,
  BookingProblem,
  type QueueRecord,
  type QueueRecordOf,
  requestFingerprint,
} from '@seatlog/booking';
import { maxHoldMs, pollSchedule, type Queue, ROUND_MS } from '@seatlog/waiting-room';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Place, QueueStatus } from '@seatlog/contracts';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { BuyerQueue } from '../checkout/ports.ts';
import { CheckIns } from './check-ins.ts';
import { type PaceConfiguration, paceDefaults } from './pace-defaults.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { EntranceService, type Visitor } from './entrance.service.ts';

/** How long newcomers wait after a queue has opened, so that all processes can place their earlier visitors first. */
const HEAD_START_MS = 500;
/** How long a visitor of the shop waits for the first round of a new queue. */
const FIRST_ROUND = { maxMs: 500, checkMs: 50 };

export interface JoinCommand extends Visitor {
  readonly address: string;
  /** Whether a place that is used or expired is replaced by one at the end of the queue. */
  readonly renews: boolean;
}

interface TurnRequest extends Visitor {
  /** The seat lock verifies it. */
  readonly basketToken?: string | undefined;
}

/** The places of buyers. All methods can throw `NOT_FOUND` and `WAITING_ROOM_UNAVAILABLE`. */
@Injectable()
export class WaitingRoomService implements BuyerQueue {
  /** Per queue, the records for its earlier visitors that are not in the log yet, and their append. */
  readonly #earlier = new WeakMap<Queue, { records: readonly QueueRecord[]; appended: Promise<void> | null }>();
  readonly #schedules = new WeakMap<Queue, { poll: QueueStatus['poll']; phase: Queue['phase']; at: number }>();

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly entrance: EntranceService,
    private readonly visitors: VisitorCounter,
    private readonly checkIns: CheckIns,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets & PaceConfiguration,
  ) {}

  status(eventId: string): QueueStatus {
    const saleStartsAt = this.entrance.saleOf(eventId).startsAt;
    const queue = this.log.queueOf(eventId);
    const now = Date.now();
    const admittedPerSecond = queue?.admittedPerSecond(now) ?? 0;
    const { seatsLeft = null, outlook, pace } = queue?.lastRound ?? {};
    return {
      phase: queue?.phase ?? 'off',
      queueId: queue?.id ?? null,
      places: queue?.places ?? 0,
      admitted: queue?.admitted ?? 0,
      turns: queue?.turns ?? 0,
      waiting: queue?.waiting ?? 0,
      admittedPerSecond,
      seatsLeft,
      outlook: outlook && pace?.limit === 'first-orders' ? { ...outlook, isPaceUnknown: true } : outlook,
      poll: this.#pollOf(queue),
      saleStartsAt,
      now,
    };
  }

  /** Returns the buyer's place, after taking one if necessary. */
  async join(command: JoinCommand): Promise<Place> {
    const { eventId } = command;
    if (this.#keepsTurn(command)) return this.#withoutPlace(eventId);
    // A newcomer who entered the shop now would be sent back in a moment.
    const isTooEarly =
      this.log.queueOf(eventId) === undefined && (this.entrance.needsQueue(eventId) || this.entrance.mustWait(command));
    if (isTooEarly) await this.entrance.advance(eventId);
    const queue = this.#visit(command);
    if (queue === undefined) return this.#placeOf(command);
    const stays = (): boolean => this.#staysForNow(queue, command);
    await Promise.all([this.placeEarlierVisitors(queue, eventId), stays() && waitWhile(stays)]);
    if (stays()) return this.#withoutPlace(eventId);
    const fields = recordFields(queue, command);
    const place = queue.placeOf(command.sessionId, fields.at);
    const hasEnded = place?.state === 'used' || place?.state === 'expired';
    if (place === undefined || (hasEnded && command.renews)) {
      if (queue.isFull) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE', 'The queue is full');
      const headStartMs = queue.state === 'lobby' ? 0 : queue.id + HEAD_START_MS - fields.at;
      // A wrong clock can have put the id into the future, so the rounds must agree that the queue is new.
      if (headStartMs > 0 && queue.admittingMs(fields.at) < HEAD_START_MS)
        await sleep(Math.min(headStartMs, HEAD_START_MS));
      const from = this.#from(command, fields.at);
      const pollMs = this.#pollOf(queue).maxMs;
      await this.log.append({ type: 'Joined', ...fields, ...from, pollMs, replaces: place?.number ?? undefined });
    } else if (place.state === 'admitted' && !place.hasEntered) {
      await this.log.append({ type: 'Entered', ...fields });
    } else if (place.state === 'waiting' && place.number !== null) {
      this.checkIns.add(queue, place.number);
    }
    return this.#placeOf(command);
  }

  /** Takes places for those who visited this process before the queue opened (L16). Idempotent. */
  placeEarlierVisitors(queue: Queue, eventId: string): Promise<void> {
    const earlier = this.#earlier.getOrInsertComputed(queue, () => ({
      records: this.#earlierRecords(queue, eventId),
      appended: null,
    }));
    return (earlier.appended ??= Promise.all(earlier.records.map((record) => this.log.append(record))).then(
      () => {
        earlier.records = [];
        this.visitors.forget(eventId);
      },
      (error: unknown) => {
        earlier.appended = null;
        throw error;
      },
    ));
  }

  /** Has no effect before the draw. */
  async leave(visitor: Visitor): Promise<void> {
    const queue = this.log.queueOf(visitor.eventId);
    const { state, number = null } = queue?.placeOf(visitor.sessionId, Date.now()) ?? {};
    if (queue === undefined || number === null || state === 'used' || state === 'expired') return;
    await this.log.append({ type: 'Left', ...recordFields(queue, visitor), number });
  }

  /** Tells whether a basket or an order may hold further seats. Outside of a turn, a buyer may only go on with a basket. */
  turnOf(request: TurnRequest, orderId?: string): ReturnType<BuyerQueue['turnOf']> {
    const queue = this.#visit(request, orderId);
    const { eventId, sessionId, basketToken } = request;
    const hasBegun = basketToken !== undefined || this.#keepsTurn(request);
    if (queue === undefined) {
      const mayStart = hasBegun || !this.entrance.needsQueue(eventId) || this.visitors.knows(eventId, sessionId);
      return { needsPlace: false, mayStart };
    }
    // The order that has used the place can start again if Redis has lost its seats.
    const isRepeated = orderId !== undefined && queue.hasOrder(orderId);
    const isAdmitted = queue.placeOf(sessionId, Date.now())?.state === 'admitted';
    const mayGoOn = queue.mayFinish(sessionId) && (hasBegun || this.#staysForNow(queue, request));
    return { needsPlace: true, mayStart: isRepeated || isAdmitted || mayGoOn };
  }

  /** Returns Infinity unless the queue needs the seats of abandoned baskets. */
  maxHoldMs(eventId: string): number {
    const queue = this.log.roomOf(eventId)?.queue;
    return maxHoldMs(queue?.waiting ?? 0, queue?.lastRound?.outlook?.likelyTurns);
  }

  /** Uses the buyer's place for an order. Idempotent. Returns false if another order has used it. */
  async usePlace(visitor: Visitor, orderId: string): Promise<boolean> {
    const queue = this.log.queueOf(visitor.eventId);
    if (queue === undefined || queue.hasOrder(orderId)) return true;
    await this.log.append({ type: 'Ordered', ...recordFields(queue, visitor), orderId });
    const current = this.log.queueOf(visitor.eventId);
    return current?.id !== queue.id || current.hasOrder(orderId);
  }

  /** A schedule depends on all queues, which is too much work for each request. So it lasts for a round. */
  #pollOf(queue: Queue | undefined): QueueStatus['poll'] {
    const at = performance.now();
    const kept = queue && this.#schedules.get(queue);
    if (kept !== undefined && kept.phase === queue?.phase && at - kept.at < ROUND_MS) return kept.poll;
    const poll = pollSchedule(this.log.rooms.shopCapacity, queue, paceDefaults(this.configuration));
    if (queue !== undefined) this.#schedules.set(queue, { poll, phase: queue.phase, at });
    return poll;
  }

  #earlierRecords(queue: Queue, eventId: string): readonly QueueRecord[] {
    return this.visitors.recent(eventId, Date.now()).flatMap(({ sessionId, address, at, isAway }) => {
      const joined = { type: 'Joined', ...recordFields(queue, { eventId, sessionId }), isAway } as const;
      if (address !== undefined) return { ...joined, ...this.#from({ eventId, address }, at) };
      // A place without an address would be behind the draw, which the visitor can still join.
      return queue.state === 'lobby' ? [] : joined;
    });
  }

  #visit(visitor: Visitor, orderId?: string): Queue | undefined {
    // Throws for an unknown event.
    this.catalogue.saleTimesOf(visitor.eventId);
    const queue = this.log.queueOf(visitor.eventId);
    this.entrance.arrive(visitor, orderId);
    return queue;
  }

  /** Visitors who are in the shop when the queue opens go on shopping, until its first round has decided about them. */
  #staysForNow(queue: Queue, visitor: Visitor): boolean {
    const { eventId, sessionId } = visitor;
    return queue.awaitsFirstRound && (queue.wasInShop(sessionId) || this.visitors.knows(eventId, sessionId));
  }

  #keepsTurn({ eventId, sessionId }: Visitor): boolean {
    return this.log.roomOf(eventId)?.keepsTurn(sessionId, Date.now()) ?? false;
  }

  #from(
    { eventId, address }: Pick<JoinCommand, 'eventId' | 'address'>,
    now: number,
  ): Pick<QueueRecordOf<'Joined'>, 'earlyFrom' | 'lateFrom'> {
    // An address keeps its count if the secret is rotated before the draw.
    const hashes = acceptedSecrets(this.configuration).map((secret) => requestFingerprint([secret, address]));
    const hash = hashes.find((each) => this.log.queueOf(eventId)?.hasEarlyFrom(each)) ?? hashes[0];
    return now < (this.entrance.saleOf(eventId).startsAt ?? now) ? { earlyFrom: hash } : { lateFrom: hash };
  }

  #withoutPlace(eventId: string): Place {
    return { state: 'not-needed', number: null, turnEndsAt: null, queue: this.status(eventId) };
  }

  #placeOf({ eventId, sessionId }: Visitor): Place {
    const current = this.log.queueOf(eventId);
    if (current === undefined && !this.entrance.needsQueue(eventId)) return this.#withoutPlace(eventId);
    const queue = this.status(eventId);
    const place = current?.placeOf(sessionId, queue.now);
    // The queue became full, was replaced or closed while the record was in flight.
    if (current === undefined || place === undefined) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE');
    const { state, number, turnEndsAt } = place;
    const ahead = state === 'waiting' && number !== null ? current.ahead(number) : undefined;
    return { state, number, turnEndsAt, ahead, queue };
  }
}

async function waitWhile(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + FIRST_ROUND.maxMs;
  while (performance.now() < deadline && condition()) await sleep(FIRST_ROUND.checkMs);
}

function recordFields(queue: Queue, { eventId, sessionId }: Visitor) {
  return { eventId, queueId: queue.id, at: Date.now(), sessionId };
}
