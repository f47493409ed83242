/** Counts the records that workers have read twice. A worker that does not respond is omitted. */
import type { Stack } from '@seatlog/ticketing-stack';
import { sum } from '../../../engine/statistics/sum.ts';
import { fetchMetrics, metricValue } from '../../checks/metrics.ts';

const WORKER_TIMEOUT_MS = 10_000;
const DECISIONS = 'seatlog_reservation_decisions_total';

const isWorker = (name: string): boolean => name.startsWith('reservation-worker');

export class WorkerCounters {
  readonly #stack: Stack;
  /** By process id, because the counters of a restarted worker start at 0. */
  readonly #duplicates = new Map<number, number>();

  constructor(stack: Stack) {
    this.#stack = stack;
  }

  /** Call it before a worker is killed, and at the end. */
  async readWorkers(): Promise<void> {
    const { processes, endpoints } = this.#stack;
    for (const { name, pid } of processes.values().filter((process) => isWorker(process.name))) {
      const metrics = await fetchMetrics(endpoints.apps[name] ?? '', WORKER_TIMEOUT_MS);
      if (metrics !== '') this.#duplicates.set(pid, metricValue(metrics, DECISIONS, 'kind="duplicate"') ?? 0);
    }
  }

  get redeliveredEvents(): number {
    return sum([...this.#duplicates.values()]);
  }
}
