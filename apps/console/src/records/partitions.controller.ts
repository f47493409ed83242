import { Controller, Get, Param, Query } from '@nestjs/common';
import { type BatchCopy, type PartitionName, topicNameSchema } from '@seatlog/view-contracts';
import { z } from 'zod';
import { ReplicasService } from './replicas.service.ts';

const NOT_A_NUMBER = 'Partitions, replicas and offsets are whole numbers from 0';
const wholeNumber = {
  schema: z
    .string(NOT_A_NUMBER)
    .regex(/^\d{1,15}$/, NOT_A_NUMBER)
    .transform(Number),
};
const partitionName = { schema: z.object({ topic: topicNameSchema, partition: wholeNumber.schema }) };

@Controller('api/partitions/:topic/:partition')
export class PartitionsController {
  constructor(private readonly replicas: ReplicasService) {}

  @Get('bytes')
  bytes(
    @Param(partitionName) name: PartitionName,
    @Query('offset', wholeNumber) offset: number,
  ): Promise<readonly BatchCopy[]> {
    return this.replicas.copiesOf(name, offset);
  }

  @Get('times')
  times(@Param(partitionName) name: PartitionName, @Query('offset', wholeNumber) offset: number): Promise<object> {
    return this.replicas.timesOf(name, offset);
  }

  @Get('segments')
  async segments(
    @Param(partitionName) name: PartitionName,
    @Query('replica', wholeNumber) replica: number,
  ): Promise<unknown> {
    return (await this.replicas.request(replica, name, 'segments')).json();
  }

  @Get('lookup')
  async lookup(
    @Param(partitionName) name: PartitionName,
    @Query('replica', wholeNumber) replica: number,
    @Query('offset', wholeNumber) offset: number,
  ): Promise<unknown> {
    return (await this.replicas.request(replica, name, `lookup?offset=${offset}`)).json();
  }

  /** The index file as base64, also while the broker is down. Needs `STAGE_URL`. */
  @Get('index')
  async index(
    @Param(partitionName) name: PartitionName,
    @Query('replica', wholeNumber) replica: number,
    @Query('segment', wholeNumber) segment: number,
  ): Promise<{ readonly index: string }> {
    return { index: (await this.replicas.indexFile(replica, name, segment)).toString('base64') };
  }
}
