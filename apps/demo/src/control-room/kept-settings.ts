/** Keeps the settings that live only in the memory of services, while the lab has stopped those services. */
import type { SaleSettings } from '@seatlog/contracts';

const IN_MEMORY = ['acks', 'key', 'partitions', 'providerLatencyMs', 'providerLimit'] as const;

export class KeptSettings {
  readonly #kept = new Map<(typeof IN_MEMORY)[number], unknown>();
  #isDue = false;

  /** A setting that has not been restored since the last run is newer than what its service reports. */
  keep(settings: SaleSettings): void {
    this.#isDue = false;
    for (const name of IN_MEMORY) {
      if (settings[name] !== undefined) this.#kept.getOrInsert(name, settings[name]);
    }
  }

  /** Call it when the services start again. */
  release(): void {
    this.#isDue = true;
  }

  /** Call it repeatedly. It restores each setting once, as soon as its service responds. */
  async restore(change: (settings: SaleSettings) => Promise<unknown>): Promise<void> {
    for (const [name, value] of this.#kept) {
      if (!this.#isDue) return;
      const [outcome] = await Promise.allSettled([change({ [name]: value })]);
      if (outcome.status === 'fulfilled' && this.#isDue) this.#kept.delete(name);
    }
  }
}
