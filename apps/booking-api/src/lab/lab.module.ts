import { Global, Module } from '@nestjs/common';
import { PublisherOverride } from '../reservations/publisher-override.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { LabPublisher } from './lab-publisher.ts';
import { ProducerSwitches } from './producer-switches.ts';
import { SwitchesController } from './switches.controller.ts';
import { SwitchesService } from './switches.service.ts';

/** The switches of the experiments. `main.ts` loads this folder only with `SEATLOG_LAB`. */
@Global()
@Module({
  imports: [WaitingRoomModule],
  controllers: [SwitchesController],
  providers: [
    ProducerSwitches,
    DirectReservationWriter,
    LabPublisher,
    SwitchesService,
    { provide: PublisherOverride, useExisting: LabPublisher },
  ],
  exports: [PublisherOverride],
})
export class LabModule {}
