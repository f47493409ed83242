import { Global, Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { HealthRegistry, type Logger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { workersOf } from './consumers.ts';
import { PositionModule } from './position.module.ts';
import { PositionRepository } from './position-repository.ts';
import { RestoreWatch } from './restore-watch.ts';
import { StoredPositions } from './stored-positions.ts';

/** Provides the `RestoreWatch` of a service, and the `StoredPositions` of its consumers. */
export class RestoreWatchModule {}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Global()(RestoreWatchModule);
Module({
  imports: [PositionModule],
  providers: [
    {
      provide: RestoreWatch,
      inject: [PositionRepository, KAFKA_CLIENT, CONFIGURATION],
      useFactory: (positions: PositionRepository, client: KafkaClient, settings: { readonly WORKER_GROUP?: string }) =>
        new RestoreWatch(
          positions,
          client,
          settings.WORKER_GROUP === undefined ? [] : [workersOf(settings.WORKER_GROUP)],
        ),
    },
    {
      provide: StoredPositions,
      inject: [PositionRepository, RestoreWatch, Registry, LOGGER, HealthRegistry],
      useFactory: (
        positions: PositionRepository,
        watch: RestoreWatch,
        registry: Registry,
        logger: Logger,
        health: HealthRegistry,
      ) => {
        const stored = new StoredPositions(positions, watch, registry, logger);
        // A replay can take longer than any limit for a handler, and a restart would only interrupt it.
        health.registerOutsideWait(() => stored.isWaitingForReplay);
        return stored;
      },
    },
  ],
  exports: [PositionModule, RestoreWatch, StoredPositions],
})(RestoreWatchModule);
