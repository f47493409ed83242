import { useCallback, useEffect, useState } from 'preact/hooks';
import { type Failure, pauseAfter, sendRequest } from './http.ts';
import { secret } from './secret.ts';
import { pauseUntilWake } from './wake.ts';

export interface Polled<T> {
  /** The latest value, which is kept when a request fails. Null until the first response. */
  readonly value: T | null;
  /** Null if the latest request succeeded. */
  readonly failure: Failure | null;
  /** Loads the value now. */
  readonly refresh: () => void;
}

/** Loads JSON repeatedly while the tab is visible, or once if `intervalMs` is null. Waits while `url` is null. */
export function usePolled<T>(url: string | null, intervalMs: number | null): Polled<T> {
  const [loaded, setLoaded] = useState<{ readonly url: string; readonly value: T } | null>(null);
  const [failure, setFailure] = useState<Failure | null>(null);
  const [refreshes, setRefreshes] = useState(0);
  useEffect(() => {
    const unmounted = new AbortController();
    const poll = async (address: string) => {
      while (!unmounted.signal.aborted) {
        const reply = await sendRequest<T>(address);
        if (unmounted.signal.aborted) return;
        setFailure(reply.ok ? null : reply);
        if (reply.ok) setLoaded({ url: address, value: reply.value });
        if (intervalMs === null) return;
        await Promise.all([pauseUntilWake(intervalMs), reply.ok ? Promise.resolve() : pauseAfter(reply)]);
      }
    };
    if (url !== null) void poll(url);
    return () => unmounted.abort();
  }, [url, intervalMs, refreshes, secret.value]);
  const value = loaded?.url === url ? loaded.value : null;
  const refresh = useCallback(() => setRefreshes((count) => count + 1), []);
  return { value, failure, refresh };
}
