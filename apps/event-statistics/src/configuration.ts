import { giveWayFields, groupFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

const service = serviceFields(3006);

export const configurationSchema = z.object({
  ...service,
  ...groupFields('event-statistics'),
  ...giveWayFields,
  DATABASE_URL: service.DATABASE_URL.optional().describe(
    'URL of the PostgreSQL database, from which the earlier orders are counted again if the brokers lose their data.',
  ),
});

export type Configuration = z.infer<typeof configurationSchema>;
