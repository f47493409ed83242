import { Body, Controller, Get, Header, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import { eventIdSchema } from '@seatlog/booking';
import { type Admission, type AdmissionChange, admissionChangeSchema } from '@seatlog/contracts';
import { BookingApi } from '../box-office/booking-api.service.ts';
import { OperatorGuard } from '../http/operator.guard.ts';

/** The operator's pause and limit for the queue of an event (Q12). */
@Controller('api/sale/:eventId/admission')
export class AdmissionController {
  constructor(private readonly api: BookingApi) {}

  @Get()
  @Header('cache-control', 'no-store')
  read(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<Admission> {
    return this.api.admission(eventId);
  }

  @Post()
  @UseGuards(OperatorGuard)
  @HttpCode(200)
  change(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: admissionChangeSchema }) change: AdmissionChange,
  ): Promise<Admission> {
    return this.api.admission(eventId, change);
  }
}
