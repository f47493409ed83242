import { Injectable } from '@nestjs/common';
import { OutboxRepository } from '@seatlog/booking-database';
import { addGauge, Counter, Gauge, Registry } from '@seatlog/service';

@Injectable()
export class OutboxMetrics {
  readonly relayed: Counter;
  readonly failed: Counter;

  constructor(registry: Registry, outbox: OutboxRepository) {
    const registers = [registry];
    this.relayed = new Counter({ name: 'seatlog_outbox_relayed_total', help: 'Messages published', registers });
    this.failed = new Counter({
      name: 'seatlog_outbox_failed_total',
      help: 'Messages postponed because publishing failed',
      registers,
    });
    const oldest = new Gauge({
      name: 'seatlog_outbox_oldest_seconds',
      help: 'Age of the oldest message in the outbox',
      registers,
    });
    addGauge(registry, 'seatlog_outbox_messages', 'Messages in the outbox', async () => {
      const backlog = await outbox.outboxBacklog();
      oldest.set(backlog.oldestAgeMs / 1000);
      return backlog.messages;
    });
  }
}
