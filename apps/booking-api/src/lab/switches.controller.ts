import { Body, Controller, Get, Headers, Inject, NotFoundException, Patch } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type ApiSwitches, apiSwitchesSchema } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { QueueLogService } from '../waiting-room/queue-log.service.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { LabPublisher } from './lab-publisher.ts';
import { ProducerSwitches } from './producer-switches.ts';
import { InLane } from '../http/lanes.ts';

/** What the control room changes in this process, until it ends (L12). Only for an operator. */
@ApiExcludeController()
@Controller('lab/switches')
export class SwitchesController {
  constructor(
    private readonly producer: ProducerSwitches,
    private readonly publisher: LabPublisher,
    private readonly direct: DirectReservationWriter,
    private readonly queues: QueueLogService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'OPERATOR_SECRET'>,
  ) {}

  @Get()
  @InLane('express')
  read(@Headers('authorization') authorization?: string): ApiSwitches {
    return this.change({}, authorization);
  }

  @Patch()
  @InLane('express')
  change(
    @Body({ schema: apiSwitchesSchema }) switches: ApiSwitches,
    @Headers('authorization') authorization?: string,
  ): ApiSwitches {
    const { acks, key, partitions, eventWithoutQueue, eventWithoutLog, workPerSeatMs } = switches;
    if (!hasBearerSecret(authorization, this.configuration.OPERATOR_SECRET)) throw new NotFoundException();
    if (acks !== undefined) this.producer.acks = acks;
    if (key !== undefined) this.producer.key = key;
    if (partitions !== undefined) this.producer.partitions = partitions;
    if (eventWithoutQueue !== undefined) this.queues.eventWithoutQueue = eventWithoutQueue;
    if (eventWithoutLog !== undefined) this.publisher.eventWithoutLog = eventWithoutLog;
    if (workPerSeatMs !== undefined) this.direct.workPerSeatMs = workPerSeatMs;
    return {
      acks: this.producer.acks,
      ...(this.producer.key === 'user' ? {} : { key: this.producer.key }),
      partitions: this.producer.partitions,
      eventWithoutQueue: this.queues.eventWithoutQueue,
      eventWithoutLog: this.publisher.eventWithoutLog,
      workPerSeatMs: this.direct.workPerSeatMs,
    };
  }
}
