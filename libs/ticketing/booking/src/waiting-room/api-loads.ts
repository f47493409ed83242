/** Combines the reports of all API processes into the load of the whole shop. Pure. */
import type { ShopLoad } from './pace.ts';
import type { ApiLoad } from './queue-record.ts';

/** A process reports every second. After this time without a report, it counts as gone. */
const MAX_REPORT_AGE_MS = 5000;

export class ApiLoads {
  readonly #reports = new Map<string, ApiLoad & { readonly at: number }>();

  add(load: ApiLoad, now: number): void {
    this.#reports.set(load.api, { ...load, at: now });
    for (const [api, { at }] of this.#reports) if (now - at > MAX_REPORT_AGE_MS) this.#reports.delete(api);
  }

  /** Any buyer can reach any process, so the weakest and the busiest one decide. */
  get combined(): Pick<ShopLoad, 'strength' | 'competeForCores' | (keyof ShopLoad & keyof ApiLoad)> {
    const reports = [...this.#reports.values()];
    const utilizations = reports.map(({ utilization }) => utilization);
    // Processes that share a busy machine cannot all use their spare time, so their loads add up.
    const shared = Math.min(
      utilizations.reduce((sum, each) => sum + each),
      Math.max(...reports.map(({ machineUtilization }) => machineUtilization)),
    );
    return {
      strength: Math.min(
        ...reports.map(({ coreSpeed, coreShare }) => coreSpeed * Math.min(1, reports.length * coreShare)),
      ),
      utilization: Math.max(shared, ...utilizations),
      competeForCores: reports.some(({ coreShare }) => coreShare >= 1) && shared > Math.max(...utilizations),
      isSlow: reports.some(({ isSlow }) => isSlow),
      isProviderSlow: reports.some(({ isProviderSlow }) => isProviderSlow),
      confirmedPerSecond: reports.find((report) => report.confirmedPerSecond !== null)?.confirmedPerSecond ?? null,
    };
  }
}
