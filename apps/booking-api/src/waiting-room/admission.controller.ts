import { Body, Controller, Get, Header, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { eventIdSchema, WHOLE_SHOP } from '@seatlog/booking';
import {
  type Admission,
  type AdmissionChange,
  admissionChangeSchema,
  type ShopAdmission,
  shopAdmissionChangeSchema,
} from '@seatlog/contracts';
import { CONFIGURATION } from '@seatlog/service/nest';
import { sumOf } from '@seatlog/waiting-room';
import { InLane } from '../http/lanes.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { type PaceConfiguration, paceDefaults } from './pace-defaults.ts';
import { QueueAdmissionService } from './queue-admission.service.ts';
import { QueueLogService } from './queue-log.service.ts';

/** Short, so that the operator soon sees the effect of a change. */
const RATE_WINDOW_MS = 10_000;

/** Lets the console set the pace, or pause. Its requests do not wait in the line, because they matter most in an overload. */
@ApiExcludeController()
@Controller()
@UseGuards(OperatorGuard)
export class AdmissionController {
  constructor(
    private readonly admission: QueueAdmissionService,
    private readonly log: QueueLogService,
    @Inject(CONFIGURATION)
    private readonly configuration: PaceConfiguration,
  ) {}

  @Get('events/:id/admission')
  @InLane('express')
  @Header('cache-control', 'no-store')
  read(@Param('id', { schema: eventIdSchema }) eventId: string): Admission {
    const queue = this.log.queueOf(eventId);
    const { pace: defaultPace, maxPace: defaultMaxPace } = paceDefaults(this.configuration);
    const defaults = { defaultPace, defaultMaxPace };
    const { control } = this.log.rooms.of(eventId).setting;
    if (queue === undefined) return { ...control, ...defaults, queue: null };
    const { waiting, lastRound, history } = queue;
    const admittedPerSecond = queue.admittedPerSecond(Date.now(), RATE_WINDOW_MS);
    const { perSecond: pace = 0, limit = null } = lastRound?.pace ?? {};
    return { ...control, ...defaults, queue: { waiting, admittedPerSecond, pace, limit, history: history.points } };
  }

  @Post('events/:id/admission')
  @InLane('express')
  @HttpCode(200)
  async change(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: admissionChangeSchema }) change: AdmissionChange,
  ): Promise<Admission> {
    await this.admission.control(eventId, change);
    return this.read(eventId);
  }

  @Get('admission')
  @InLane('express')
  @Header('cache-control', 'no-store')
  readShop(): ShopAdmission {
    // Throws until the topic has been read.
    this.log.queueOf(WHOLE_SHOP);
    const { setting, queues, waiting, lastPace, history } = this.log.rooms.shopCapacity;
    const defaults = { defaultPace: paceDefaults(this.configuration).shopPace, defaultMaxPace: null };
    const admittedPerSecond = sumOf(queues.values(), (queue) => queue.admittedPerSecond(Date.now(), RATE_WINDOW_MS));
    const { perSecond: pace = 0, limit = null } = lastPace ?? {};
    const queue = queues.size === 0 ? null : { waiting, admittedPerSecond, pace, limit, history: history.points };
    return { ...setting.control, ...defaults, queues: queues.size, queue };
  }

  @Post('admission')
  @InLane('express')
  @HttpCode(200)
  async changeShop(@Body({ schema: shopAdmissionChangeSchema }) change: AdmissionChange): Promise<ShopAdmission> {
    await this.admission.control(WHOLE_SHOP, change);
    return this.readShop();
  }
}
