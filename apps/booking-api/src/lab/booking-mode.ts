/** Plugs the lab's switches into the checkout. Without `SEATLOG_LAB`, orders get the plain publisher. */
import { Module, type Provider } from '@nestjs/common';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { Crowding } from '../checkout/ports.ts';
import { ReservationPublisher } from '../checkout/reservation-publisher.ts';
import type { Configuration } from '../configuration.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { ProducerSwitches } from './producer-switches.ts';
import { SettingsMetrics } from './settings-metrics.ts';
import { SwitchesController } from './switches.controller.ts';

export const publisherOfBookingMode: readonly Provider[] = [
  DirectReservationWriter,
  {
    provide: ReservationPublisher,
    inject: [CONFIGURATION, LOGGER, ProducerSwitches, DirectReservationWriter, Crowding],
    useFactory(
      configuration: Configuration,
      logger: Logger,
      switches: ProducerSwitches,
      direct: DirectReservationWriter,
      crowding: Crowding,
    ) {
      if (configuration.BOOKING_MODE !== 'async') return direct;
      const producer = configuration.SEATLOG_LAB ? switches : switches.producer;
      return new ReservationPublisher(producer, configuration, logger, crowding);
    },
  },
];

@Module({
  imports: [WaitingRoomModule],
  controllers: [SwitchesController],
  providers: [ProducerSwitches, SettingsMetrics],
  exports: [ProducerSwitches],
})
export class LabModule {}
