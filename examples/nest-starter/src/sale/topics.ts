import { defineTopic, json, string } from '@seatlog/kafka-client';
import { z } from 'zod';
import { config } from './config.js';

const MAX_SEATS = 4;

/** The orders in the log lack a new field. So give it a default, or make it `.nullish()` if its column allows NULL. */
export const orderSchema = z.object({
  id: z.string().regex(/^[0-9a-f]{32}$/),
  buyer: z.email().max(254),
  seats: z
    .array(z.string().regex(/^[A-Z]{1,2}[1-9]\d{0,3}$/, 'expected a seat such as A1'))
    .min(1)
    .max(MAX_SEATS)
    .refine((seats) => new Set(seats).size === seats.length, 'expected each seat once'),
  /** The id of the PaymentIntent that holds the money. */
  payment: z.string(),
});

/** An order is confirmed or rejected once. A confirmed order is cancelled if its capture fails. */
const statusSchema = z.enum(['CONFIRMED', 'REJECTED', 'CANCELLED']);
const decisionSchema = orderSchema.extend({ status: statusSchema, messageId: z.uuid() });

export type Order = z.infer<typeof orderSchema>;
export type Status = z.infer<typeof statusSchema>;
export type DecidedOrder = Order & { status: Status };
export type Decision = z.infer<typeof decisionSchema>;

/** Both topics have the id of the order as their key. So the records of an order are read one after the other. */
export const orders = defineTopic({ name: `${config.SALE}.orders`, key: string, value: json(orderSchema) });

/** Each change of an order's status. A record can appear twice, with the same `messageId`. */
export const decisions = defineTopic({ name: `${config.SALE}.decisions`, key: string, value: json(decisionSchema) });

/** The set-up creates these. Each topic has a dead letter topic, `.dlq`, for the records that a consumer cannot process. */
export const topicNames = [orders, decisions].flatMap(({ name }) => [name, `${name}.dlq`]);

export const groups = {
  worker: `${config.SALE}.worker`,
  locks: `${config.SALE}.locks`,
  payments: `${config.SALE}.payments`,
};
