import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { waitingRoom } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { QueueLogService } from './queue-log.service.ts';

const PARTITION = { topic: waitingRoom.name, partition: 0 };
const INTERVAL_MS = 10 * 60_000;

/**
 * Deletes the old records of `waiting-room` that no open queue needs, because every API reads the whole topic when it
 * starts. The brokers cannot do that by age alone, because an operator's setting must last for weeks (Q12).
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
    if (!this.log.isLoaded || !this.catalogue.isLoaded) return;
    const admin = this.client.admin();
    const [end] = await admin.listOffsets([PARTITION], 'latest', { signal });
    // The replica is dropped if its consumer fails, and an empty one would protect nothing.
    if (!this.log.isLoaded) return;
    const { deleteBefore, repeated, needsRecords } = this.log.rooms.planRetention(now);
    const lasting = repeated.filter(({ eventId }) => !this.catalogue.isOver(eventId));
    await Promise.all(lasting.map((record) => this.log.append(record)));
    const [needed] = await admin.listOffsets([PARTITION], deleteBefore, { signal });
    // A search by time can also find nothing because of a wrong clock, or in Kafka just after a deletion.
    const offset = needed?.offset ?? (needsRecords ? null : end?.offset) ?? null;
    if (offset !== null) await admin.deleteRecords([{ ...PARTITION, offset }], { signal });
  }
}
