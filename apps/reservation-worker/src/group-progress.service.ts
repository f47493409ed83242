import { Inject, Injectable } from '@nestjs/common';
import { GroupProgress } from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';

/** The progress of this worker's own group. */
@Injectable()
export class GroupProgressService extends GroupProgress {
  constructor(
    @InjectKafkaClient() client: KafkaClient,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
  ) {
    super(client, configuration.CONSUMER_GROUP);
  }
}
