import { Inject, Injectable } from '@nestjs/common';
import { partitionKey } from '@seatlog/booking';
import { type KafkaClient, type Partitioner, partitionOfKey } from '@seatlog/kafka-client';
import { InjectKafkaClient, InjectKafkaProducer } from '@seatlog/kafka-nest';
import { CONFIGURATION } from '@seatlog/service/nest';
import { toProducerOptions } from '../checkout/producer-options.ts';
import type { ReservationProducer } from '../checkout/reservation-publisher.ts';
import type { Configuration } from '../configuration.ts';

type Acks = Configuration['PRODUCER_ACKS'];

/**
 * The acks, the key and the partitions of the orders, which the control room changes during a sale.
 *
 * Another key or number of partitions moves a seat to another partition, as adding partitions does. That harms no
 * order, because the worker also accepts the records of a seat in the wrong order.
 */
@Injectable()
export class ProducerSwitches implements ReservationProducer {
  acks: Acks;
  key: Configuration['PARTITION_KEY'];
  /** Kafka cannot remove partitions, so "fewer" means that only the first ones get records. Null uses all. */
  partitions: number | null = null;
  /** A producer's acks are fixed, so each value has its own. They stay open, and finish the sends that they have begun. */
  readonly #producers: Partial<Record<Acks, ReservationProducer>> = {};

  constructor(
    @InjectKafkaProducer() private readonly producer: ReservationProducer,
    @InjectKafkaClient() private readonly client: KafkaClient,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
  ) {
    this.acks = configuration.PRODUCER_ACKS;
    this.key = configuration.PARTITION_KEY;
  }

  readonly send: ReservationProducer['send'] = (record) => {
    const { acks, key, partitions, configuration } = this;
    if (acks === configuration.PRODUCER_ACKS && key === configuration.PARTITION_KEY && partitions === null)
      return this.producer.send(record);
    const producer = (this.#producers[acks] ??= this.client.producer({
      ...toProducerOptions({ ...configuration, PRODUCER_ACKS: acks }),
      partitioner: this.#partitionOf,
    }));
    return producer.send({ ...record, key: partitionKey(key, record.value) });
  };

  readonly #partitionOf: Partitioner = ({ key, partitionCount }) =>
    key && partitionOfKey(key, Math.min(partitionCount, this.partitions ?? partitionCount));
}
