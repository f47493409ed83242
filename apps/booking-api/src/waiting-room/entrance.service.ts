import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import type { SaleTimes } from '@seatlog/booking';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { mayOpenQueue, nextTransition } from '@seatlog/waiting-room';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';

export interface Visitor {
  readonly eventId: string;
  readonly sessionId: string;
  /** Address of the client. */
  readonly address?: string;
  /** An order without a session. It cannot take a place, so it does not count towards opening a queue. */
  readonly isSessionDerived?: boolean;
  /** Whether the request is for a page. */
  readonly isPage?: boolean;
}

/** Counts visitors from their first request, tells who gets the waiting page, and opens and closes the queues. */
@Injectable()
export class EntranceService {
  /** The transitions that are being written, by event id. */
  readonly #transitions = new Map<string, Promise<void>>();

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly visitors: VisitorCounter,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'MAX_DRAWN_PLACES_PER_ADDRESS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  get hasCrowdAtStart(): boolean {
    return this.visitors.isCrowdAtStart(Date.now());
  }

  arriveAtStart(sessionId: string): void {
    if (this.log.isEnabled) this.visitors.addAtStart({ sessionId, isOrder: false, isPage: true, at: Date.now() });
  }

  /** The times that the waiting room follows. This is the only method that throws for an unknown event. */
  saleOf(eventId: string): SaleTimes {
    const { revision, saleStartsAt, saleEndsAt, cancelledAt } = this.catalogue.saleTimesOf(eventId);
    const own = { revision, startsAt: saleStartsAt?.getTime() ?? null, endsAt: cancelledAt ? 0 : saleEndsAt.getTime() };
    return this.log.roomOf(eventId)?.saleTimes(own, this.catalogue.readAt) ?? own;
  }

  /** Learns of crowds from the log. Their visitors are in queues, so this process does not count them. */
  followCrowds(): void {
    const { shopCapacity, crowdedLobbies } = this.log.rooms;
    const now = Date.now();
    if (shopCapacity.isFull) this.visitors.noteCrowd(null, now);
    for (const { eventId } of crowdedLobbies) {
      const startsAt = this.catalogue.lookUp(eventId) && this.saleOf(eventId).startsAt;
      if (startsAt && startsAt > now) this.visitors.noteCrowd(startsAt, now);
    }
  }

  /** Writes the next transition of an event that has a queue or a visitor, if one is due. */
  async advance(eventId: string, isSaleStrained = false): Promise<void> {
    const room = this.log.roomOf(eventId);
    if (room === undefined || this.#transitions.has(eventId)) return this.#transitions.get(eventId);
    const isKnown = this.catalogue.lookUp(eventId) !== undefined || this.catalogue.isOver(eventId);
    const record = nextTransition(room, {
      now: Date.now(),
      sale: isKnown ? this.saleOf(eventId) : null,
      isQueueWanted: room.isControlled || this.#meetsCrowd(eventId, isSaleStrained),
      threshold: this.visitors.threshold,
      maxPerAddress: this.configuration.MAX_DRAWN_PLACES_PER_ADDRESS,
      newSeed: randomUUID,
    });
    if (record === null) return;
    const appended = this.log.append(record).finally(() => this.#transitions.delete(eventId));
    this.#transitions.set(eventId, appended);
    await appended;
    this.logger.info({ record }, 'advanced the queue');
  }

  /** Counts a visitor of an event that has no queue. With a setting, one visitor is enough to open it. */
  arrive({ eventId, sessionId, address, isSessionDerived, isPage }: Visitor, orderId?: string): void {
    if (isSessionDerived || !this.#mayOpenQueue(eventId)) return;
    const sale = { eventId, saleStartsAt: this.saleOf(eventId).startsAt };
    // The log reports a failure, and the visitor's request for a place tries again.
    if (this.needsQueue(eventId)) this.advance(eventId).catch(() => {});
    else
      this.visitors.add(sale, { sessionId, address, isOrder: orderId !== undefined, orderId, isPage, at: Date.now() });
  }

  /** Returns whether the visitor has a place, or was let into the shop without one. */
  knows({ eventId, sessionId }: Visitor): boolean {
    return (
      this.log.roomOf(eventId)?.queue?.placeOf(sessionId, 0) !== undefined || this.visitors.knows(eventId, sessionId)
    );
  }

  /** Returns whether the event has a queue, or is going to get one in a moment. */
  hasCrowd(eventId: string): boolean {
    if (this.catalogue.lookUp(eventId) === undefined || !this.log.mayQueue(eventId)) return false;
    return this.log.rooms.queues.has(eventId) || (this.visitors.isVisited(eventId) && this.#meetsCrowd(eventId));
  }

  /** Returns whether the event has no queue, but a setting that no visitor may pass (Q12). */
  needsQueue(eventId: string): boolean {
    return this.log.roomOf(eventId)?.isControlled === true && this.#mayOpenQueue(eventId);
  }

  /**
   * Whoever has been in the shop may have a basket or a payment to finish, and therefore gets the shop again. If there is
   * nothing to finish, the shop's page leads to the waiting page.
   */
  mustWait({ eventId, sessionId }: Visitor): boolean {
    if (this.log.roomOf(eventId)?.wasInShop(sessionId)) return false;
    const isQueued = this.hasCrowd(eventId) || this.#meetsCrowd(eventId) || this.needsQueue(eventId);
    return isQueued && !this.visitors.knows(eventId, sessionId);
  }

  /** Whether a visitor of an event without a queue belongs to a crowd, which may have come for other events. */
  #meetsCrowd(eventId: string, isSaleStrained = false): boolean {
    return (
      this.#mayOpenQueue(eventId) &&
      this.visitors.isCrowd({ eventId, saleStartsAt: this.saleOf(eventId).startsAt }, Date.now(), isSaleStrained)
    );
  }

  #mayOpenQueue(eventId: string): boolean {
    if (this.catalogue.lookUp(eventId) === undefined || !this.log.mayQueue(eventId)) return false;
    return !this.log.rooms.queues.has(eventId) && mayOpenQueue(this.saleOf(eventId), Date.now());
  }
}
