import { Body, Controller, Get, Headers, Inject, NotFoundException, Patch } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type ApiSwitches, apiSwitchesSchema } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { InLane } from '../http/lanes.ts';
import { SwitchesService } from './switches.service.ts';

/** The settings of the control room. Only for an operator. */
@ApiExcludeController()
@Controller('lab/switches')
export class SwitchesController {
  constructor(
    private readonly switches: SwitchesService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'OPERATOR_SECRET'>,
  ) {}

  @Get()
  @InLane('express')
  read(@Headers('authorization') authorization?: string): Promise<ApiSwitches> {
    return this.change({}, authorization);
  }

  @Patch()
  @InLane('express')
  async change(
    @Body({ schema: apiSwitchesSchema }) switches: ApiSwitches,
    @Headers('authorization') authorization?: string,
  ): Promise<ApiSwitches> {
    this.#requireOperator(authorization);
    await this.switches.changeEverywhere(switches);
    return this.switches.current;
  }

  /** For the other API processes. */
  @Patch('process')
  @InLane('express')
  changeProcess(
    @Body({ schema: apiSwitchesSchema }) switches: ApiSwitches,
    @Headers('authorization') authorization?: string,
  ): ApiSwitches {
    this.#requireOperator(authorization);
    return this.switches.changeHere(switches);
  }

  #requireOperator(authorization: string | undefined): void {
    if (!hasBearerSecret(authorization, this.configuration.OPERATOR_SECRET)) throw new NotFoundException();
  }
}
