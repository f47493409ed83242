import { Injectable } from '@nestjs/common';
import { shopChanges } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { type FailedRecord, InjectKafkaClient, KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import {
  databaseHandlerOptions,
  isDecodable,
  type Store,
  type StoredPosition,
  StoredPositions,
} from '@seatlog/recovery';

const GROUP = 'shop-changes';

type ChangeRecord = ConsumedRecord<typeof shopChanges>;

/**
 * Follows the changes of events and admissions. The database has made them itself, so this only moves the position, from
 * which a restored database gets them back (T19).
 */
@Injectable()
export class ShopChangesService {
  readonly #position: StoredPosition<typeof shopChanges>;

  constructor(positions: StoredPositions, @InjectKafkaClient() client: KafkaClient) {
    this.#position = positions.create(client, {
      name: 'changes',
      topic: shopChanges,
      group: GROUP,
      replay,
      onDeleted: 'skip',
    });
  }

  @KafkaBatch({ topic: shopChanges, groupId: GROUP, ...databaseHandlerOptions, onFailure: 'skip' })
  apply(records: readonly ChangeRecord[], { signal }: Pick<KafkaContext, 'signal'>): Promise<void> {
    return replay(records.filter(isDecodable), (work) => this.#position.advance(records, work, signal));
  }

  @OnKafkaEvent('failed')
  async park(failed: FailedRecord): Promise<void> {
    await this.#position.park(failed);
  }
}

async function replay(records: readonly ChangeRecord[], store: Store): Promise<void> {
  const values = records.map(({ value }) => value);
  await store(({ changes }) => changes.applyShopChanges(values));
}
