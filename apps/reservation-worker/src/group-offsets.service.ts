import { Inject, Injectable } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { GroupOffsets } from '@seatlog/recovery';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';

/** The offsets of this worker's own group. */
@Injectable()
export class GroupOffsetsService extends GroupOffsets {
  constructor(
    @InjectKafkaClient() client: KafkaClient,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
  ) {
    super(client, configuration.CONSUMER_GROUP);
  }
}
