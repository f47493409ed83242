import { Injectable } from '@nestjs/common';
import { shopChanges } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, KafkaBatch, type KafkaContext } from '@seatlog/kafka-nest';
import { databaseHandlerOptions, type StoredPosition, StoredPositions, type Transaction } from '@seatlog/recovery';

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
      replay: applyChanges,
      onDeleted: 'skip',
    });
  }

  @KafkaBatch({ topic: shopChanges, groupId: GROUP, ...databaseHandlerOptions })
  apply(records: readonly ChangeRecord[], context: KafkaContext): Promise<void> {
    return this.#position.consume(records, context, { apply: applyChanges });
  }
}

async function applyChanges(records: readonly ChangeRecord[], transaction: Transaction): Promise<void> {
  const values = records.map(({ value }) => value);
  await transaction(({ changes }) => changes.applyShopChanges(values));
}
