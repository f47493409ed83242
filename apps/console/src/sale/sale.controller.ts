import { Body, Controller, Get, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import type { ForeignRecordsPlan, ParkedKey, ResolvedKey, Sale } from '@seatlog/contracts';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { z } from 'zod';
import { CurrentDatabaseGuard } from '../http/current-database.guard.ts';
import { LabModeGuard } from '../http/lab-mode.guard.ts';
import { SeatMapService } from '../journeys/seat-map.service.ts';
import { StreamService } from '../stream/stream.service.ts';
import { DeadLetterService } from './dead-letter.service.ts';
import { SaleService } from './sale.service.ts';

const INTERVAL_MS = 1000;
const MAX_PARKED_KEYS = 10_000;
const keySchema = z.object({ key: z.string().optional() });
const replaySchema = keySchema.catch({});
const discardSchema = keySchema.extend({ reason: z.string().trim().min(1).max(500) });
const discardForeignSchema = z.object({ lastId: z.int().nonnegative(), reason: discardSchema.shape.reason });

@Controller('api')
export class SaleController {
  constructor(
    private readonly sales: SaleService,
    private readonly deadLetters: DeadLetterService,
    private readonly seatMap: SeatMapService,
    giveWay: GiveWayPolicy,
    stream: StreamService,
  ) {
    stream.poll('sale', INTERVAL_MS, (eventId) => sales.read(eventId), giveWay);
  }

  @Get('sale/:eventId')
  sale(@Param('eventId') eventId: string): Promise<Sale> {
    return this.sales.read(eventId);
  }

  @Get('parked')
  async parkedKeys(): Promise<readonly ParkedKey[]> {
    return (await this.deadLetters.firstKeys(MAX_PARKED_KEYS)).parked;
  }

  @Get('foreign-records')
  planForeign(): Promise<ForeignRecordsPlan> {
    return this.deadLetters.planForeign();
  }

  @Post('foreign-records/discard')
  @HttpCode(200)
  @UseGuards(LabModeGuard, CurrentDatabaseGuard)
  discardForeign(
    @Body({ schema: discardForeignSchema }) { lastId, reason }: z.infer<typeof discardForeignSchema>,
  ): Promise<{ readonly count: number }> {
    return this.deadLetters.discardForeign(lastId, reason);
  }

  @Post('parked/:key/replay')
  @HttpCode(200)
  @UseGuards(LabModeGuard, CurrentDatabaseGuard)
  replay(@Param('key') key: string, @Body({ schema: replaySchema }) body: { key?: string }): Promise<ResolvedKey> {
    return this.deadLetters.resolve(body.key ?? key, 'replay');
  }

  @Post('parked/:key/discard')
  @HttpCode(200)
  @UseGuards(LabModeGuard, CurrentDatabaseGuard)
  discard(
    @Param('key') key: string,
    @Body({ schema: discardSchema }) body: { key?: string; reason: string },
  ): Promise<ResolvedKey> {
    return this.deadLetters.resolve(body.key ?? key, 'discard', body.reason);
  }

  @Post('seat-map/rebuild')
  @HttpCode(202)
  @UseGuards(LabModeGuard)
  async rebuildSeatMap(): Promise<object> {
    await this.seatMap.rebuild();
    return {};
  }
}
