/** Reloads a page that cannot go on. Each reload in a row waits longer, so that a crowd does not reload in a loop. */
const MAX_PAUSE_MS = 10_000;
const PROBE_TIMEOUT_MS = 10_000;
/** A reload counts as the first one if the previous one is longer ago. */
const SERIES_MS = 120_000;
/** After this many, the browser presumably blocks the script. */
const MAX_SCRIPT_RELOADS = 5;

type Cause = 'refusal' | 'script' | 'turn';

/** It is stored in the history entry, which survives a reload even if the browser blocks storage. */
interface Series {
  readonly cause: Cause;
  readonly count: number;
  readonly at: number;
}

/** Returns how often in a row the page has been reloaded for this cause. */
export function countReloads(cause: Cause): number {
  const series = (history.state as { readonly reloads?: Series } | null)?.reloads;
  return series?.cause === cause && Date.now() - series.at < SERIES_MS ? series.count : 0;
}

/** The next document finds `state` in `history.state`. */
export function reload(cause: Cause, state: object = {}): void {
  const reloads: Series = { cause, count: countReloads(cause) + 1, at: Date.now() };
  history.replaceState({ ...(history.state as object | null), ...state, reloads }, '');
  location.reload();
}

/** Waits about 1 s before attempt 0, and twice as long before each further one. */
export function backOff(attempt: number): Promise<void> {
  return pauseAtLeast(Math.min(MAX_PAUSE_MS, 1000 * 2 ** attempt));
}

/** Repeats a navigation that the server has refused. */
export async function retryNavigation(): Promise<void> {
  await waitForServer(location.href, countReloads('refusal') + 1, () => true);
  reload('refusal');
}

/**
 * Reloads the page once the server no longer refuses `url`. Loading only the script again would not do: browsers
 * remember a failed import, and after a deployment only a new document has the script's new name.
 */
export async function retryScript(url: string, signal?: AbortSignal): Promise<void> {
  if (!mayRetryScript()) return;
  await waitForServer(url, countReloads('script'), (status) => status < 500 && status !== 429);
  if (signal?.aborted !== true) reload('script');
}

export const mayRetryScript = (): boolean => countReloads('script') < MAX_SCRIPT_RELOADS;

/** A reload while the server is down would end at the browser's own error page. */
async function waitForServer(url: string, firstAttempt: number, accepts: (status: number) => boolean): Promise<void> {
  for (let attempt = firstAttempt; ; attempt += 1) {
    await backOff(attempt);
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    const response = await fetch(url, { method: 'HEAD', cache: 'no-store', signal }).catch(() => null);
    await pauseAtLeast(Number(response?.headers.get('retry-after')) * 1000 || 0);
    if (response !== null && accepts(response.status)) return;
  }
}

function pauseAtLeast(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms * (1 + Math.random() / 2)));
}
