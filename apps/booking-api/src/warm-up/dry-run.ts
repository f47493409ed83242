/**
 * Sends buyers to a second copy of the waiting room and the checkout, so that V8 has compiled their code before the first
 * real buyer arrives. Interpreted code takes several times as long, and a sale is at its busiest in its first seconds.
 *
 * The copy has the same classes as the shop, but its own port on loopback, its own metrics, and stand-ins for everything
 * that could keep an order. The shop's own code therefore needs no special case for a dry run.
 */
import { randomUUID } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import type { Abstract, DynamicModule, ValueProvider } from '@nestjs/common';
import { APP_FILTER, APP_PIPE, NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import type { KafkaClient } from '@seatlog/kafka-client';
import { createPaymentGateway, PaymentGateway } from '@seatlog/payments';
import { CheckoutStore, PendingContacts, SeatLock } from '@seatlog/seat-lock';
import { createLogger, HealthRegistry, type Logger } from '@seatlog/service';
import { OperationsModule, Shutdown } from '@seatlog/service/nest';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { ChallengeService } from '../checkout/challenge.service.ts';
import { CheckoutModule } from '../checkout/checkout.module.ts';
import { Catalogue, ProviderGate, SeatLimits } from '../checkout/ports.ts';
import { ReservationPublisher } from '../checkout/reservation-publisher.ts';
import type { Configuration } from '../configuration.ts';
import { HttpAdapter } from '../http/http-adapter.ts';
import { ProblemFilter } from '../http/problem.filter.ts';
import { SchemaPipe } from '../http/schema.pipe.ts';
import { CardCheck } from '../limits/card-check.ts';
import { HoldLimits } from '../limits/hold-limits.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';
import { shedLoad } from '../overload/shed-load.ts';
import { DocumentsService } from '../pages/documents.service.ts';
import { PagesController } from '../pages/pages.controller.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { CheckoutController } from '../reservations/checkout.controller.ts';
import { SessionService } from '../session/session.service.ts';
import { CheckIns } from '../waiting-room/check-ins.ts';
import { EntranceService } from '../waiting-room/entrance.service.ts';
import { QueueLogService } from '../waiting-room/queue-log.service.ts';
import { TurnWaits } from '../waiting-room/turn-waits.ts';
import { VisitorCounter } from '../waiting-room/visitor-counter.ts';
import { WorkerSpeeds } from '../waiting-room/worker-speeds.ts';
import { WaitingRoomController } from '../waiting-room/waiting-room.controller.ts';
import { WaitingRoomService } from '../waiting-room/waiting-room.service.ts';
import { buy, HOST } from './dry-run-buyer.ts';
import { catalogueOf, droppingProducer, GrantingLimits, queueLogOf, startApprovingProvider } from './stand-ins.ts';

const CONCURRENCY = 32;
const SEAT_COUNT = 10;
/** A busy machine can delay even the provider in this process for seconds. */
const PAYMENT_TIMEOUT_MS = 60_000;

export interface DryRunOptions {
  readonly configuration: Configuration;
  readonly seatLock: SeatLock;
  readonly kafka: KafkaClient;
  /** Ends the dry run early. */
  readonly isOver: () => boolean;
}

/** Returns how many orders it has placed. Rejects if one of them is not accepted. */
export async function dryRun(options: DryRunOptions): Promise<number> {
  const { seatLock, kafka, isOver } = options;
  const eventId = `warm-up-${randomUUID().slice(0, 8)}`;
  const seatIds = Array.from({ length: SEAT_COUNT }, (_, index) => `${eventId}:A-1-${index + 1}`);
  const logger = createLogger({ service: 'warm-up', level: 'silent' });
  await using provider = await startApprovingProvider();
  const { STRIPE_SECRET_KEY: _withoutStripe, ...settings } = options.configuration;
  const configuration = {
    ...settings,
    PAYMENT_SIMULATOR_URL: `http://${HOST}:${(provider.address() as AddressInfo).port}`,
    PAYMENT_RATE_LIMIT: 0,
    PAYMENT_TIMEOUT_MS,
    PUBLISH_LINGER_MS: 1,
    MAX_CONCURRENT_RESERVATIONS: 2 * CONCURRENCY,
    REQUIRE_SESSION: false,
  };
  const gateway = await createPaymentGateway(configuration, { kafka, logger });
  const app = await startCopy({ configuration, seatLock, gateway, eventId, seatIds, logger });
  try {
    const { port } = app.getHttpServer().address() as AddressInfo;
    let placed = 0;
    const sendBuyers = async (): Promise<void> => {
      while (placed < configuration.WARM_UP_ORDERS && !isOver()) {
        placed += 1;
        await buy({ port, eventId, seatId: seatIds[placed % SEAT_COUNT] ?? '', isBrowser: placed % 2 === 0 });
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, sendBuyers));
    return placed;
  } finally {
    await app.close();
  }
}

interface Parts {
  readonly configuration: Configuration;
  readonly seatLock: SeatLock;
  readonly gateway: PaymentGateway;
  readonly eventId: string;
  readonly seatIds: readonly string[];
  readonly logger: Logger;
}

function standIn<Service>(provide: Abstract<Service>, useValue: NoInfer<Partial<Service>>): ValueProvider {
  return { provide, useValue };
}

async function startCopy(parts: Parts): Promise<NestFastifyApplication> {
  const { configuration, seatLock, gateway, eventId, seatIds, logger } = parts;
  const catalogue = catalogueOf(eventId, seatIds);
  const shutdown = new Shutdown(logger);
  const providers = [
    { provide: SeatLock, useValue: seatLock },
    // An order that would wait for its bank fails instead.
    standIn(CheckoutStore, { addRecent: async () => {} }),
    standIn(PendingContacts, { put: async () => {} }),
    standIn(BacklogService, { lag: null, estimatedDrainMs: () => null }),
    standIn(RecoveryService, { closure: null }),
    standIn(GiveWayPolicy, { measure: () => {} }),
    Gates,
    ProviderLimit,
    SessionService,
  ];
  const checkout = CheckoutModule.register({
    providers: [
      { provide: Catalogue, useValue: catalogue },
      { provide: PaymentGateway, useValue: gateway },
      { provide: SeatLimits, useClass: GrantingLimits },
      { provide: ProviderGate, useExisting: ProviderLimit },
      { provide: ReservationPublisher, useValue: new ReservationPublisher(droppingProducer, configuration, logger) },
      // The real one would complete the orders of real buyers who wait for their bank.
      standIn(ChallengeService, {}),
      HoldLimits,
      CardCheck,
    ],
  });
  const module: DynamicModule = {
    module: class DryRun {},
    imports: [
      OperationsModule.forRoot({ name: 'warm-up', configuration, logger, shutdown }),
      { module: class StandIns {}, global: true, providers, exports: providers },
      checkout,
    ],
    controllers: [CheckoutController, PagesController, WaitingRoomController],
    providers: [
      { provide: CatalogueService, useValue: catalogue },
      { provide: QueueLogService, useValue: queueLogOf(eventId) },
      CheckIns,
      DocumentsService,
      EntranceService,
      TurnWaits,
      VisitorCounter,
      WorkerSpeeds,
      WaitingRoomService,
      { provide: APP_FILTER, useClass: ProblemFilter },
      { provide: APP_PIPE, useClass: SchemaPipe },
    ],
  };
  const adapter = new HttpAdapter(shutdown);
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- NestJS declares its options as a class.
  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, { abortOnError: false });
  shedLoad(adapter, { gates: app.get(Gates), health: app.get(HealthRegistry), onRejected: () => {} });
  await app.listen(0, HOST);
  return app;
}
