import { Body, Controller, Get, Header, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { eventIdSchema } from '@seatlog/booking';
import { type Admission, type AdmissionChange, admissionChangeSchema } from '@seatlog/contracts';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { InLane } from '../http/lanes.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { QueueAdmissionService } from './queue-admission.service.ts';
import { QueueLogService } from './queue-log.service.ts';

/** Short, so that the operator soon sees the effect of a change. */
const RATE_WINDOW_MS = 10_000;

/** Lets the console set the pace, or pause. Its requests do not wait in the line, because they matter most in an overload. */
@ApiExcludeController()
@Controller('events/:id/admission')
@UseGuards(OperatorGuard)
export class AdmissionController {
  constructor(
    private readonly admission: QueueAdmissionService,
    private readonly log: QueueLogService,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'WAITING_ROOM_PACE' | 'WAITING_ROOM_MAX_PACE'>,
  ) {}

  @Get()
  @InLane('express')
  @Header('cache-control', 'no-store')
  read(@Param('id', { schema: eventIdSchema }) eventId: string): Admission {
    const queue = this.log.queueOf(eventId);
    const { WAITING_ROOM_PACE, WAITING_ROOM_MAX_PACE } = this.configuration;
    const defaults = { defaultPace: WAITING_ROOM_PACE || null, defaultMaxPace: WAITING_ROOM_MAX_PACE || null };
    const { control } = this.log.rooms.of(eventId).setting;
    if (queue === undefined) return { ...control, ...defaults, queue: null };
    const { waiting, lastRound, history } = queue;
    const admittedPerSecond = queue.admittedPerSecond(Date.now(), RATE_WINDOW_MS);
    const { perSecond: pace = 0, limit = null } = lastRound?.pace ?? {};
    return { ...control, ...defaults, queue: { waiting, admittedPerSecond, pace, limit, history: history.points } };
  }

  @Post()
  @InLane('express')
  @HttpCode(200)
  async change(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: admissionChangeSchema }) change: AdmissionChange,
  ): Promise<Admission> {
    await this.admission.control(eventId, change);
    return this.read(eventId);
  }
}
