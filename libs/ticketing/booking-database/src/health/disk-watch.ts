import { Dependencies } from '@nestjs/common';
import { withTimeout } from '@seatlog/runtime';
import { addGauge, HealthRegistry, Registry } from '@seatlog/service';
import { DiskRepository } from './disk-repository.ts';

const MAX_RESULT_AGE_MS = 2000;
/** Shorter than the deadline of a health check. A database that is slow or unavailable keeps its last result. */
const TIMEOUT_MS = 500;

/** Shows a full disk of PostgreSQL in the readiness and the metrics of a service that cannot work without writing. */
export class DiskWatch {
  readonly #disk: DiskRepository;
  #isFull = false;
  #checkedAt = -Infinity;
  #checking: Promise<unknown> | null = null;

  constructor(disk: DiskRepository, health: HealthRegistry, registry: Registry) {
    this.#disk = disk;
    health.register('disk', async () => {
      if (await this.#check()) throw new Error('the disk of PostgreSQL is full');
    });
    const help = '1 while the disk of PostgreSQL is full';
    addGauge(registry, 'seatlog_database_disk_full', help, async () => Number(await this.#check()));
  }

  async #check(): Promise<boolean> {
    if (performance.now() - this.#checkedAt < MAX_RESULT_AGE_MS) return this.#isFull;
    this.#checking ??= this.#disk
      .isDiskFull()
      .then((isFull) => {
        this.#isFull = isFull;
        this.#checkedAt = performance.now();
      })
      .finally(() => (this.#checking = null));
    await withTimeout(TIMEOUT_MS, () => this.#checking).catch(() => {});
    return this.#isFull;
  }
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(DiskRepository, HealthRegistry, Registry)(DiskWatch);
