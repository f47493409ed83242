import { useEffect, useState } from 'preact/hooks';
import { pauseAfter, sendRequest } from './http.ts';

export type Loaded<T> =
  | { readonly type: 'loading'; readonly hasFailed: boolean }
  | { readonly type: 'missing' }
  | { readonly type: 'loaded'; readonly value: T };

/** Loads JSON, and retries until it succeeds. Waits while `url` is null. */
export function useLoaded<T>(url: string | null): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T>>({ type: 'loading', hasFailed: false });
  useEffect(() => {
    const unmounted = new AbortController();
    const { signal } = unmounted;
    const load = async (address: string) => {
      while (!signal.aborted) {
        const reply = await sendRequest<T>(address);
        if (signal.aborted) return;
        if (reply.ok) return setLoaded({ type: 'loaded', value: reply.value });
        if (reply.problem?.code === 'NOT_FOUND') return setLoaded({ type: 'missing' });
        setLoaded({ type: 'loading', hasFailed: true });
        await pauseAfter(reply);
      }
    };
    if (url !== null) void load(url);
    return () => unmounted.abort();
  }, [url]);
  return loaded;
}
