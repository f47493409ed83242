import type { FactoryProvider } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { StoredPosition, StoredPositions, workersOf } from '@seatlog/recovery';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

export type ReservationPosition = StoredPosition<typeof reservationEvents>;

/** How far the database has applied `reservation-events`, and how it gets the records again after a restore (T15, T19). */
export const reservationPosition: FactoryProvider<ReservationPosition> = {
  provide: StoredPosition,
  inject: [StoredPositions, KAFKA_CLIENT, SeatLockSyncService, CONFIGURATION],
  useFactory: (
    positions: StoredPositions,
    client: KafkaClient,
    seatLockSync: SeatLockSyncService,
    { CONSUMER_GROUP: group, PARTITION_KEY: keyType }: Configuration,
  ) => {
    let updating: Promise<void> = Promise.resolve();
    return positions.create(client, {
      ...workersOf(group),
      topic: reservationEvents,
      onDeleted: 'stop',
      async replay(records, transaction) {
        const events = records.map(({ value, partition, offset }) => ({ event: value, source: { partition, offset } }));
        const options = { now: Date.now(), keyType };
        const seatUpdates = await transaction(({ orders }) => orders.replayReservationEvents(events, options));
        // Redis gets the updates of a batch while the database stores the next one.
        await updating;
        updating = seatLockSync.updateSeats(seatUpdates);
      },
    });
  },
};
