import { BadRequestException, Body, Controller, Get, Headers, HttpCode, Param, Post } from '@nestjs/common';
import { type Order, orderSchema } from '../sale/topics.js';
import { OrdersService, type OrderStatus, type Receipt } from './orders.service.js';

@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  /** Responds with 202 as soon as the order is in the log. The worker decides on it later. */
  @Post()
  @HttpCode(202)
  place(
    @Body({ schema: orderSchema.omit({ id: true }) }) request: Omit<Order, 'id'>,
    @Body() sent: object,
    @Headers('idempotency-key') key: string | undefined,
  ): Promise<Receipt> {
    if (!key) throw new BadRequestException('Send a random Idempotency-Key, and the same one with each retry');
    return this.orders.place(key, request, sent);
  }

  @Get(':id')
  status(@Param('id', { schema: orderSchema.shape.id }) id: string): Promise<OrderStatus> {
    return this.orders.statusOf(id);
  }
}
