import { z } from 'zod';

/** One line of text. Tickets and mails show it after its label. */
export function detailText(label: string, maxLength: number): z.ZodOptional<z.ZodNullable<z.ZodString>> {
  const isPrintable = (text: string): boolean => !/[\p{Cc}\p{Cs}]/u.test(text);
  return z.string().trim().max(maxLength).refine(isPrintable, 'contains control characters').nullish().describe(label);
}

/** One of a few texts. Prefer it to `detailText`, because a buyer cannot type anything personal into it. */
export function detailChoice(
  label: string,
  choices: readonly string[],
): z.ZodOptional<z.ZodNullable<z.ZodEnum<Record<string, string>>>> {
  return z.enum(choices).nullish().describe(label);
}

/**
 * Your own fields of an order, which go from the request through the log and the database to the ticket
 * (docs/reference/extending.md). They must not be personal, because the log cannot erase them. Each is `nullish`,
 * because earlier records lack it.
 */
export const orderDetailFields = {} satisfies Record<string, z.ZodOptional<z.ZodNullable>>;

type Fields = typeof orderDetailFields;
export type OrderDetails = { readonly [Name in keyof Fields]?: z.output<Fields[Name]> };

/** Returns only the details of a request, a record or an order. */
export function detailsOf(order: OrderDetails): OrderDetails {
  return Object.fromEntries(Object.keys(orderDetailFields).map((name) => [name, order[name as keyof Fields]]));
}

interface DeclaredDetail {
  readonly name: string;
  readonly label: string;
  /** How the form asks for it. Null for any schema but a text or a choice, whose value only programs can send. */
  readonly input: { readonly choices?: string[]; readonly maxLength?: number } | null;
}

/** The names that a request, a record or an order has already. A field named `email` would put addresses into the log. */
const TAKEN_NAMES = `address basketToken createdAt currency dispute email epoch event eventId expectedTotal hasEmail id
  idempotencyKey isSessionDerived lockedUntil name occurredAt orderId orderSeats origin payment paymentReference price
  reason reservationId resumption seatId seats sessionId settledAt status tickets timer type userId venue
  version`.split(/\s+/);

const schemas: Readonly<Record<string, z.ZodOptional<z.ZodNullable>>> = orderDetailFields;

export const declaredDetails: readonly DeclaredDetail[] = Object.entries(schemas).map(([name, schema]) => {
  if (TAKEN_NAMES.includes(name))
    throw new Error(`An order has a field "${name}" already. Give yours another name in order-details.ts.`);
  return { name, label: schema.description ?? name, input: inputFor(schema.unwrap().unwrap()) };
});

function inputFor(schema: z.core.$ZodType): DeclaredDetail['input'] {
  if (schema instanceof z.ZodEnum) return { choices: schema.options.map(String) };
  if (schema instanceof z.ZodString) return schema.maxLength === null ? {} : { maxLength: schema.maxLength };
  return null;
}

/** The fields of a record. They take any text, so that an accepted order stays valid when its choice is removed. */
export const recordedDetailFields = Object.fromEntries(
  declaredDetails.map(({ name, label, input }) => [
    name,
    input === null ? schemas[name] : z.string().nullish().describe(label),
  ]),
) as unknown as Fields;

/** Returns an empty text if the order lacks the detail. */
export function formatDetail(order: OrderDetails, name: string): string {
  const value: unknown = order[name as keyof Fields] ?? '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Returns a line such as `Interval drink: Water` for each detail that the order has. */
export function describeDetails(order: OrderDetails): string[] {
  return declaredDetails.flatMap(({ name, label }) => {
    const text = formatDetail(order, name);
    return text === '' ? [] : [`${label}: ${text}`];
  });
}
