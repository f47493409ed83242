/** Reads the secret from the link that the demo and Compose print. */
import { effect } from '@preact/signals';
import { secret } from './secret.ts';
import { browserStorage } from './storage.ts';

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
  secret.value = browserStorage.getItem(storageKey);
  readLink();
  addEventListener('hashchange', readLink);
  // The link may be opened in another tab, while this one waits for the secret.
  addEventListener('storage', ({ key, newValue }) => {
    if (key === storageKey && newValue !== null) secret.value = newValue;
  });
  effect(() => {
    if (secret.value !== null) browserStorage.setItem(storageKey, secret.value);
  });
}
