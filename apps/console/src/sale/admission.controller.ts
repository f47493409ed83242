import { Body, Controller, Get, Header, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import { eventIdSchema } from '@seatlog/booking';
import {
  type Admission,
  type AdmissionChange,
  admissionChangeSchema,
  type ShopAdmission,
  shopAdmissionChangeSchema,
} from '@seatlog/contracts';
import { BookingApi } from '../box-office/booking-api.service.ts';
import { OperatorGuard } from '../http/operator.guard.ts';

/** The operator's settings for the queue of an event, and for the whole shop (Q12). */
@Controller('api')
export class AdmissionController {
  constructor(private readonly api: BookingApi) {}

  @Get('sale/:eventId/admission')
  @Header('cache-control', 'no-store')
  read(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<Admission> {
    return this.api.admission(eventId);
  }

  @Post('sale/:eventId/admission')
  @UseGuards(OperatorGuard)
  @HttpCode(200)
  change(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: admissionChangeSchema }) change: AdmissionChange,
  ): Promise<Admission> {
    return this.api.admission(eventId, change);
  }

  @Get('admission')
  @Header('cache-control', 'no-store')
  readShop(): Promise<ShopAdmission> {
    return this.api.shopAdmission();
  }

  @Post('admission')
  @UseGuards(OperatorGuard)
  @HttpCode(200)
  changeShop(@Body({ schema: shopAdmissionChangeSchema }) change: AdmissionChange): Promise<ShopAdmission> {
    return this.api.shopAdmission(change);
  }
}
