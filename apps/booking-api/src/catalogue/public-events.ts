import { Inject, Injectable } from '@nestjs/common';
import { eventFaults, type PublicFault, type PublicSettings } from '@seatlog/booking/public-shop';
import type { EventWithHall } from '@seatlog/booking-database';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';

/** Applies the checks of a public shop to the events. Without the switch, it only warns about real events. */
@Injectable()
export class PublicEvents {
  constructor(
    @Inject(CONFIGURATION) private readonly settings: PublicSettings,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns whether an event may go on sale. */
  admits({ event, hall }: EventWithHall): boolean {
    const { eventId } = event;
    const faults = eventFaults({ ...event, isFree: hall.prices.isFree }, this.settings);
    if (this.settings.PUBLIC_SHOP === true) {
      if (faults.length > 0) this.logger.error({ eventId }, `not on sale: ${describe(faults)}`);
      return faults.length === 0;
    }
    if (event.test) return true;
    if (faults.length > 0) this.logger.warn({ eventId }, describe(faults));
    if (this.settings.MAX_HELD_SEATS_PER_ADDRESS === 0) {
      const remedy = 'Set MAX_HELD_SEATS_PER_ADDRESS, or PUBLIC_SHOP=true';
      this.logger.warn({ eventId }, `one visitor can hold all seats of this event. ${remedy}`);
    }
    return true;
  }
}

function describe(faults: readonly PublicFault[]): string {
  return faults.map(({ subject, problem, remedy }) => `${subject} ${problem}. For a public shop, ${remedy}`).join('; ');
}
