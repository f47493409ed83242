import { Injectable } from '@nestjs/common';
import type { PageReport, Queue } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import { CheckIns } from './check-ins.ts';
import type { Visitor } from './entrance.service.ts';
import { QueueLogService } from './queue-log.service.ts';

/** Limits the load on Redis. A round admits fewer buyers than this. */
const MAX_RELEASES_PER_ROUND = 500;

/** Tells the queue which baskets have an open page, and gives it the seats of the others (Q12). */
@Injectable()
export class AbandonedBaskets {
  /** The reports that this process has acted on. Every process releases the same baskets, which does no harm. */
  readonly #released = new WeakSet<PageReport>();

  constructor(
    private readonly log: QueueLogService,
    private readonly checkIns: CheckIns,
    private readonly seatLock: SeatLock,
  ) {}

  /** `seenAt` is the time `now` of a response with the basket. Has no effect without a place in a queue. */
  report({ eventId, sessionId }: Visitor, page: Omit<PageReport, 'sessionId'>): void {
    const queue = this.log.knownQueueOf(eventId);
    if (queue?.wasInShop(sessionId)) this.checkIns.addPage(queue, { sessionId, ...page });
  }

  /**
   * Call this before a buyer gets to see the basket. A report takes a second to reach the log, and a round could
   * release the basket in that time. Can throw `WAITING_ROOM_UNAVAILABLE`, but only if the buyer has closed a page.
   */
  async reopen({ eventId, sessionId }: Visitor): Promise<void> {
    const queue = this.log.knownQueueOf(eventId);
    const latest = queue?.pages.latestOf(sessionId);
    if (queue === undefined || !latest?.isClosed) return;
    const pages = [{ sessionId, seenAt: latest.seenAt + 1, isClosed: false }];
    await this.log.append({ type: 'Present', eventId, queueId: queue.id, at: Date.now(), numbers: [], pages });
  }

  /** If this rejects, the next call tries the remaining baskets again. */
  async release(queue: Queue, eventId: string): Promise<void> {
    const due = [...queue.pages.abandoned].filter((report) => !this.#released.has(report));
    await Promise.all(
      due.slice(0, MAX_RELEASES_PER_ROUND).map(async (report) => {
        await this.seatLock.putBasket({ eventId, sessionId: report.sessionId, seatIds: [] });
        this.#released.add(report);
      }),
    );
  }
}
