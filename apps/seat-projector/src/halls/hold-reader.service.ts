import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { followHolds, unreadableHolds } from '@seatlog/seat-lock';
import { BackgroundLoop, type Logger, Progress, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER, SERVICE_NAME, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { HallService } from './hall.service.ts';

const RETRY_MS = 500;
const STOP_TIMEOUT_MS = 500;

/** Keeps the held seats of the halls up to date. */
@Injectable()
export class HoldReader implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  readonly #reads = this.#loop.watch(new Progress('reads of held seats'));
  readonly #unreadable = this.#loop.watch(unreadableHolds((update) => this.halls.updateHolds(update)));

  constructor(
    private readonly halls: HallService,
    private readonly shutdown: Shutdown,
    @Inject(SERVICE_NAME) private readonly clientName: string,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'REDIS_URL'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'held seats',
      run: (signal, round) => this.#run(signal, round),
      pauseMs: RETRY_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot apply the held seats, retrying'),
    });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.shutdown.step('holds', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  async #run(signal: AbortSignal, round: Round): Promise<void> {
    const { clientName, halls } = this;
    const url = this.configuration.REDIS_URL;
    const updates = followHolds({
      url,
      clientName,
      events: () => halls.seatIds,
      isWatched: (eventId) => halls.isWatched(eventId),
      unreadable: this.#unreadable,
      signal,
    });
    for await (const update of round.follow(updates)) {
      halls.updateHolds(update);
      // Snapshots follow every failure, also if the changes after them can never be read.
      if (update.type === 'snapshot') continue;
      this.#reads.begin();
      if (update.type === 'unavailable') this.#reads.fail(update.error.message, RETRY_MS);
      else this.#reads.finish();
    }
  }
}
