import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { waitingRoom } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { QueueLogService } from './queue-log.service.ts';

const PARTITION = { topic: waitingRoom.name, partition: 0 };
/** Records stay for this long after they are written, so that an audit can check the places of a sale. */
const MIN_RETENTION_MS = 24 * 3_600_000;
const INTERVAL_MS = 10 * 60_000;

/**
 * Deletes the old records of `waiting-room` that no open queue needs, because every API reads the whole topic when it
 * starts. The brokers cannot do that by age alone: an operator's setting can keep a queue open for weeks (Q12).
 */
@Injectable()
export class QueueRetentionService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();

  constructor(
    @InjectKafkaClient() private readonly client: KafkaClient,
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    if (!this.log.isEnabled) return;
    const hint = 'Each start takes longer while the topic grows. With ACLs, the API needs Delete on this topic.';
    const warn = (error: unknown): void =>
      this.logger.warn({ error, hint }, `cannot delete the old records of ${waitingRoom.name}`);
    this.#loop.start({
      name: 'queue retention',
      // A failure is only logged, because the shop works without this.
      run: (signal) => this.deleteOldRecords(Date.now(), signal).catch(warn),
      pauseMs: INTERVAL_MS,
      onError: warn,
    });
  }

  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  async deleteOldRecords(now: number, signal: AbortSignal): Promise<void> {
    // The lab's switch hides a queue, which may still be open.
    if (!this.log.isLoaded || !this.catalogue.isLoaded || this.log.eventWithoutQueue !== null) return;
    const openedAt = this.catalogue.events.flatMap(({ event }) => this.log.queueOf(event.eventId)?.id ?? []);
    const admin = this.client.admin();
    const [end] = await admin.listOffsets([PARTITION], 'latest', { signal });
    const [needed] = await admin.listOffsets([PARTITION], Math.min(now, ...openedAt) - MIN_RETENTION_MS, { signal });
    await admin.deleteRecords([{ ...PARTITION, offset: needed?.offset ?? end?.offset ?? 0 }], { signal });
  }
}
