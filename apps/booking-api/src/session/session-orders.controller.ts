import { Controller, Get, Header } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { type ListedOrder, listedOrderSchema } from '@seatlog/contracts';
import { z } from 'zod';
import { ApiProblems } from '../http/api-problems.ts';
import { ApiBuyerSession, BuyerSession } from './buyer-session.ts';
import { MAX_LISTED_ORDERS, SessionOrdersService } from './session-orders.service.ts';
import { InLane } from '../http/lanes.ts';

@ApiTags('reservations')
@Controller('reservations')
export class SessionOrdersController {
  constructor(private readonly orders: SessionOrdersService) {}

  @Get()
  @InLane('paying')
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'List the orders of the session',
    description: `The latest ${MAX_LISTED_ORDERS} accepted orders with their tokens, latest first. Includes orders whose response was lost.`,
  })
  @ApiResponse({
    status: 200,
    description: 'Orders',
    standardSchema: z.array(listedOrderSchema).meta({ id: 'SessionOrders' }),
  })
  @ApiBuyerSession()
  @ApiProblems('STATUS_UNAVAILABLE', 'OVERLOADED')
  list(@BuyerSession() sessionId: string): Promise<ListedOrder[]> {
    return this.orders.list(sessionId);
  }
}
