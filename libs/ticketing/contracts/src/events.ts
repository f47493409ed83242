import { currencySchema, seatIdSchema } from '@seatlog/booking';
import { z } from 'zod';

const instantSchema = z.iso.datetime();

/** Who sells the tickets of an event. `website`, `terms` and `privacy` are HTTP addresses. */
export const organiserSchema = z.object({
  name: z.string(),
  email: z.string().optional(),
  phone: z.string().optional(),
  website: z.string().optional(),
  terms: z.string().optional(),
  privacy: z.string().optional(),
  logo: z
    .object({ url: z.string().meta({ description: 'A path of the booking API' }), width: z.int(), height: z.int() })
    .optional(),
});

export type ShownOrganiser = z.infer<typeof organiserSchema>;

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
    cancelledAt: instantSchema.optional().meta({ description: 'Set if the event has been cancelled' }),
    currency: currencySchema,
    seats: z.int(),
    priceFrom: z.int().nullable(),
    maxSeatsPerOrder: z.int(),
    test: z.boolean().meta({ description: 'Allows load tests. Orders reach no real payment provider or mail server.' }),
    description: z.string().optional().meta({ description: 'Plain text with line breaks' }),
    organiser: organiserSchema.optional(),
    requireContact: z.boolean().optional().meta({ description: 'If true, every order needs `name` and `email`' }),
  })
  .meta({ id: 'Event' });

export const eventsSchema = z.array(eventSchema).meta({ id: 'Events' });

export type EventSummary = z.infer<typeof eventSchema>;

/**
 * `GET /api/orders/events` of the console lists the events that `GET /api/orders?event=` accepts: featured ones first, and
 * those that are over last.
 */
export interface OrderEvent extends Pick<EventSummary, 'eventId' | 'name' | 'startsAt' | 'timeZone'> {
  readonly isFeatured: boolean;
}

export const seatListSchema = z
  .object({
    eventId: z.string(),
    currency: currencySchema,
    sources: z.object({ database: z.boolean(), seatLock: z.boolean() }),
    rows: z
      .array(
        z.object({
          section: z.string(),
          row: z.string(),
          price: z.int(),
          from: z.int().meta({ description: 'Number of the first seat' }),
          states: z.string().meta({ description: 'One character per seat: `.` free, `h` held, `s` sold' }),
        }),
      )
      .meta({
        description:
          'Adjacent seats with the same price. The id of a seat is `<eventId>:<section>-<row>-<number>`, such as `gala:A-1-12`.',
      }),
    seats: z
      .array(
        z.object({
          seatId: seatIdSchema,
          section: z.string(),
          row: z.string(),
          number: z.int(),
          price: z.int(),
          state: z.enum(['FREE', 'HELD', 'SOLD']),
        }),
      )
      .optional()
      .meta({ description: 'The same seats one by one, in about 100 bytes each. Missing only with `form=rows`.' }),
  })
  .meta({ id: 'SeatList' });

export type SeatList = z.infer<typeof seatListSchema>;

export const seatListQuerySchema = z.object({
  form: z
    .enum(['full', 'rows'])
    .default('full')
    .meta({ description: '`rows` omits `seats`, which is most of the response' }),
});

export type SeatListForm = z.infer<typeof seatListQuerySchema>['form'];
