import { Injectable } from '@nestjs/common';
import { type PageReport, type Queue, type QueueRecordOf, ROUND_MS, isLaterReport } from '@seatlog/booking';

/** These keep a record far below the size limit of the brokers. */
const MAX_PER_RECORD = { numbers: 50_000, pages: 2000 };

interface Batch {
  readonly numbers: Set<number>;
  /** By session. */
  readonly pages: Map<string, PageReport>;
  readonly takenAt: number;
}

/** Collects the signs of presence that reach this process, so that one record per second carries them all. */
@Injectable()
export class CheckIns {
  readonly #batches = new WeakMap<Queue, Batch>();

  add(queue: Queue, number: number): void {
    const { numbers } = this.#batchOf(queue);
    if (numbers.size < MAX_PER_RECORD.numbers) numbers.add(number);
  }

  addPage(queue: Queue, report: PageReport): void {
    const { pages } = this.#batchOf(queue);
    const known = pages.get(report.sessionId);
    const hasRoom = known !== undefined || pages.size < MAX_PER_RECORD.pages;
    if (hasRoom && isLaterReport(report, known)) pages.set(report.sessionId, report);
  }

  /** Returns null unless a record is due. An empty one can be due too, because only records let time pass. */
  take(queue: Queue, now: number): Pick<QueueRecordOf<'Present'>, 'numbers' | 'pages'> | null {
    const { numbers, pages, takenAt } = this.#batchOf(queue);
    const hasNews = numbers.size + pages.size > 0 && now - takenAt >= ROUND_MS;
    if (!hasNews) return queue.needsPresenceRecord(now) ? { numbers: [] } : null;
    this.#batches.set(queue, emptyBatch(now));
    return { numbers: [...numbers], ...(pages.size > 0 && { pages: [...pages.values()] }) };
  }

  #batchOf(queue: Queue): Batch {
    const batch = this.#batches.get(queue) ?? emptyBatch(0);
    this.#batches.set(queue, batch);
    return batch;
  }
}

function emptyBatch(takenAt: number): Batch {
  return { numbers: new Set(), pages: new Map(), takenAt };
}
