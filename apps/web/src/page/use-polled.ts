import { useCallback, useEffect, useState } from 'preact/hooks';
import { type Failure, isRefusal, pauseAfter, sendRequest } from './http.ts';
import { secret } from './secret.ts';
import { pauseUntilWake } from './wake.ts';

export interface Polled<T> {
  /** The latest value, which is kept when a request fails. Null until the first response. */
  readonly value: T | null;
  /** The server's time when it sent the value. */
  readonly loadedAt: number;
  /** Null if the latest request succeeded. */
  readonly failure: Failure | null;
  /** Loads the value now. */
  readonly refresh: () => void;
}

/** Loads JSON repeatedly while the tab is visible, or once if `intervalMs` is null. Waits while `url` is null. */
export function usePolled<T>(url: string | null, intervalMs: number | null): Polled<T> {
  const [loaded, setLoaded] = useState<{ readonly url: string; readonly value: T; readonly at: number } | null>(null);
  const [failure, setFailure] = useState<Failure | null>(null);
  const [refreshes, setRefreshes] = useState(0);
  useEffect(() => {
    const unmounted = new AbortController();
    const poll = async (address: string) => {
      let hasValue = false;
      while (!unmounted.signal.aborted) {
        const reply = await sendRequest<T>(address);
        if (unmounted.signal.aborted) return;
        setFailure(reply.ok ? null : reply);
        if (reply.ok) setLoaded({ url: address, value: reply.value, at: reply.serverTime || Date.now() });
        if (intervalMs === null) return;
        hasValue ||= reply.ok;
        // A page that has nothing to show yet does not wait for a whole interval.
        const waitMs = hasValue || (!reply.ok && isRefusal(reply)) ? intervalMs : 0;
        await Promise.all([pauseUntilWake(waitMs), reply.ok ? Promise.resolve() : pauseAfter(reply)]);
      }
    };
    if (url !== null) void poll(url);
    return () => unmounted.abort();
  }, [url, intervalMs, refreshes, secret.value]);
  const value = loaded?.url === url ? loaded.value : null;
  const refresh = useCallback(() => setRefreshes((count) => count + 1), []);
  return { value, loadedAt: loaded?.at ?? 0, failure, refresh };
}
