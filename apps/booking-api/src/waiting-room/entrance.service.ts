import { Injectable } from '@nestjs/common';
import { saleProblem } from '@seatlog/booking';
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

/** Counts visitors from their first request, and tells who gets the waiting page instead of the shop. It never throws. */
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

  /** Counts a visitor who is let into the shop because the event has no queue. */
  arrive({ eventId, sessionId, address, isSessionDerived, isPage }: Visitor, isOrder = false): void {
    const event = this.catalogue.lookUp(eventId)?.event;
    if (event === undefined || isSessionDerived || !this.log.mayQueue(eventId)) return;
    if (this.log.knownQueueOf(eventId) !== undefined) return;
    this.visitors.add(event, { sessionId, address, isOrder, isPage, at: Date.now() });
  }

  /** Returns whether the visitor has a place, or was let into the shop without one. */
  knows({ eventId, sessionId }: Visitor): boolean {
    return (
      this.log.knownQueueOf(eventId)?.placeOf(sessionId, 0) !== undefined || this.visitors.knows(eventId, sessionId)
    );
  }

  /** Returns whether the event has a queue, or is going to get one in a moment. */
  hasCrowd(eventId: string): boolean {
    const event = this.catalogue.lookUp(eventId)?.event;
    if (event === undefined || !this.log.mayQueue(eventId)) return false;
    if (this.log.knownQueueOf(eventId) !== undefined) return true;
    return this.visitors.isCrowd(eventId, Date.now()) && saleProblem(event, Date.now())?.code !== 'SALE_ENDED';
  }

  /**
   * Whoever has been in the shop may have a basket or a payment to finish, and therefore gets the shop again. If there is
   * nothing to finish, the shop's page leads to the waiting page.
   */
  mustWait({ eventId, sessionId }: Visitor): boolean {
    if (!this.hasCrowd(eventId)) return false;
    return !(this.log.knownQueueOf(eventId)?.wasInShop(sessionId) || this.visitors.knows(eventId, sessionId));
  }
}
