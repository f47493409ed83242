import { defineTopic, json, string } from '@seatlog/kafka-client';
import { z } from 'zod';
import { config } from './config.js';

/** The worker retries every error of the database, so this must refuse whatever PostgreSQL would refuse. */
export const orderSchema = z.object({
  id: z.string().regex(/^[0-9a-f]{32}$/),
  seat: z.string().regex(/^[A-Z]{1,2}[1-9]\d{0,3}$/, 'expected a seat such as A1'),
  buyer: z.email().max(254),
});

const decisionSchema = orderSchema.extend({ status: z.enum(['CONFIRMED', 'REJECTED']) });

export type Order = z.infer<typeof orderSchema>;
export type Decision = z.infer<typeof decisionSchema>;

/** Keyed by seat, so the orders of a seat are in one partition, where one worker reads them in order. */
export const orders = defineTopic({ name: `${config.SALE}.orders`, key: string, value: json(orderSchema) });

/** For your other services, such as mail. A decision can appear twice, so they must skip an id that they have seen. */
export const decisions = defineTopic({ name: `${config.SALE}.decisions`, key: string, value: json(decisionSchema) });
