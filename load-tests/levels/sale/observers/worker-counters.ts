/** Counts what each worker has decided. A worker that does not respond is omitted. */
import type { Stack } from '@seatlog/ticketing-stack';
import { sum } from '../../../engine/statistics/sum.ts';
import { fetchMetrics, metricValue } from '../../checks/metrics.ts';

const WORKER_TIMEOUT_MS = 10_000;
const DECISIONS = 'seatlog_reservation_decisions_total';

const isWorker = (name: string): boolean => name.startsWith('reservation-worker');

export class WorkerCounters {
  readonly #stack: Stack;
  /** By process id, because the counters of a restarted worker start at 0. */
  readonly #workers = new Map<number, { name: string; earlier: number; events: number; duplicates: number }>();

  constructor(stack: Stack) {
    this.#stack = stack;
  }

  /** Call it before a worker is killed, and at the end. `isStart` leaves out what the workers have done so far. */
  async readWorkers({ isStart = false } = {}): Promise<void> {
    const { processes, endpoints } = this.#stack;
    for (const { name, pid } of processes.values().filter((process) => isWorker(process.name))) {
      const metrics = await fetchMetrics(endpoints.apps[name] ?? '', WORKER_TIMEOUT_MS);
      if (metrics === '') continue;
      const duplicates = metricValue(metrics, DECISIONS, 'kind="duplicate"') ?? 0;
      const events = metricValue(metrics, DECISIONS) ?? 0;
      const earlier = isStart ? events : (this.#workers.get(pid)?.earlier ?? 0);
      this.#workers.set(pid, { name, earlier, events: events - earlier, duplicates });
    }
  }

  workerFigures(): Record<string, number> {
    const all = [...this.#workers.values()];
    const shares = [...Map.groupBy(all, ({ name }) => name).values()].map((runs) =>
      sum(runs.map(({ events }) => events)),
    );
    if (sum(shares) === 0) return {};
    return {
      redeliveredEvents: sum(all.map(({ duplicates }) => duplicates)),
      restartsWithRedelivery: all.filter(({ duplicates }) => duplicates > 0).length,
      idleWorkers: shares.filter((events) => events === 0).length,
      ...(shares.length > 1 ? { busiestWorkerShare: Math.max(...shares) / sum(shares) } : {}),
    };
  }
}
