import type { FunctionComponent } from 'preact';
import lazy from 'preact-iso/lazy';
import { useEffect } from 'preact/hooks';
import { mayRetryScript, retryScript } from './reload.ts';

/** A page whose script loads when it opens. If that fails, the page says so and tries again. */
export function onDemand<Props>(
  load: () => Promise<{ readonly default: FunctionComponent<Props> }>,
): FunctionComponent<Props> {
  return lazy<FunctionComponent<Props>>(() => load().catch(() => ({ default: LoadFailure })));
}

function LoadFailure() {
  useEffect(() => {
    const unmounted = new AbortController();
    void retryScript(location.href, unmounted.signal);
    return () => unmounted.abort();
  }, []);
  return (
    <p class="message alarm" role="alert">
      This page can't be loaded. {mayRetryScript() ? 'We keep trying.' : 'Please check whether a blocker stops it.'}{' '}
      <button type="button" class="link" onClick={() => location.reload()}>
        Load it again
      </button>
    </p>
  );
}
