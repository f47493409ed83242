import { Injectable } from '@nestjs/common';
import { MailRepository } from '@seatlog/booking-database';
import { addGauge, Registry } from '@seatlog/service';

/** Gauges for alerts. They come from the database, so every instance reports the same values. */
@Injectable()
export class MailMetrics {
  constructor(registry: Registry, mails: MailRepository) {
    // The other metrics do not need the database.
    const gauge = (name: string, help: string, read: () => Promise<number>): void =>
      addGauge(registry, name, help, () => read().catch(() => null));
    gauge('seatlog_mails_failed', 'Mails that have failed in the last 24 hours, and have not been sent again', () =>
      mails.countRecentFailures(),
    );
    gauge('seatlog_mails_due_oldest_seconds', 'Age of the oldest mail that waits to be sent', () =>
      mails.oldestDueSeconds(),
    );
  }
}
