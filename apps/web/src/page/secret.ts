/** The secret of a page for staff: that of the operator in the console, and that of the door on the door page. */
import { effect, signal } from '@preact/signals';

/** Null on the pages of buyers, and until it is known. */
export const secret = signal<string | null>(null);

/** Accepts the secret itself, or the whole link with it. Returns null for text that no header can carry. */
export function secretIn(text: string): string | null {
  const [, fragment] = text.split('#secret=');
  const found = fragment === undefined ? text.trim() : (new URLSearchParams(`s=${fragment.trim()}`).get('s') ?? '');
  return /^[!-~]+$/.test(found) ? found : null;
}

/** Takes the secret from the fragment of the link or from an earlier visit, and removes it from the address bar. */
export function rememberSecret(storageKey: string): void {
  const readLink = (): void => {
    if (!location.hash.startsWith('#secret=')) return;
    secret.value = secretIn(location.hash) ?? secret.peek();
    history.replaceState(null, '', location.pathname + location.search);
  };
  secret.value = localStorage.getItem(storageKey);
  readLink();
  addEventListener('hashchange', readLink);
  effect(() => {
    if (secret.value !== null) localStorage.setItem(storageKey, secret.value);
  });
}

/** Only the page's own server gets the secret. */
export function secretHeaders(url: string): Readonly<Record<string, string>> {
  const value = secret.peek();
  return value !== null && new URL(url, location.href).origin === location.origin
    ? { authorization: `Bearer ${value}` }
    : {};
}
