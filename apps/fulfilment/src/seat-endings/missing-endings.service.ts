import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { refundEvents } from '@seatlog/booking';
import { LogLossRepository } from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { listPartitions } from '@seatlog/recovery';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';

const PAUSE_MS = 60_000;

/** Requests refunds again whose records retention may have deleted while this service was away (T14). */
@Injectable()
export class MissingEndingsService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  #isDue = false;

  constructor(
    @InjectKafkaClient() private readonly client: KafkaClient,
    private readonly logLoss: LogLossRepository,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'missing refunds',
      run: async (signal) => {
        if (this.#isDue) await this.#recoverOnce(signal);
        this.#isDue = false;
      },
      pauseMs: PAUSE_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot look for missing refunds, retrying'),
    });
  }

  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  /** Starts a search, which is retried until it succeeds. */
  recover(): void {
    this.#isDue = true;
    this.#loop.wake();
  }

  /** Does not compare with the committed offsets, because the consumer may already have moved them past the gap. */
  async #recoverOnce(signal: AbortSignal): Promise<void> {
    await using admin = this.client.admin();
    const partitions = await listPartitions(admin, [refundEvents.name], { signal });
    const starts = await admin.listOffsets(partitions, 'earliest', { signal });
    if (starts.every(({ offset }) => offset === 0)) return;
    const refunds = await this.logLoss.requestMissingRefunds(this.configuration.PARTITION_KEY);
    if (refunds > 0) this.logger.warn({ refunds }, 'refunds that are not recorded yet were requested again');
  }
}
