/** The switch `BOOKING_MODE` of the lab. A shop needs nothing in this folder: it provides `ReservationPublisher` itself. */
import type { Provider } from '@nestjs/common';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { ReservationPublisher } from '../reservations/reservation-publisher.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';

const LOG_PUBLISHER = Symbol('LOG_PUBLISHER');

export const publisherOfBookingMode: readonly Provider[] = [
  { provide: LOG_PUBLISHER, useClass: ReservationPublisher },
  DirectReservationWriter,
  {
    provide: ReservationPublisher,
    inject: [CONFIGURATION, LOG_PUBLISHER, DirectReservationWriter],
    useFactory: ({ BOOKING_MODE }: Configuration, log: ReservationPublisher, direct: DirectReservationWriter) =>
      BOOKING_MODE === 'async' ? log : direct,
  },
];
