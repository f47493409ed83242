import { Body, Controller, Get, HttpCode, Param, Post, Put, Query, UseGuards } from '@nestjs/common';
import { type StageAction, type StageProcess, type StageRequest, stageRequestSchema } from '@seatlog/view-contracts';
import { type GhostBuyers, ghostBuyersSchema, type GhostCrowd } from '@seatlog/contracts';
import { LabModeGuard } from '../http/lab-mode.guard.ts';
import { StageService } from './stage.service.ts';

const queryOf = (eventId: string | undefined): string =>
  eventId === undefined ? '' : `?eventId=${encodeURIComponent(eventId)}`;

@Controller('api/stage')
@UseGuards(LabModeGuard)
export class StageController {
  constructor(private readonly stage: StageService) {}

  @Get('processes')
  processes(): Promise<readonly StageProcess[]> {
    return this.stage.processes();
  }

  @Post('processes/:name')
  @HttpCode(200)
  act(@Param('name') name: string, @Body({ schema: stageRequestSchema }) request: StageRequest): Promise<StageAction> {
    return this.stage.act(name, request);
  }

  @Put('crowd')
  sendCrowd(@Query('eventId') eventId?: string): Promise<GhostCrowd> {
    return this.stage.request('PUT', `/crowd${queryOf(eventId)}`, {});
  }

  @Get('ghosts')
  ghostBuyers(@Query('eventId') eventId?: string): Promise<GhostBuyers> {
    return this.stage.request('GET', `/ghosts${queryOf(eventId)}`);
  }

  /** Omitted shares keep their values. With `eventId`, the buyers move to that test event. */
  @Put('ghosts')
  setGhostBuyers(
    @Body({ schema: ghostBuyersSchema }) settings: GhostBuyers,
    @Query('eventId') eventId?: string,
  ): Promise<GhostBuyers> {
    return this.stage.request('PUT', `/ghosts${queryOf(eventId)}`, settings);
  }
}
