/** The secret of a page for staff: that of the operator in the console, and that of the door on the door page. */
import { signal } from '@preact/signals';

/** Null on the pages of buyers, and until it is known. */
export const secret = signal<string | null>(null);

/** Only the page's own server gets the secret. */
export function secretHeaders(url: string): Readonly<Record<string, string>> {
  const value = secret.peek();
  return value !== null && new URL(url, location.href).origin === location.origin
    ? { authorization: `Bearer ${value}` }
    : {};
}
