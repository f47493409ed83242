import { until as pollUntil } from '@seatlog/local-stack';

const MIN_PAUSE_MS = 10;
const MAX_PAUSE_MS = 100;

/**
 * Waits until `holds` returns true. An error of `holds` ends the wait. The pauses grow with the wait, because most
 * conditions query a database, which takes CPU time from the other tests.
 */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  const failure = new AbortController();
  await pollUntil(String(holds), () => Promise.try(holds).catch((error: unknown) => failure.abort(error)), {
    timeoutMs: 60_000,
    intervalMs: (waitedMs) => Math.min(MIN_PAUSE_MS + waitedMs / 10, MAX_PAUSE_MS),
    signal: failure.signal,
  });
}
