import { MAX_SPEED_AGE_MS, type WorkerReport } from '@seatlog/booking';
import type { RedisClient } from './redis-connection.ts';
import { rethrow } from './seat-lock-error.ts';

const KEY = 'seatlog:worker-reports';

/** The speeds that the workers report for the pace of the waiting room. Every error is a `SeatLockError`. */
export class WorkerReports {
  readonly #redis: RedisClient;

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  async save(worker: string, report: WorkerReport): Promise<void> {
    const saved = this.#redis.hset(KEY, worker, JSON.stringify(report));
    await Promise.all([saved, this.#redis.pexpire(KEY, MAX_SPEED_AGE_MS)]).catch(rethrow);
  }

  /** Also deletes the reports of workers that have gone, and those from a clock that was far ahead (T34). */
  async read(now: number): Promise<readonly WorkerReport[]> {
    const reports: WorkerReport[] = [];
    for (const [worker, text] of Object.entries(await this.#redis.hgetall(KEY).catch(rethrow))) {
      const report = JSON.parse(text) as WorkerReport;
      if (Math.abs(now - report.at) <= MAX_SPEED_AGE_MS) reports.push({ ...report, at: Math.min(report.at, now) });
      else await this.#redis.hdel(KEY, worker).catch(rethrow);
    }
    return reports;
  }
}
