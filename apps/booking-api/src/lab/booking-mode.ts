/** The lab's switches: `BOOKING_MODE` and acks. A shop needs nothing in this folder: it provides `ReservationPublisher` itself. */
import type { Provider } from '@nestjs/common';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { ReservationPublisher } from '../reservations/reservation-publisher.ts';
import { AcksSwitch } from './acks-switch.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';

const LOG_PUBLISHER = Symbol('LOG_PUBLISHER');

export const publisherOfBookingMode: readonly Provider[] = [
  AcksSwitch,
  {
    provide: LOG_PUBLISHER,
    inject: [AcksSwitch, CONFIGURATION, LOGGER],
    useFactory: (producer: AcksSwitch, configuration: Configuration, logger: Logger) =>
      new ReservationPublisher(producer, configuration, logger),
  },
  DirectReservationWriter,
  {
    provide: ReservationPublisher,
    inject: [CONFIGURATION, LOG_PUBLISHER, DirectReservationWriter],
    useFactory: ({ BOOKING_MODE }: Configuration, log: ReservationPublisher, direct: DirectReservationWriter) =>
      BOOKING_MODE === 'async' ? log : direct,
  },
];
