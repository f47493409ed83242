import { Body, Controller, HttpCode, Param, Post } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { eventIdSchema } from '@seatlog/booking';
import { type BestSeats, type BestSeatsRequest, bestSeatsRequestSchema, bestSeatsSchema } from '@seatlog/contracts';
import { ClientAddress } from '../http/client-address.ts';
import { ApiBuyerSession, BuyerSession } from '../session/buyer-session.ts';
import { ApiHoldProblems } from './baskets.controller.ts';
import { BestSeatsService } from './best-seats.service.ts';

@ApiTags('baskets')
@Controller('events/:id/basket/best')
export class BestSeatsController {
  constructor(private readonly bestSeats: BestSeatsService) {}

  @Post()
  @HttpCode(200)
  @ApiOperation({
    summary: 'Hold the best available seats, or standing places',
    description:
      'The picked seats replace the contents of the basket, except for `keep`. `together` is false if no neighbours were ' +
      'free. Standing places are picked if `section` names a standing room.',
  })
  @ApiResponse({ status: 200, description: 'Basket', standardSchema: bestSeatsSchema.meta({ id: 'BestSeats' }) })
  @ApiBuyerSession()
  @ApiHoldProblems('NO_SEATS_AVAILABLE')
  pick(
    @BuyerSession() sessionId: string,
    @ClientAddress() address: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: bestSeatsRequestSchema }) body: BestSeatsRequest,
  ): Promise<BestSeats> {
    return this.bestSeats.pick({ sessionId, address, eventId, ...body });
  }
}
