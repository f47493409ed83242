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

/** Lets the console pause or limit admission. Its requests do not wait in the line, because they matter most in an overload. */
@ApiExcludeController()
@Controller('events/:id/admission')
@UseGuards(OperatorGuard)
export class AdmissionController {
  constructor(
    private readonly admission: QueueAdmissionService,
    private readonly log: QueueLogService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'WAITING_ROOM_MAX_PACE'>,
  ) {}

  @Get()
  @InLane('express')
  @Header('cache-control', 'no-store')
  read(@Param('id', { schema: eventIdSchema }) eventId: string): Admission {
    const queue = this.log.queueOf(eventId);
    const defaultMaxPace = this.configuration.WAITING_ROOM_MAX_PACE || null;
    if (queue === undefined) return { isPaused: false, maxPace: null, defaultMaxPace, queue: null };
    const admittedPerSecond = queue.admittedPerSecond(Date.now(), RATE_WINDOW_MS);
    return { ...queue.control, defaultMaxPace, queue: { waiting: queue.waiting, admittedPerSecond } };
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
