import { Dependencies, Global, Module, type OnApplicationShutdown } from '@nestjs/common';
import { HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, SERVICE_NAME, Shutdown } from '@seatlog/service/nest';
import { CheckoutStore } from './checkout-store.ts';
import { PendingContacts } from './pending-contacts.ts';
import { SeatLock } from './seat-lock.ts';

const CLOSE_TIMEOUT_MS = 500;
/** Enough for a restart of Redis, and for a machine on which all services start at the same time. */
const CONNECT_ATTEMPTS = 20;

interface SeatLockConfiguration {
  readonly REDIS_URL: string;
  /** Missing in a service that locks no seats. */
  readonly SEAT_LOCK_TTL_MS?: number;
  readonly REQUEST_LEASE_MS?: number;
  readonly BASKET_HOLD_MS?: number;
}

/** Provides the `SeatLock`, the other stores on its connection to Redis, and their readiness check. */
export class SeatLockModule implements OnApplicationShutdown {
  readonly #seatLock: SeatLock;
  readonly #shutdown: Shutdown;

  constructor(seatLock: SeatLock, health: HealthRegistry, shutdown: Shutdown) {
    this.#seatLock = seatLock;
    this.#shutdown = shutdown;
    health.register('redis', () => seatLock.ping());
    health.registerStore('Redis', () => seatLock.ping());
  }

  onApplicationShutdown(): Promise<void> {
    return this.#shutdown.step('Redis', CLOSE_TIMEOUT_MS, () => this.#seatLock.close());
  }
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(SeatLock, HealthRegistry, Shutdown)(SeatLockModule);
Global()(SeatLockModule);
Module({
  providers: [
    {
      provide: SeatLock,
      inject: [SERVICE_NAME, CONFIGURATION, LOGGER],
      useFactory: (clientName: string, configuration: SeatLockConfiguration, logger: Logger) =>
        SeatLock.connect({
          url: configuration.REDIS_URL,
          clientName,
          connectAttempts: CONNECT_ATTEMPTS,
          lockTtlMs: configuration.SEAT_LOCK_TTL_MS ?? 0,
          leaseMs: configuration.REQUEST_LEASE_MS,
          basketHoldMs: configuration.BASKET_HOLD_MS,
          onConnectionError: (error) => logger.warn({ error }, 'Redis connection failed'),
        }),
    },
    { provide: CheckoutStore, inject: [SeatLock], useFactory: ({ checkouts }: SeatLock) => checkouts },
    { provide: PendingContacts, inject: [SeatLock], useFactory: ({ contacts }: SeatLock) => contacts },
  ],
  exports: [SeatLock, CheckoutStore, PendingContacts],
})(SeatLockModule);
