/** Combines the reports of all API processes into the load of the whole shop. Pure. */
import { type ShopLoad, UNKNOWN_STRENGTH } from './pace.ts';
import type { ApiLoad } from '@seatlog/booking';

/** A process reports every second. After this time without a report, it counts as gone. */
const MAX_REPORT_AGE_MS = 5000;

export class ApiLoads {
  readonly #reports = new Map<string, ApiLoad & { readonly at: number }>();

  add(load: ApiLoad, now: number): void {
    this.#reports.set(load.api, { ...load, at: now });
    for (const [api, { at }] of this.#reports) if (now - at > MAX_REPORT_AGE_MS) this.#reports.delete(api);
  }

  /** How many fast cores the processes have together. */
  get cores(): number {
    let cores = 0;
    for (const { coreSpeed, coreShare } of this.#reports.values()) cores += coreSpeed * coreShare;
    return cores || UNKNOWN_STRENGTH;
  }

  /** Any buyer can reach any process, so the weakest and the slowest one decide. */
  get combined(): Pick<ShopLoad, 'strength' | 'slowPart' | 'paceSetting' | (keyof ShopLoad & keyof ApiLoad)> {
    const reports = [...this.#reports.values()];
    const isProviderSlow = reports.some((report) => report.isProviderSlow);
    return {
      // More processes count only up to one core, because they may share their machine.
      strength: Math.min(
        ...reports.map(({ coreSpeed, coreShare }) => coreSpeed * Math.min(1, reports.length * coreShare)),
      ),
      slowPart: isProviderSlow ? 'provider' : reports.some(({ isSlow }) => isSlow) ? 'api' : null,
      paceSetting: reports.find((report) => report.setPace !== undefined)?.setPace ?? null,
      workersPerSecond: reports.find((report) => report.workersPerSecond !== undefined)?.workersPerSecond ?? null,
      confirmedPerSecond: reports.find((report) => report.confirmedPerSecond !== null)?.confirmedPerSecond ?? null,
      backlog: Math.max(...reports.map(({ backlog = 0 }) => backlog)),
      newcomers: reports.reduce((sum, { newcomers = 0 }) => sum + newcomers, 0),
    };
  }
}
