import type { EventAudit, ReportRepository } from '@seatlog/booking-database';
import { pauseAfter, SharedReadings } from './shared-readings.ts';

/** A refund counts as missing after a minute, so the result can change for that long after the rows. */
const SETTLED_AFTER_MS = 2 * 60_000;
/** Rows can also change in other ways, such as a restore. So each round repeats the oldest results too. */
const QUIET_EVENTS_PER_ROUND = 20;

/** Audits the rows of one event at a time, so that no query grows with the season. */
export class EventAudits {
  readonly #reports: Pick<ReportRepository, 'auditEvent' | 'findReservedEvents'>;
  readonly #readings = new SharedReadings<EventAudit>();
  /** The results of the live audit by event id, oldest first. */
  readonly #results = new Map<string, EventAudit>();
  #roundAt = performance.now();

  constructor(reports: Pick<ReportRepository, 'auditEvent' | 'findReservedEvents'>) {
    this.#reports = reports;
  }

  async of(eventIds: Iterable<string>): Promise<EventAudit> {
    const audits: EventAudit[] = [];
    for (const eventId of eventIds) audits.push(await this.#read(eventId));
    return merge(audits);
  }

  async ofAll(): Promise<EventAudit> {
    return this.of((await this.#reports.findReservedEvents(0)).map(({ eventId }) => eventId));
  }

  /** A round of the live audit. It leaves out the events that are over, and keeps most results of those without a change. */
  async ofCurrent(): Promise<EventAudit> {
    const startedAt = performance.now();
    const events = await this.#reports.findReservedEvents(startedAt - this.#roundAt + SETTLED_AFTER_MS);
    const current = events.filter(({ isCurrent }) => isCurrent);
    const quiet = new Set(current.flatMap(({ eventId, hasChanged }) => (hasChanged ? [] : eventId)));
    for (const [index, [eventId, audit]] of [...this.#results].entries()) {
      if (index < QUIET_EVENTS_PER_ROUND || !quiet.has(eventId) || hasFailed(audit)) this.#results.delete(eventId);
    }
    this.#roundAt = startedAt;
    for (const { eventId } of current) {
      if (!this.#results.has(eventId)) this.#results.set(eventId, await this.#read(eventId));
    }
    return merge([...this.#results.values()]);
  }

  #read(eventId: string): Promise<EventAudit> {
    const keepMs = (tookMs: number, audit: EventAudit | null): number =>
      audit === null || hasFailed(audit) ? 0 : pauseAfter(tookMs);
    return this.#readings.get(eventId, () => this.#reports.auditEvent(eventId), keepMs);
  }
}

function hasFailed({ oversold, duplicated, missingRefunds }: EventAudit): boolean {
  return oversold.length + duplicated.length + missingRefunds.length > 0;
}

function merge(audits: readonly EventAudit[]): EventAudit {
  return {
    oversold: audits.flatMap(({ oversold }) => oversold),
    duplicated: audits.flatMap(({ duplicated }) => duplicated),
    missingRefunds: audits.flatMap(({ missingRefunds }) => missingRefunds),
    lateRejections: audits.reduce((sum, { lateRejections }) => sum + lateRejections, 0),
  };
}
