/** Reads the metrics of a process. */
import { sum } from '../../run/statistics/sum.ts';

/** Returns no text if the process does not respond, or a proxy hides its metrics. */
export async function fetchMetrics(url: string, timeoutMs: number): Promise<string> {
  try {
    const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(timeoutMs) });
    return response.ok ? await response.text() : '';
  } catch {
    return '';
  }
}

/** Returns the sum of the samples of a metric in Prometheus's text format; null if none of them is a number. */
export function metricValue(text: string, name: string, label = ''): number | null {
  const values = metricValues(text, name, label);
  return values.length === 0 ? null : sum(values);
}

export function metricValues(text: string, name: string, label = ''): number[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith(name) && /^[{\s]/.test(line.slice(name.length)) && line.includes(label))
    .map((line) => Number(line.slice(line.lastIndexOf(' ') + 1)))
    .filter(Number.isFinite);
}
