/**
 * A page *wakes* when it is visible and may have missed something: its tab was hidden, it returns from the back/forward
 * cache, the network is back, or the device has slept.
 */
const CHECK_MS = 1000;
const MIN_SLEEP_MS = 2000;

/** A laptop wakes without any event. But its monotonic clock has stood still, so this difference has grown. */
const clockDifference = (): number => Date.now() - performance.now();

/** Calls `listener` whenever the page wakes. Returns a function that stops that. */
export function onWake(listener: (hasSlept: boolean) => void): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  let difference = clockDifference();
  const hasSlept = (): boolean => Math.abs(clockDifference() - difference) > MIN_SLEEP_MS;
  const wake = (): void => {
    if (document.hidden) return;
    listener(hasSlept());
    difference = clockDifference();
  };
  const timer = setInterval(() => hasSlept() && wake(), CHECK_MS);
  document.addEventListener('visibilitychange', wake, { signal });
  addEventListener('online', wake, { signal });
  addEventListener('pageshow', ({ persisted }) => persisted && wake(), { signal });
  return () => {
    stopped.abort();
    clearInterval(timer);
  };
}

/** Resolves after `intervalMs` if the page is visible then, and in any case when it wakes. */
export function pauseUntilWake(intervalMs: number): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      stopWatching();
      clearTimeout(timer);
      resolve();
    };
    const stopWatching = onWake(finish);
    const timer = setTimeout(() => document.hidden || finish(), intervalMs);
  });
}
