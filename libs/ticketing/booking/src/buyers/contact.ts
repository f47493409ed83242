/** The name and the e-mail address of a buyer. They never enter a record or a token, so that they can be erased. */
import { z } from 'zod';

const MAX_NAME_LENGTH = 200;
/** The limit of SMTP. */
const MAX_EMAIL_LENGTH = 254;

export interface Contact {
  readonly name: string | null;
  readonly email: string | null;
}

/** They come with copied text, and some reverse the text that follows. Joiners stay, because scripts need them. */
const INVISIBLE = /[\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;
const ADDRESS = /^[^\s\p{C}@<>()[\],;:"\\]+@[\p{L}\p{M}\p{N}-]+(\.[\p{L}\p{M}\p{N}-]+)+$/u;

const clean = (text: string): string => text.replace(INVISIBLE, '').replace(/\s+/g, ' ').trim().normalize('NFC');

const nameSchema = z
  .string()
  .overwrite(clean)
  .max(MAX_NAME_LENGTH, `has more than ${MAX_NAME_LENGTH} characters`)
  .refine((name) => !/[\p{Cc}\p{Cs}]/u.test(name), 'contains control characters');

export const emailSchema = z
  .string()
  .overwrite(clean)
  .max(MAX_EMAIL_LENGTH, { error: `has more than ${MAX_EMAIL_LENGTH} characters`, abort: true })
  .refine((email) => email === '' || ADDRESS.test(email), 'must be one address, such as anna@example.org');

/** Fields of an order. Empty text and null mean the same as a missing field. */
export const contactFields = {
  name: nameSchema
    .nullish()
    .meta({ description: 'Name on the tickets: any printable text', examples: ['Anna Müller'] }),
  email: emailSchema.nullish().meta({ description: 'Receives the tickets', examples: ['anna@example.org'] }),
};

/** Returns null if the order has neither field. */
export function contactOf(order: { readonly [Field in keyof Contact]?: string | null | undefined }): Contact | null {
  return order.name || order.email ? { name: order.name || null, email: order.email || null } : null;
}

/** Removes case and accents, so that a search for `muller` finds `Müller`. */
export function searchForm(text: string): string {
  return clean(text).normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase().replaceAll('ß', 'ss').replaceAll('’', "'");
}
