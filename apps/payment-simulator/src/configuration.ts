import { paymentFields, simulatorSettingsSchema } from '@seatlog/payments';
import { errorMessage, parseJson } from '@seatlog/runtime';
import { field, serviceFields } from '@seatlog/service';
import { z } from 'zod';

const { LOG_LEVEL, HTTP_HOST, HTTP_PORT, SEATLOG_PARENT_PID } = serviceFields(8084);
const { PAYMENT_SIMULATOR_SECRET, PAYMENT_RATE_LIMIT } = paymentFields;

const json = z.string().transform((text, context): unknown => {
  try {
    return parseJson(text, 'is not valid JSON');
  } catch (error) {
    context.addIssue({ code: 'custom', message: errorMessage(error) });
    return z.NEVER;
  }
});

export const configurationSchema = z.object({
  LOG_LEVEL,
  HTTP_HOST,
  HTTP_PORT,
  SEATLOG_PARENT_PID,
  PAYMENT_SIMULATOR_SECRET,
  PAYMENT_RATE_LIMIT,
  PAYMENT_SIMULATOR_FOLDER: field.path.describe('Folder in which the simulated provider stores its payments.'),
  PAYMENT_SIMULATOR_FSYNC: field.boolean
    .default(true)
    .describe('Whether the simulated provider syncs each payment to the disk. seatlog load --no-fsync turns it off.'),
  PAYMENT_SIMULATOR_SETTINGS: json
    .pipe(simulatorSettingsSchema)
    .optional()
    .describe('Latency and faults of the simulated provider at its start, as JSON such as {"latencyMs":800}.'),
  PAYMENT_SIMULATOR_PUBLIC_URL: field.baseUrl
    .optional()
    .describe('Address of the simulated provider for browsers, if it differs from the one that the booking API calls.'),
  WARM_UP_ORDERS: field
    .integer({ min: 0 })
    .default(1500)
    .describe('Number of orders with which the service warms up when it starts, without storing them, or 0 for none.'),
  PAYMENT_WEBHOOK_URL: field.httpUrl
    .optional()
    .describe('URL to which the simulated provider sends webhooks: /webhooks/payments of the booking API.'),
});
