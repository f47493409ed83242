/** The settings of an event file. All values arrive as text, so that YAML changes neither `007` nor `22.10`. */
import { DEFAULT_SEATS_PER_ORDER, eventIdSchema, MAX_SEATS_PER_ORDER } from '@seatlog/booking';
import { InputError, invalidValue, parseBoolean, parseInteger } from '@seatlog/runtime';
import { z } from 'zod';
import { parseLabel } from './labels.ts';
import { MAX_LABEL_LENGTH, MAX_PARTS, MAX_SEATS_PER_EVENT, MAX_TEXT_LENGTH } from './limits.ts';
import { parseCoordinate, parseCurrency } from './numbers.ts';
import { parseDescription, parseEmail, parseLink } from './organiser-texts.ts';
import { columnNames } from './seat-columns.ts';
import { parseTimeZone } from './times.ts';

export const EVENT_FILE_VERSION = 1;

/** `type` is what editors accept. */
function value<Value>(type: string | readonly string[], parse: (text: string) => Value) {
  return z
    .string()
    .meta({ type })
    .transform((text, context) => {
      try {
        return parse(text);
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        context.addIssue(error.message);
        return z.NEVER;
      }
    });
}

function words(maxLength: number) {
  return value(['string', 'number'], (text) => {
    const parsed = parseLabel(text, maxLength);
    if (parsed === '') throw invalidValue(text, 'is empty', 'write a text');
    return parsed;
  });
}

const label = words(MAX_LABEL_LENGTH);
const text = words(MAX_TEXT_LENGTH);
const asWritten = value(['string', 'number'], (written) => written);
const integer = (min: number, max: number) => value('integer', (written) => parseInteger(written, { min, max }));
const coordinate = value('number', (written) => parseCoordinate(written, '.'));
const time = z.string().describe("Such as 2027-03-01 20:00: the venue's clock, unless the value has an offset.");
const price = asWritten.describe('In major units, such as 22.50.');
const selectors = z
  .array(words(10 * MAX_TEXT_LENGTH))
  .describe('A category, "Stalls", "Stalls/A-C" or "Stalls/A/1-4, 12a".');
const sectionId = z
  .string()
  .regex(/^[A-Za-z0-9]{1,12}$/, 'use up to 12 letters and digits')
  .describe("The section's part of the seat ids. Default: derived from the name. Set it to rename a section.");

const sectionSchema = z.strictObject({
  name: label,
  id: sectionId.optional(),
  rows: asWritten.optional().describe('A number of rows, or their labels from the front, such as "A-H, J".'),
  seats: asWritten
    .optional()
    .describe('A number of seats per row, or their labels from the left, such as "1-12, 12a".'),
  frontRows: z
    .array(integer(1, MAX_SEATS_PER_EVENT))
    .optional()
    .describe('Seats of the first rows, if these are shorter.'),
  aisles: z
    .array(integer(-1000, 1000))
    .max(100)
    .optional()
    .describe('Distances from the middle of each row, in seats.'),
  category: label.optional().describe('Default: the name.'),
  price: price.optional(),
});

const standingSchema = z.strictObject({
  name: label,
  id: sectionId.optional(),
  capacity: integer(1, MAX_SEATS_PER_EVENT),
  price: price.optional(),
  area: z
    .strictObject({ x: coordinate, y: coordinate, width: coordinate, height: coordinate })
    .optional()
    .describe("Its place on the plan. Default: the plan's rectangle with the same text."),
});

const link = value('string', parseLink);

const organiserSchema = z.strictObject({
  name: text,
  email: value('string', parseEmail).optional(),
  phone: label.optional(),
  website: link.optional(),
  terms: link.optional().describe('Address of the terms of sale, such as https://example.org/terms.'),
  privacy: link.optional().describe('Address of the privacy policy.'),
  logo: z.string().optional().describe('A PNG or JPEG file, relative to this file.'),
});

export const eventFileSchema = z
  .strictObject({
    $schema: z.string().optional(),
    version: integer(1, EVENT_FILE_VERSION).optional().describe('Version of this format. Default: 1.'),
    id: eventIdSchema.describe('Part of URLs and seat ids. It cannot be changed.'),
    name: text.describe('The title that buyers see.'),
    venue: z.strictObject({ name: text, address: text.optional() }).optional().describe('Where the event takes place.'),
    description: value('string', parseDescription).optional().describe('Plain text. Line breaks are kept.'),
    organiser: organiserSchema
      .optional()
      .describe('Who sells the tickets. The shop, the tickets and the mails show it.'),
    timeZone: value('string', parseTimeZone).describe("The venue's time zone, such as Europe/Berlin."),
    startsAt: time,
    endsAt: time.optional().describe('The event leaves the shop then. Default: 12 hours after the start.'),
    saleStartsAt: time.optional().describe('Start of the sale. Default: at once.'),
    saleEndsAt: time.optional().describe('End of the sale, at the latest at the end of the event. Default: the start.'),
    refundableUntil: time
      .optional()
      .describe('Until then, buyers can return tickets. A time in the past means no refunds. Default: the start.'),
    currency: value('string', parseCurrency).describe('A code of ISO 4217, such as EUR.'),
    plan: z.string().optional().describe('A pretix seating plan or a CSV file, relative to this file.'),
    drawing: z
      .string()
      .optional()
      .describe('A pretix plan whose shapes and colours are used with the seats of a CSV file.'),
    columns: z
      .strictObject(Object.fromEntries(columnNames.map((name) => [name, label.optional()])))
      .optional()
      .describe('Headings of the CSV file, if they are unusual, as in { seat: Chair }.'),
    sections: z
      .array(sectionSchema)
      .max(MAX_PARTS)
      .optional()
      .describe('From the stage to the back. With a plan, only their names, ids and aisles.'),
    stage: z
      .strictObject({ x: coordinate, y: coordinate })
      .optional()
      .describe(
        'The best seats are nearest to this point. Default: the shape of the plan that is labelled as the stage.',
      ),
    categories: z.record(z.string(), label).optional().describe('New names for the categories of the plan.'),
    prices: z
      .record(z.string(), price)
      .optional()
      .describe('By category, or by seats such as "Stalls/A/1-4". They replace those of the plan.'),
    standing: z
      .array(standingSchema)
      .max(MAX_PARTS)
      .optional()
      .describe('Areas without seats. Buyers choose only a number of places.'),
    blocked: selectors
      .optional()
      .describe('Seats that are not for sale: a category, "Stalls", "Stalls/A-C" or "Stalls/A/1-4".'),
    flags: z
      .strictObject({
        wheelchair: selectors.optional(),
        companion: selectors.optional(),
        restrictedView: selectors.optional(),
      })
      .optional()
      .describe('Marks on the map and the tickets. "Best available" never picks wheelchair or companion places.'),
    maxSeatsPerOrder: integer(1, MAX_SEATS_PER_ORDER)
      .optional()
      .describe(
        `At most ${MAX_SEATS_PER_ORDER}. Default: ${DEFAULT_SEATS_PER_ORDER}. More also raises lower limits per buyer to this number.`,
      ),
    requireContact: value('boolean', parseBoolean)
      .optional()
      .describe("Every order needs the buyer's name and e-mail address. Default: false."),
    test: value('boolean', parseBoolean)
      .optional()
      .describe('Allows load tests and ghost buyers, and uses no real payments or mail. Default: false.'),
  })
  .meta({ title: 'Seatlog event' });

export type EventSettings = z.infer<typeof eventFileSchema>;

/** The JSON Schema for editors. */
export function eventJsonSchema(): object {
  return z.toJSONSchema(eventFileSchema, { io: 'input', target: 'draft-7' });
}
