import { Inject, Injectable } from '@nestjs/common';
import type { ReservationEvent } from '@seatlog/booking';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { type PublishOptions, type PublishOutcome, ReservationPublisher } from '../checkout/reservation-publisher.ts';
import type { Configuration } from '../configuration.ts';
import { Gates } from '../overload/gates.ts';
import type { PublisherOverride } from '../reservations/publisher-override.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { ProducerSwitches } from './producer-switches.ts';

/** Sends an order through the log, or inserts it during the request, as an experiment has asked. */
@Injectable()
export class LabPublisher implements PublisherOverride {
  /** The orders of this event are inserted during the request. */
  eventWithoutLog: string | null = null;
  readonly #log: ReservationPublisher;

  constructor(
    readonly settings: ProducerSwitches,
    private readonly direct: DirectReservationWriter,
    gates: Gates,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) logger: Logger,
  ) {
    this.#log = new ReservationPublisher(settings, configuration, logger, gates);
  }

  publish(events: readonly ReservationEvent[], options?: PublishOptions): Promise<PublishOutcome> {
    if (this.configuration.BOOKING_MODE !== 'async') return this.direct.publish(events);
    return events[0]?.eventId === this.eventWithoutLog
      ? this.#insertThenCopy(events)
      : this.#log.publish(events, options);
  }

  /**
   * The buyer waits only for the database. The log gets a copy afterwards, because this shop outlasts the experiment:
   * its seat map, its statistics and a restore need every order. The worker finds the rows, and changes nothing.
   */
  async #insertThenCopy(events: readonly ReservationEvent[]): Promise<PublishOutcome> {
    const outcome = await this.direct.publish(events);
    if (outcome.type !== 'not-written') void this.#log.publish(events);
    return outcome;
  }
}
