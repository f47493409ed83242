import { Global, Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { CrowdWatch } from './crowd-watch.ts';

export { CrowdWatch, MAX_GIVE_WAY_MS } from './crowd-watch.ts';

/** Provides the one `CrowdWatch` of a service. */
export class CrowdModule {}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Global()(CrowdModule);
Module({
  providers: [
    { provide: CrowdWatch, inject: [KAFKA_CLIENT], useFactory: (kafka: KafkaClient) => CrowdWatch.of(kafka) },
  ],
  exports: [CrowdWatch],
})(CrowdModule);
