import { currencySchema } from '@seatlog/booking';
import { z } from 'zod';

const instantSchema = z.iso.datetime();

export const eventSchema = z
  .object({
    eventId: z.string(),
    name: z.string(),
    venue: z.object({ name: z.string(), address: z.string().optional() }).nullable(),
    timeZone: z.string().meta({ description: "The venue's time zone", examples: ['Europe/Berlin'] }),
    startsAt: instantSchema,
    endsAt: instantSchema.nullable(),
    saleStartsAt: instantSchema.nullable(),
    saleEndsAt: instantSchema,
    refundableUntil: instantSchema,
    currency: currencySchema,
    seats: z.int(),
    priceFrom: z.int().nullable(),
    maxSeatsPerOrder: z.int(),
    test: z.boolean().meta({ description: 'Allows load tests. Orders reach no real payment provider or mail server.' }),
  })
  .meta({ id: 'Event' });

export const eventsSchema = z.array(eventSchema).meta({ id: 'Events' });
