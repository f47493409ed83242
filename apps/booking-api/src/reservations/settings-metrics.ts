import { Inject, Injectable, type OnApplicationBootstrap, Optional } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import type { Admin, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { addGauge, Gauge, Registry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { PublisherOverride } from './publisher-override.ts';

const TIMEOUT_MS = 900;

/** Reports acks, partitions and their workers, so that a load test of a running shop can say what to change. */
@Injectable()
export class SettingsMetrics implements OnApplicationBootstrap {
  readonly #admin: Admin;
  readonly #owners: Gauge<'partition'>;
  #ofTopic = Number.NaN;
  #replicas = Number.NaN;
  #workers = Number.NaN;

  constructor(
    registry: Registry,
    @InjectKafkaClient() client: KafkaClient,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSUMER_GROUP' | 'PRODUCER_ACKS'>,
    @Optional() override?: PublisherOverride,
  ) {
    const settings = override?.settings ?? { acks: configuration.PRODUCER_ACKS, partitions: null };
    this.#admin = client.admin();
    const gauge = addGauge.bind(null, registry);
    gauge('booking_producer_acks', 'The acks with which orders are published: -1 for all, 1 or 0', () =>
      settings.acks === 'all' ? -1 : Number(settings.acks),
    );
    gauge('booking_partitions', 'Partitions of reservation-events that get orders, as of the previous scrape', () => {
      this.#refresh();
      return Math.min(this.#ofTopic, settings.partitions ?? Infinity);
    });
    gauge('booking_replicas', 'Replicas of reservation-events, as of the previous scrape', () => this.#replicas);
    gauge('booking_workers', 'Reservation workers in their group, as of the previous scrape', () => this.#workers);
    this.#owners = new Gauge({
      name: 'booking_partition_worker',
      help: 'Number of the worker that reads a partition, from 0, as of the previous scrape',
      labelNames: ['partition'],
      registers: [registry],
    });
  }

  onApplicationBootstrap(): void {
    this.#refresh();
  }

  /** In the background, because the metrics must also respond while the brokers do not. */
  #refresh(): void {
    void Promise.allSettled([this.#readTopic(), this.#readGroup()]);
  }

  async #readTopic(): Promise<void> {
    const [topic] = await this.#admin.describeTopics([reservationEvents.name], { timeoutMs: TIMEOUT_MS });
    this.#ofTopic = topic?.partitions.length ?? Number.NaN;
    this.#replicas = topic?.partitions[0]?.replicas.length ?? Number.NaN;
  }

  async #readGroup(): Promise<void> {
    const [group] = await this.#admin.describeGroups([this.configuration.CONSUMER_GROUP], { timeoutMs: TIMEOUT_MS });
    // A group reports no assignment during a rebalance.
    if (group === undefined || group.state.includes('Rebalance')) return;
    this.#workers = group.members.length;
    this.#owners.reset();
    for (const [worker, { assignment }] of group.members.entries())
      for (const { partition } of assignment ?? []) this.#owners.set({ partition }, worker);
  }
}
