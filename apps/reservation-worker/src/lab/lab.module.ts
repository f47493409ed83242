import { Module } from '@nestjs/common';
import { ReservationWorkerModule } from '../reservations.module.ts';
import { WorkPerSeat } from './work-per-seat.ts';

/** `main.ts` loads this folder only with `SIMULATED_FILE`. */
@Module({ imports: [ReservationWorkerModule], providers: [WorkPerSeat] })
export class LabModule {}
