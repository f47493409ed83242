import { repositoryOf } from '../connection/repository-of.ts';
import { readAgreedTime } from '../health/clocks.ts';
import { readPackedHalls } from './packed-halls.ts';
import {
  findEventsWithSales,
  findSeats,
  readCatalogueDigest,
  readEvent,
  readEvents,
  readHall,
  readLiveReservations,
  readLogo,
  readReservationStatuses,
  readReservedSeats,
  readSeats,
} from './read-catalogue.ts';
import { readSeatStates } from './read-seat-states.ts';

/** Events, their halls, and the state of their seats. */
export class CatalogueRepository extends repositoryOf({
  readCatalogueDigest,
  readEvents,
  readEvent,
  readHall,
  readPackedHalls,
  readLogo,
  findSeats,
  readSeats,
  findEventsWithSales,
  readReservedSeats,
  readLiveReservations,
  readReservationStatuses,
  readSeatStates,
  readAgreedTime,
}) {}
