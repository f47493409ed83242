import { defineTopic, json, string } from '@seatlog/kafka-client';
import { z } from 'zod';
import { config } from './config.js';

/** The orders in the log lack a new field. So give it a default, or make it `.nullish()` if its column allows NULL. */
export const orderSchema = z.object({
  id: z.string().regex(/^[0-9a-f]{32}$/),
  seat: z.string().regex(/^[A-Z]{1,2}[1-9]\d{0,3}$/, 'expected a seat such as A1'),
  buyer: z.email().max(254),
});

const statusSchema = z.enum(['CONFIRMED', 'REJECTED']);
const decisionSchema = orderSchema.extend({ status: statusSchema, messageId: z.uuid() });

export type Order = z.infer<typeof orderSchema>;
export type Status = z.infer<typeof statusSchema>;
export type DecidedOrder = Order & { status: Status };
export type Decision = z.infer<typeof decisionSchema>;

/** Keyed by seat, so the orders of a seat are in one partition, where one worker reads them in order. */
export const orders = defineTopic({ name: `${config.SALE}.orders`, key: string, value: json(orderSchema) });

/** For your other services, such as mail. A message can appear twice, so skip a `messageId` that you have seen. */
export const decisions = defineTopic({ name: `${config.SALE}.decisions`, key: string, value: json(decisionSchema) });

/** The set-up creates these. Each topic has a dead letter topic, `.dlq`, for the records that a consumer cannot process. */
export const topicNames = [orders, decisions].flatMap(({ name }) => [name, `${name}.dlq`]);
