import { Body, Controller, Get, Header, HttpCode, Param, Post, Put } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { eventIdSchema, type ProblemCode } from '@seatlog/booking';
import {
  basketRequestSchema,
  basketSchema,
  currentBasketSchema,
  extensionRequestSchema,
  extensionSchema,
  type Basket,
  type BasketRequest,
  type CurrentBasket,
  type Extension,
} from '@seatlog/contracts';
import type { z } from 'zod';
import { ApiProblems } from '../http/api-problems.ts';
import { ClientAddress } from '../http/client-address.ts';
import { InLane } from '../http/lanes.ts';
import { ApiBuyerSession, BuyerSession } from '../session/buyer-session.ts';
import { BasketService } from './basket.service.ts';

/** The problems of every route that holds seats, and those of this one. */
export const ApiHoldProblems = (...own: readonly ProblemCode[]): MethodDecorator =>
  ApiProblems(
    'VALIDATION',
    'BODY_TOO_LARGE',
    'UNSUPPORTED_MEDIA_TYPE',
    'PLACE_REQUIRED',
    'NOT_FOUND',
    'SALE_NOT_STARTED',
    'SALE_ENDED',
    ...own,
    'BASKET_GONE',
    'PURCHASE_LIMIT_REACHED',
    'HOLD_LIMIT_REACHED',
    'OVERLOADED',
    'SEAT_MAP_WARMING',
    'SEAT_LOCK_UNAVAILABLE',
    'WAITING_ROOM_UNAVAILABLE',
    'SHUTTING_DOWN',
  );

@ApiTags('baskets')
@Controller('events/:id/basket')
export class BasketsController {
  constructor(private readonly baskets: BasketService) {}

  @Get()
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'Get the basket of the session',
    description: 'Without a basket, `token` is null. `challenges` lists the ids of orders that wait for 3-D Secure.',
  })
  @ApiResponse({
    status: 200,
    description: 'Basket',
    standardSchema: currentBasketSchema.meta({ id: 'CurrentBasket' }),
  })
  @ApiBuyerSession()
  @ApiProblems(
    'VALIDATION',
    'NOT_FOUND',
    'OVERLOADED',
    'SEAT_MAP_WARMING',
    'SEAT_LOCK_UNAVAILABLE',
    'WAITING_ROOM_UNAVAILABLE',
  )
  read(
    @BuyerSession() sessionId: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
  ): Promise<CurrentBasket> {
    return this.baskets.read(sessionId, eventId);
  }

  @Put()
  @ApiOperation({
    summary: 'Hold seats before paying',
    description:
      'Replaces the contents of the basket: free seats are held, and those of other buyers are listed in `refused`. An empty ' +
      'list releases all seats. Without a token, the request continues the basket of the session, or creates one.',
  })
  @ApiResponse({ status: 200, description: 'Basket', standardSchema: basketSchema.meta({ id: 'Basket' }) })
  @ApiBuyerSession()
  @ApiHoldProblems()
  put(
    @BuyerSession() sessionId: string,
    @ClientAddress() address: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: basketRequestSchema }) body: BasketRequest,
  ): Promise<Basket> {
    return this.baskets.put({ sessionId, address, eventId, ...body });
  }

  // A buyer whose order is refused in an overload must be able to keep the seats until the retry.
  @Post('extension')
  @InLane('express')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Extend the hold of a basket',
    description: 'Possible ten times. A payment that fails with less than a minute left also uses one extension.',
  })
  @ApiResponse({ status: 200, description: 'Extended', standardSchema: extensionSchema.meta({ id: 'Extension' }) })
  @ApiBuyerSession()
  @ApiProblems(
    'VALIDATION',
    'BODY_TOO_LARGE',
    'UNSUPPORTED_MEDIA_TYPE',
    'NOT_FOUND',
    'SALE_ENDED',
    'BASKET_GONE',
    'NO_EXTENSION_LEFT',
    'OVERLOADED',
    'SEAT_LOCK_UNAVAILABLE',
    'WAITING_ROOM_UNAVAILABLE',
    'SHUTTING_DOWN',
  )
  extend(
    @BuyerSession() sessionId: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Body({ schema: extensionRequestSchema }) { token }: z.infer<typeof extensionRequestSchema>,
  ): Promise<Extension> {
    return this.baskets.extend(sessionId, eventId, token);
  }
}
