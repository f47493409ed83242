import { Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import type { Admin, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { addGauge, Registry } from '@seatlog/service';
import { ProducerSwitches } from './producer-switches.ts';

const TIMEOUT_MS = 900;

/** Reports acks and partitions, so that a load test of a running shop can name them. */
@Injectable()
export class SettingsMetrics implements OnApplicationBootstrap {
  readonly #admin: Admin;
  #ofTopic = Number.NaN;

  constructor(switches: ProducerSwitches, registry: Registry, @InjectKafkaClient() client: KafkaClient) {
    this.#admin = client.admin();
    const gauge = addGauge.bind(null, registry);
    gauge('booking_producer_acks', 'The acks with which orders are published: -1 for all, 1 or 0', () =>
      switches.acks === 'all' ? -1 : Number(switches.acks),
    );
    gauge('booking_partitions', 'Partitions of reservation-events that get orders, as of the previous scrape', () => {
      this.#refresh();
      return Math.min(this.#ofTopic, switches.partitions ?? Infinity);
    });
  }

  onApplicationBootstrap(): void {
    this.#refresh();
  }

  /** In the background, because the metrics must also respond while the brokers do not. */
  #refresh(): void {
    this.#admin.describeTopics([reservationEvents.name], { timeoutMs: TIMEOUT_MS }).then(
      ([topic]) => (this.#ofTopic = topic?.partitions.length ?? Number.NaN),
      () => undefined,
    );
  }
}
