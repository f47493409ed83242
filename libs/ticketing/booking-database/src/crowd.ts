import { Global, Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { type ConsumerStep, KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { CrowdWatch } from './crowd-watch.ts';

export { CrowdWatch, MAX_GIVE_WAY_MS } from './crowd-watch.ts';

/** Nest's `ModuleRef`. */
interface Modules {
  get(type: typeof CrowdWatch, options: { strict: false }): CrowdWatch;
}

/**
 * For the interceptor of a consumer that no buyer waits for. It looks the watch up for each poll, because the watch needs
 * the client, and the client's options contain the interceptor.
 */
export async function giveWayBeforePoll(modules: Modules, { type }: ConsumerStep): Promise<void> {
  if (type === 'process') await modules.get(CrowdWatch, { strict: false }).giveWay();
}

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
