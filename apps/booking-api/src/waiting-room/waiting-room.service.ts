import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem, pollSchedule, type Queue, requestFingerprint } from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Place, QueueStatus } from '@seatlog/view-contracts';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';

export interface Visitor {
  readonly eventId: string;
  readonly sessionId: string;
  /** An order without a session. It cannot take a place, so it does not count towards opening a queue. */
  readonly isSessionDerived?: boolean;
}

export interface JoinCommand extends Visitor {
  /** Address of the client. */
  readonly address: string;
  /** Whether a place that is used or expired is replaced by one at the end of the queue. */
  readonly renews: boolean;
}

/**
 * - `open`: there is no queue.
 * - `admitted`: it is the buyer's turn.
 * - `finishing`: the buyer may only continue with an existing basket.
 * - `denied`: the buyer may only retry an order.
 */
export type Access = 'open' | 'admitted' | 'finishing' | 'denied';

/** The places of buyers. All methods can throw `NOT_FOUND` and `WAITING_ROOM_UNAVAILABLE`. */
@Injectable()
export class WaitingRoomService {
  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly visitors: VisitorCounter,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'TOKEN_SECRET'>,
  ) {}

  status(eventId: string): QueueStatus {
    const { saleStartsAt } = this.catalogue.find(eventId).event;
    const queue = this.log.queueOf(eventId);
    const now = Date.now();
    const admittedPerSecond = queue?.admittedPerSecond(now) ?? 0;
    return {
      phase: queue?.phase ?? 'off',
      queueId: queue?.id ?? null,
      places: queue?.places ?? 0,
      admitted: queue?.admitted ?? 0,
      admittedPerSecond,
      seatsLeft: queue?.lastRound?.seatsLeft ?? null,
      poll: pollSchedule(admittedPerSecond),
      saleStartsAt: saleStartsAt?.getTime() ?? null,
      now,
    };
  }

  /** Returns the buyer's place, after taking one if necessary. */
  async join(command: JoinCommand): Promise<Place> {
    const queue = this.#visit(command);
    if (queue === undefined) return this.#placeOf(command);
    const fields = recordFields(queue, command);
    const place = queue.placeOf(command.sessionId, fields.at);
    const hasEnded = place?.state === 'used' || place?.state === 'expired';
    if (place === undefined || (hasEnded && command.renews)) {
      if (queue.isFull) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE', 'The queue is full');
      const earlyFrom = this.#earlyFrom(command, fields.at);
      await this.log.append({ type: 'Joined', ...fields, earlyFrom, replaces: place?.number ?? undefined });
    } else if (place.state === 'admitted' && !place.hasEntered) {
      await this.log.append({ type: 'Entered', ...fields });
    }
    return this.#placeOf(command);
  }

  /** Has no effect before the draw. */
  async leave(visitor: Visitor): Promise<void> {
    const queue = this.log.queueOf(visitor.eventId);
    const { state, number = null } = queue?.placeOf(visitor.sessionId, Date.now()) ?? {};
    if (queue === undefined || number === null || state === 'used' || state === 'expired') return;
    await this.log.append({ type: 'Left', ...recordFields(queue, visitor), number });
  }

  accessOf(visitor: Visitor, orderId?: string): Access {
    const queue = this.#visit(visitor);
    if (queue === undefined) return 'open';
    // The order that has used the place can start again if Redis has lost its seats.
    if (orderId !== undefined && queue.hasOrder(orderId)) return 'admitted';
    if (queue.placeOf(visitor.sessionId, Date.now())?.state === 'admitted') return 'admitted';
    return queue.mayFinish(visitor.sessionId) ? 'finishing' : 'denied';
  }

  /** Uses the buyer's place for an order. Idempotent. Returns false if another order has used it. */
  async usePlace(visitor: Visitor, orderId: string): Promise<boolean> {
    const queue = this.log.queueOf(visitor.eventId);
    if (queue === undefined || queue.hasOrder(orderId)) return true;
    await this.log.append({ type: 'Ordered', ...recordFields(queue, visitor), orderId });
    const current = this.log.queueOf(visitor.eventId);
    return current?.id !== queue.id || current.hasOrder(orderId);
  }

  #visit({ eventId, sessionId, isSessionDerived = false }: Visitor): Queue | undefined {
    const { event } = this.catalogue.find(eventId);
    const queue = this.log.queueOf(eventId);
    if (queue === undefined && this.log.isEnabled && !isSessionDerived) this.visitors.add(event, sessionId, Date.now());
    return queue;
  }

  #earlyFrom({ eventId, address }: JoinCommand, now: number): string | undefined {
    const { saleStartsAt } = this.catalogue.find(eventId).event;
    const isEarly = saleStartsAt !== null && now < saleStartsAt.getTime();
    return isEarly ? requestFingerprint([this.configuration.TOKEN_SECRET, address]) : undefined;
  }

  #placeOf({ eventId, sessionId }: Visitor): Place {
    const queue = this.status(eventId);
    if (queue.phase === 'off') return { state: 'not-needed', number: null, turnEndsAt: null, queue };
    const place = this.log.queueOf(eventId)?.placeOf(sessionId, queue.now);
    // The queue became full or was replaced while the record was in flight.
    if (place === undefined) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE');
    return { state: place.state, number: place.number, turnEndsAt: place.turnEndsAt, queue };
  }
}

function recordFields(queue: Queue, { eventId, sessionId }: Visitor) {
  return { eventId, queueId: queue.id, at: Date.now(), sessionId };
}

/** Returns whether a request may hold further seats. The seat lock verifies the token. */
export function mayHoldSeats(access: Access, basketToken: string | undefined): boolean {
  return access === 'finishing' ? basketToken !== undefined : access !== 'denied';
}
