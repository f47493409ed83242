/** Parses what an event file says about its organiser. Each function throws an `InputError`. */
import { emailSchema } from '@seatlog/booking';
import { invalidValue } from '@seatlog/runtime';
import { parseLabel } from './labels.ts';
import { MAX_DESCRIPTION_LENGTH, MAX_LINK_LENGTH } from './limits.ts';

/** Keeps the line breaks, with at most one empty line between paragraphs. */
export function parseDescription(text: string): string {
  const lines = text.split(/\r\n|[\n\r\u2028\u2029]/).map((line) => parseLabel(line, MAX_DESCRIPTION_LENGTH));
  const description = lines
    .join('\n')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trim();
  if (description === '') throw invalidValue(text, 'is empty', 'write a text');
  if (description.length <= MAX_DESCRIPTION_LENGTH) return description;
  throw invalidValue(description, 'is too long', `use at most ${MAX_DESCRIPTION_LENGTH} characters`);
}

/** Accepts only HTTP, because a link such as `javascript:` would run in the shop. A user name would disguise the host. */
export function parseLink(text: string): string {
  const link = parseLabel(text, MAX_LINK_LENGTH);
  const url = /^https?:\/\/\S+$/i.test(link) && URL.canParse(link) ? new URL(link) : null;
  if (url === null || url.username + url.password !== '')
    throw invalidValue(link, 'is not the address of a web page', 'write it like https://example.org/terms');
  if (url.href.length <= MAX_LINK_LENGTH) return url.href;
  throw invalidValue(link, 'is too long', `use at most ${MAX_LINK_LENGTH} characters`);
}

export function parseEmail(text: string): string {
  const { data } = emailSchema.safeParse(text.replace(/^\s*mailto:/i, ''));
  if (data === undefined || data === '')
    throw invalidValue(text, 'is not one e-mail address', 'write it like tickets@example.org');
  return data;
}
