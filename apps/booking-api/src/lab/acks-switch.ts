import { Inject, Injectable } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, InjectKafkaProducer } from '@seatlog/kafka-nest';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { toProducerOptions } from '../reservations/producer-options.ts';
import type { ReservationProducer } from '../reservations/reservation-publisher.ts';

type Acks = Configuration['PRODUCER_ACKS'];

/** A producer's acks are fixed, so each value has its own. They stay open, and finish the sends that they have begun. */
@Injectable()
export class AcksSwitch implements ReservationProducer {
  acks: Acks;
  readonly #producers: Partial<Record<Acks, ReservationProducer>>;

  constructor(
    @InjectKafkaProducer() producer: ReservationProducer,
    @InjectKafkaClient() private readonly client: KafkaClient,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
  ) {
    this.acks = configuration.PRODUCER_ACKS;
    this.#producers = { [this.acks]: producer };
  }

  readonly send: ReservationProducer['send'] = (record) => {
    const producer = (this.#producers[this.acks] ??= this.client.producer(
      toProducerOptions({ ...this.configuration, PRODUCER_ACKS: this.acks }),
    ));
    return producer.send(record);
  };
}
