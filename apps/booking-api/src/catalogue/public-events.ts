import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { eventFaults, type PublicFault, type PublicSettings } from '@seatlog/booking/public-shop';
import { CatalogueRepository, type EventWithHall, isTransientDatabaseError } from '@seatlog/booking-database';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';

/** Its code ends the service with the exit code of an invalid configuration. */
class PublicShopError extends Error {
  override readonly name = 'PublicShopError';
  readonly code = 'INVALID_CONFIGURATION';
}

/** Applies the checks of a public shop to the events. Without the switch, it only warns about real events. */
@Injectable()
export class PublicEvents implements OnModuleInit {
  constructor(
    private readonly catalogue: CatalogueRepository,
    @Inject(CONFIGURATION) private readonly settings: PublicSettings,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async onModuleInit(): Promise<void> {
    if (this.settings.PUBLIC_SHOP !== true) return;
    const faults: PublicFault[] = [];
    try {
      // A hall is read only if its prices decide.
      const suspects = (await this.catalogue.readEvents()).filter(
        (event) => eventFaults({ ...event, isFree: false }, this.settings).length > 0,
      );
      for (const each of await this.catalogue.readPackedHalls(suspects)) faults.push(...this.#faultsOf(each));
    } catch (error) {
      // The service starts without its database, and `admits` sees each event when it is back.
      if (!isTransientDatabaseError(error)) throw error;
    }
    if (faults.length > 0) throw new PublicShopError(describe(faults));
  }

  /** Returns whether a new or changed event may go on sale. */
  admits({ event, hall }: EventWithHall): boolean {
    const { eventId } = event;
    const faults = this.#faultsOf({ event, hall });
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

  #faultsOf({ event, hall }: EventWithHall): PublicFault[] {
    return eventFaults({ ...event, isFree: hall.prices.isFree }, this.settings);
  }
}

function describe(faults: readonly PublicFault[]): string {
  return faults.map(({ subject, problem, remedy }) => `${subject} ${problem}. For a public shop, ${remedy}`).join('; ');
}
