import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { waitForReplay } from '@seatlog/booking-database';
import { RestoreWatch } from '@seatlog/recovery';
import { BackgroundLoop, type Logger, type RoundResult } from '@seatlog/service';
import { LOGGER, Shutdown } from '@seatlog/service/nest';
import { IncompleteOrdersService } from './incomplete-orders.service.ts';
import { LostLogService } from './lost-log.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

const RUN_INTERVAL_MS = 1000;
/** The repair of a lost log reads all orders, so it is repeated less often for a few that keep failing. */
const MAX_REPAIR_RETRY_MS = 15_000;
const STOP_TIMEOUT_MS = 1000;

/** Rejects incomplete and lost orders, and repeats missed seat lock updates, once per second. */
@Injectable()
export class MaintenanceService implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #loop = new BackgroundLoop();

  constructor(
    private readonly incompleteOrders: IncompleteOrdersService,
    private readonly lostLog: LostLogService,
    private readonly seatLockSync: SeatLockSyncService,
    private readonly watch: RestoreWatch,
    private readonly shutdown: Shutdown,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.watch(this.seatLockSync.failing);
    this.#loop.watch(this.incompleteOrders.failing);
    // Separate loops, so that an outage of Redis does not delay one task, nor an outage of the brokers the other.
    this.#repeat('seat locks', () => this.seatLockSync.catchUp());
    this.#repeat('incomplete orders', (signal) => this.incompleteOrders.advance(Date.now(), signal));
    this.#repeat('lost log', (signal) => this.lostLog.repair(signal), MAX_REPAIR_RETRY_MS);
    this.#repeat('lost orders', (signal) => this.lostLog.advance(Date.now(), signal), MAX_REPAIR_RETRY_MS);
  }

  onApplicationShutdown(): Promise<void> {
    return this.shutdown.step('maintenance', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  #repeat(task: string, run: (signal: AbortSignal) => Promise<RoundResult>, maxRetryMs = RUN_INTERVAL_MS): void {
    this.#loop.start({
      name: task,
      // All tasks free seats according to the database, so they wait while it is behind the log (T15).
      run: async (signal, round) => ((await this.watch.isCurrent(signal)) ? run(signal) : waitForReplay(round)),
      pauseMs: RUN_INTERVAL_MS,
      maxRetryMs,
      onError: (error) => this.logger.warn({ error, task }, 'maintenance run failed'),
    });
  }
}
