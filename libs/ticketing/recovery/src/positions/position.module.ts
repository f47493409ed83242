import { Module } from '@nestjs/common';
import type { BookingDatabase } from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { PositionRepository } from './position-repository.ts';

/** Provides the `PositionRepository`. `RestoreWatchModule` includes it. */
export class PositionModule {}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Module({
  providers: [
    {
      provide: PositionRepository,
      inject: [DATABASE],
      useFactory: (database: BookingDatabase) => new PositionRepository(database),
    },
  ],
  exports: [PositionRepository],
})(PositionModule);
