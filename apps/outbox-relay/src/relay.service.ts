import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { listenForOutbox, type OutboxListener } from '@seatlog/booking-database';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { OutboxService } from './outbox.service.ts';

/** Each confirmed order has a message, so this pause lets one claim serve many transactions of the workers. */
const MIN_PAUSE_MS = 200;
/** After a batch of this size, the relay waits twice as long. Each batch also costs the consumers several transactions. */
const BUSY_BATCH = 25;
/** A quiet relay sleeps for this many poll intervals, or until it is notified. */
const QUIET_POLLS = 8;
/** Only a batch renews the claims of the messages in flight, and deletes those that have been published. */
const MAX_IN_FLIGHT_PAUSE_MS = 1000;

/**
 * Relays batches in a loop. The next batch starts immediately if the last one was full, otherwise after a notification
 * or the poll interval, whichever comes first. Notifications only reduce the latency; polling alone finds every message.
 */
@Injectable()
export class RelayService implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  #listener: OutboxListener | null = null;

  constructor(
    @Inject(OutboxService)
    private readonly outbox: Pick<
      OutboxService,
      'relayBatch' | 'isEmpty' | 'hasMessagesInFlight' | 'finish' | 'progress'
    >,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'DATABASE_URL' | 'POLL_INTERVAL_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    const { POLL_INTERVAL_MS: pauseMs } = this.configuration;
    this.#loop.watch(this.outbox.progress);
    this.#loop.start({
      name: 'outbox',
      isVital: true,
      run: async () => {
        if (await this.outbox.isEmpty()) return 'idle';
        const { claimed, isFull } = await this.outbox.relayBatch();
        if (isFull) return 0;
        const nextPauseMs = claimed >= BUSY_BATCH ? 2 * pauseMs : pauseMs;
        return this.outbox.hasMessagesInFlight ? Math.min(nextPauseMs, MAX_IN_FLIGHT_PAUSE_MS) : nextPauseMs;
      },
      pauseMs,
      minPauseMs: MIN_PAUSE_MS,
      quietPauseMs: QUIET_POLLS * pauseMs,
      onError: (error) => this.logger.warn({ error }, 'relay batch failed, retrying'),
    });
    this.#listener = listenForOutbox({
      url: this.configuration.DATABASE_URL,
      onNotification: (isUrgent) => {
        if (isUrgent || this.#loop.isQuiet) this.wake();
      },
      onError: (error) => this.logger.warn({ error }, 'LISTEN connection lost, polling only'),
    });
  }

  async onApplicationShutdown(): Promise<void> {
    await this.shutdown.step('notifications', 500, () => this.#listener?.close());
    await this.shutdown.step('relay', 5000, () => this.#loop.stop().then(() => this.outbox.finish()));
  }

  /** Starts the next batch without waiting for the poll interval. */
  wake(): void {
    this.#loop.wake();
  }
}
