import { Injectable } from '@nestjs/common';
import type { SaleTimes } from '@seatlog/booking';
import { mayOpenQueue } from '@seatlog/waiting-room';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';

/** Stands for the start page, whose visitors have not chosen an event yet. No event can have this id. */
const START_PAGE = { eventId: '/', saleStartsAt: null };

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

/** Counts visitors from their first request, and tells who gets the waiting page instead of the shop. */
@Injectable()
export class EntranceService {
  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly visitors: VisitorCounter,
  ) {}

  get hasCrowdAtStart(): boolean {
    return this.visitors.isCrowd(START_PAGE.eventId, Date.now());
  }

  arriveAtStart(sessionId: string): void {
    if (this.log.isEnabled) this.visitors.add(START_PAGE, { sessionId, isOrder: false, isPage: true, at: Date.now() });
  }

  /** The times that the waiting room follows. This is the only method that throws for an unknown event. */
  saleOf(eventId: string): SaleTimes {
    const { revision, saleStartsAt, saleEndsAt, cancelledAt } = this.catalogue.saleTimesOf(eventId);
    const own = { revision, startsAt: saleStartsAt?.getTime() ?? null, endsAt: cancelledAt ? 0 : saleEndsAt.getTime() };
    return this.log.roomOf(eventId)?.saleTimes(own, this.catalogue.readAt) ?? own;
  }

  /** Counts a visitor of an event that has no queue. With a setting, one visitor is enough to open it. */
  arrive({ eventId, sessionId, address, isSessionDerived, isPage }: Visitor, isOrder = false): void {
    if (isSessionDerived || !this.#mayOpenQueue(eventId)) return;
    const sale = { eventId, saleStartsAt: this.saleOf(eventId).startsAt };
    if (this.needsQueue(eventId)) this.visitors.callForQueue(sale, Date.now());
    else this.visitors.add(sale, { sessionId, address, isOrder, isPage, at: Date.now() });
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
    return (
      this.log.rooms.queues.has(eventId) || (this.visitors.isCrowd(eventId, Date.now()) && this.#mayOpenQueue(eventId))
    );
  }

  /** Returns whether the event has no queue, but a setting that no visitor may pass (Q12). */
  needsQueue(eventId: string): boolean {
    return this.log.roomOf(eventId)?.setting.isSet === true && this.#mayOpenQueue(eventId);
  }

  /**
   * Whoever has been in the shop may have a basket or a payment to finish, and therefore gets the shop again. If there is
   * nothing to finish, the shop's page leads to the waiting page.
   */
  mustWait({ eventId, sessionId }: Visitor): boolean {
    if (this.log.roomOf(eventId)?.wasInShop(sessionId)) return false;
    return (this.hasCrowd(eventId) || this.needsQueue(eventId)) && !this.visitors.knows(eventId, sessionId);
  }

  #mayOpenQueue(eventId: string): boolean {
    if (this.catalogue.lookUp(eventId) === undefined || !this.log.mayQueue(eventId)) return false;
    return !this.log.rooms.queues.has(eventId) && mayOpenQueue(this.saleOf(eventId), Date.now());
  }
}
