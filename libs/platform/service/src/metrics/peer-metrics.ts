import { askPeers } from '../http/peers.ts';

/** Below the timeout of a load test's scrape, so that a paused process does not hide the others. */
const TIMEOUT_MS = 1500;

/**
 * Returns the metrics of all processes in Prometheus's text format, with the further label `process`. They are not added
 * up, because a sum of counters would fall when one process restarts, and a sum of most gauges means nothing.
 */
export async function metricsOfPeers(peers: readonly URL[], timeoutMs = TIMEOUT_MS): Promise<string> {
  const responses = await askPeers(peers, '/metrics?scope=process', { signal: AbortSignal.timeout(timeoutMs) });
  // The format requires that all series of a metric follow its one description.
  const linesByMetric = new Map<string, Set<string>>();
  for (const { address, body } of responses) {
    for (const metric of body.split(/^(?=# HELP )/m).filter(Boolean)) {
      const name = metric.split(' ', 3)[2] ?? '';
      // Every series has labels already, because the registry adds `service`.
      const lines = metric.replaceAll(/^[\w:]+\{/gm, `$&process="${address}",`).split('\n');
      linesByMetric.set(name, new Set([...(linesByMetric.get(name) ?? []), ...lines.filter(Boolean)]));
    }
  }
  const notes = responses.flatMap(({ address, outcome }) => (outcome === 'ok' ? [] : `# ${address} does not respond`));
  return [...notes, ...linesByMetric.values().flatMap((lines) => lines), ''].join('\n');
}
