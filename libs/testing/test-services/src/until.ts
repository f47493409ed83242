const MIN_PAUSE_MS = 10;
const MAX_PAUSE_MS = 100;

/**
 * Waits until `holds` returns true. An error of `holds` ends the wait. The pauses grow with the wait, because most
 * conditions query a database, which takes CPU time from the other tests.
 */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  const started = performance.now();
  while (!(await holds())) {
    const waitedMs = performance.now() - started;
    if (waitedMs > 60_000) throw new Error('condition not met within 60 s');
    await new Promise((resolve) => setTimeout(resolve, Math.min(MIN_PAUSE_MS + waitedMs / 10, MAX_PAUSE_MS)));
  }
}
