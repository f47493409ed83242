/** The tabs of a browser share a session, and with it the basket. They tell each other when to read it again. */
import { onWake } from '../../page/wake.ts';

const channel = openChannel();

/** Firefox can refuse the channel if it blocks the site's storage. */
function openChannel(): BroadcastChannel | null {
  try {
    return new BroadcastChannel('seatlog.basket');
  } catch {
    return null;
  }
}

export function notifyTabs(eventId: string): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no target
  channel?.postMessage(eventId);
}

/** Also calls `onChange` when the page wakes, because a frozen tab misses messages. Returns a function that stops. */
export function watchTabs(eventId: string, onChange: () => void): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  channel?.addEventListener('message', ({ data }) => data === eventId && onChange(), { signal });
  signal.addEventListener('abort', onWake(onChange));
  return () => stopped.abort();
}
