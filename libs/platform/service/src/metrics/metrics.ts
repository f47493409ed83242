import { setTimeout as sleep } from 'node:timers/promises';
import { type Clock, systemClock } from '@seatlog/runtime';
import { collectDefaultMetrics, Counter, Gauge, Histogram, type LabelValues, Registry } from '@prometheus-io/client';

export { Counter, Gauge, Histogram, Registry };

/** Histogram buckets in seconds for requests that a buyer waits for. All of them time out after ten seconds. */
export const LATENCY_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Long enough for the first samples of the event loop's delay. */
const FIRST_SAMPLES_MS = 30;

/** These gauges visit every open socket. Scraped each second during a crowd, they would take a twentieth of the CPU time. */
const SOCKET_GAUGES = [
  'process_open_fds',
  'nodejs_active_handles',
  'nodejs_active_handles_total',
  'nodejs_active_resources',
  'nodejs_active_resources_total',
];
/** Such a gauge keeps its value for this multiple of the time that it took to collect, up to `maxMs`. */
const REUSE = { factor: 2000, maxMs: 15_000 };

/** Default metrics of the library that no service offers, because every metric is promised for good. */
const UNPROMISED = ['nodejs_eventloop_utilization_summary', 'nodejs_eventloop_utilization_histogram'];
/** The library cannot turn their sampling off, so it gets the longest interval of a timer, which is 25 days. */
const UNPROMISED_INTERVAL_MS = 2 ** 31 - 1;

/** Measures its process from the first scrape on, because sampling the event loop wakes it a hundred times per second. */
class ProcessRegistry extends Registry {
  #started: Promise<void> | undefined;

  override async metrics(): Promise<string> {
    await (this.#started ??= this.#start());
    return super.metrics();
  }

  #start(): Promise<void> {
    const { user, system } = process.cpuUsage();
    collectDefaultMetrics({ register: this, eventLoopUtilizationTimeout: UNPROMISED_INTERVAL_MS });
    for (const name of UNPROMISED) this.removeSingleMetric(name);
    // The library counts CPU time only from this call on.
    for (const [name, micros] of Object.entries({ cpu_user: user, cpu_system: system, cpu: user + system })) {
      const counter = this.getSingleMetric(`process_${name}_seconds_total`);
      if (counter instanceof Counter) counter.inc(micros / 1e6);
    }
    for (const name of SOCKET_GAUGES) {
      // Only Linux has the first one.
      const gauge = this.getSingleMetric(name) as { collect: () => void } | undefined;
      if (gauge !== undefined) gauge.collect = skipWhileCostly(gauge.collect.bind(gauge), systemClock);
    }
    return sleep(FIRST_SAMPLES_MS);
  }
}

/** Returns a function that calls `collect` less often the longer that takes. */
export function skipWhileCostly(collect: () => void, clock: Pick<Clock, 'monotonic'>): () => void {
  let dueAt = -Infinity;
  return () => {
    const start = clock.monotonic();
    if (start < dueAt) return;
    collect();
    dueAt = start + Math.min(REUSE.maxMs, REUSE.factor * (clock.monotonic() - start));
  };
}

export function createMetrics(options: { readonly service: string; readonly process?: boolean }): Registry {
  const registry = (options.process ?? true) ? new ProcessRegistry() : new Registry();
  registry.setDefaultLabels({ service: options.service });
  return registry;
}

/** Adds a gauge that calls `read` at each scrape. It keeps its last value if the result is null. */
export function addGauge(
  registry: Registry,
  name: string,
  help: string,
  read: () => number | null | Promise<number | null>,
): void {
  const collect = async (): Promise<void> => {
    const value = await read();
    if (value !== null) gauge.set(value);
  };
  const gauge = new Gauge({ name, help, collect, registers: [registry] });
}

/** Adds a gauge whose series are those that `read` returns at each scrape. It keeps its last ones if `read` rejects. */
export function addLabelledGauge<Label extends string>(
  registry: Registry,
  description: { readonly name: string; readonly help: string; readonly labelNames: readonly Label[] },
  read: () => Promise<readonly (readonly [labels: Record<Label, string>, value: number])[]>,
): void {
  const collect = async (): Promise<void> => {
    const series = await read().catch(() => null);
    if (series === null) return;
    gauge.reset();
    for (const [labels, value] of series) gauge.set(labels as LabelValues<Label>, value);
  };
  const gauge: Gauge<Label> = new Gauge({ ...description, collect, registers: [registry] });
}
