import { defineTopic, json, string } from '@seatlog/kafka-client';
import { z } from 'zod';

const order = z.object({ orderId: z.string(), seat: z.string(), payment: z.string() });
const paymentCommand = z.object({ action: z.enum(['capture', 'cancel']), payment: z.string() });

export type Order = z.infer<typeof order>;
export type PaymentCommand = z.infer<typeof paymentCommand>;

/** Keyed by seat, so the orders of a seat are in one partition, and one worker decides on them in turn. */
export const orders = defineTopic({ name: 'minimal-orders', key: string, value: json(order) });

/** Keyed by payment. */
export const paymentCommands = defineTopic({ name: 'minimal-payments', key: string, value: json(paymentCommand) });
