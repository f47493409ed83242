import { Module } from '@nestjs/common';
import { OutboxRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { addFailingItemsGauge, DatabaseModule, DiskWatch } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { RestoreWatchModule } from '@seatlog/recovery/nest';
import { HealthRegistry, Registry, toClientOptions } from '@seatlog/service';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { OutboxModule } from './outbox.module.ts';

@Module({
  imports: [
    DatabaseModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION],
      useFactory: (clientId: string, configuration: Configuration) => {
        // Together shorter than `LEASE_MS`.
        const maxBlockMs = Math.floor(configuration.LEASE_MS * 0.1);
        const deliveryTimeoutMs = Math.floor(configuration.LEASE_MS * 0.8);
        const producer = { maxBlockMs, deliveryTimeoutMs, requestTimeoutMs: Math.ceil(deliveryTimeoutMs / 2) };
        return { client: toClientOptions(clientId, configuration, securityFromEnvironment()), producer };
      },
    }),
    RestoreWatchModule,
    OutboxModule,
  ],
  providers: [DiskWatch],
})
export class AppModule {
  constructor(health: HealthRegistry, outbox: OutboxRepository, registry: Registry, stuckWork: StuckWorkRepository) {
    addFailingItemsGauge(registry, stuckWork, ['outbox']);
    health.register('database', () => outbox.pingPrimary());
  }
}
