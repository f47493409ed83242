import { Body, Controller, Get, HttpCode, Patch, Post, UseGuards } from '@nestjs/common';
import {
  type ControlAction,
  controlActionSchema,
  type ControlRoom,
  type SaleSettings,
  saleSettingsSchema,
} from '@seatlog/contracts';
import { LabModeGuard } from '../http/lab-mode.guard.ts';
import { StageService } from '../stage/stage.service.ts';
import { StreamService } from '../stream/stream.service.ts';
import { ControlService } from './control.service.ts';

const INTERVAL_MS = 1000;

@Controller('api/control')
@UseGuards(LabModeGuard)
export class ControlController {
  constructor(
    private readonly room: ControlService,
    private readonly stage: StageService,
    stream: StreamService,
  ) {
    stream.poll('control', INTERVAL_MS, () => room.read());
  }

  @Get()
  read(): Promise<ControlRoom> {
    return this.room.read();
  }

  @Patch('settings')
  change(@Body({ schema: saleSettingsSchema }) settings: SaleSettings): Promise<SaleSettings> {
    return this.stage.request('PATCH', '/control/settings', settings);
  }

  @Post('actions')
  @HttpCode(200)
  act(@Body({ schema: controlActionSchema }) action: ControlAction): Promise<object> {
    return this.stage.request('POST', '/control/actions', action);
  }
}
