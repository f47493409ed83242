import { BadRequestException, Body, Controller, Get, Headers, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import { orderSchema } from '../sale/topics.js';
import { Backpressure } from './backpressure.js';
import { type OrderRequest, OrdersService, type OrderStatus, type Receipt, requestSchema } from './orders.service.js';

@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  /** Responds with 202 as soon as the order is in the log. The worker decides on it later. */
  @Post()
  @HttpCode(202)
  @UseGuards(Backpressure)
  place(
    @Body({ schema: requestSchema }) request: OrderRequest,
    @Body() body: object,
    @Headers('idempotency-key') key: string | undefined,
  ): Promise<Receipt> {
    if (!key) throw new BadRequestException('Send a random Idempotency-Key, and the same one with each retry');
    return this.orders.place(key, request, body);
  }

  @Get(':id')
  status(@Param('id', { schema: orderSchema.shape.id }) id: string): Promise<OrderStatus> {
    return this.orders.statusOf(id);
  }
}
