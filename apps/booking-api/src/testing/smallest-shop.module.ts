/** The checkout with the defaults of its ports: no queue, no limits, no overload protection and no lab. */
import { Injectable, Module, type OnModuleInit } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { CatalogueRepository } from '@seatlog/booking-database';
import { DatabaseModule } from '@seatlog/booking-database/nest';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT, KafkaModule } from '@seatlog/kafka-nest';
import { createPaymentGateway, PaymentGateway } from '@seatlog/payments';
import { SeatLock } from '@seatlog/seat-lock';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { CheckoutModule } from '../checkout/checkout.module.ts';
import type { EventOnSale } from '../checkout/order.ts';
import { Catalogue, type CheckoutSettings } from '../checkout/ports.ts';
import { toProducerOptions } from '../checkout/producer-options.ts';

/** Reads the events at the start, and after Redis has lost its data. */
@Injectable()
class FixedCatalogue implements Catalogue, OnModuleInit {
  readonly #events = new Map<string, EventOnSale>();

  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
  ) {}

  onModuleInit(): Promise<void> {
    return this.refresh();
  }

  find(eventId: string): EventOnSale {
    const found = this.#events.get(eventId);
    if (found === undefined) throw new BookingProblem('NOT_FOUND');
    return found;
  }

  async refresh(): Promise<void> {
    for (const event of await this.catalogue.readEvents()) {
      const { seats } = await this.catalogue.readHall(event.eventId);
      const prices = new Map(seats.filter(({ blocked }) => !blocked).map(({ seatId, price }) => [seatId, price]));
      await this.seatLock.reconcile(event.eventId, [...prices.keys()], this.catalogue);
      this.#events.set(event.eventId, { event, prices, parkedSeats: new Set() });
    }
  }
}

@Module({
  imports: [
    DatabaseModule,
    SeatLockModule,
    KafkaModule.forRootAsync({
      inject: [CONFIGURATION],
      useFactory: (settings: CheckoutSettings & { readonly BROKERS: string }) => ({
        client: { brokers: settings.BROKERS },
        producer: toProducerOptions(settings),
      }),
    }),
    CheckoutModule.register({
      providers: [
        { provide: Catalogue, useClass: FixedCatalogue },
        {
          provide: PaymentGateway,
          inject: [CONFIGURATION, KAFKA_CLIENT, LOGGER],
          useFactory: (settings: CheckoutSettings, kafka: KafkaClient, logger: Logger) =>
            createPaymentGateway(settings, { kafka, logger }),
        },
      ],
    }),
  ],
})
export class SmallestShopModule {}
