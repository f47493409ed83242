import { signal } from '@preact/signals';
import type { Capabilities } from '@seatlog/contracts';
import { type Failure, pause, sendRequest } from '../page/http.ts';
import { secret } from '../page/secret.ts';

const INTERVAL_MS = 5000;

/** The views and actions of this console. Null until loaded. */
export const capabilities = signal<Capabilities | null>(null);

/** Set while the whole console requires a secret that this page does not have. */
export const refusal = signal<Failure | null>(null);

export async function watchCapabilities(): Promise<never> {
  secret.subscribe(() => void loadCapabilities());
  for (;;) {
    await pause(INTERVAL_MS);
    if (!document.hidden || capabilities.peek() === null) await loadCapabilities();
  }
}

export async function loadCapabilities(): Promise<void> {
  const reply = await sendRequest<Capabilities>('/api/capabilities');
  if (reply.ok) capabilities.value = reply.value;
  refusal.value = !reply.ok && [401, 403].includes(reply.status) ? reply : null;
}
