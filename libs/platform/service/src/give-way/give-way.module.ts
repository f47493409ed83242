import type { DynamicModule, InjectionToken } from '@nestjs/common';
import { systemClock } from '@seatlog/runtime';
import { CONFIGURATION } from '../lifecycle/operations.module.ts';
import { createCpuMeter } from './cpu-meter.ts';
import { GiveWayPolicy, MAX_SAMPLE_AGE_MS } from './give-way-policy.ts';

/** The part of Kafka's admin client that is needed here. This layer cannot import the client. */
interface Admin {
  describeTopics(names: string[], options: object): Promise<{ partitions: { partition: number }[] }[]>;
  listOffsets(partitions: object[], at: 'latest', options: object): Promise<{ offset: number | null }[]>;
}

/** Nest's `ModuleRef`. */
interface Modules {
  get(type: typeof GiveWayPolicy, options: { strict: false }): GiveWayPolicy;
}

/** Provides the one `GiveWayPolicy` of a service, whose configuration must have the `giveWayFields`. */
export class GiveWayModule {
  /** `orders` is the topic that has a record for each ordered seat. */
  static register(
    kafkaClient: InjectionToken,
    orders: { readonly name: string },
    createMeter = createCpuMeter,
  ): DynamicModule {
    const useFactory = (kafka: { admin(): Admin }, { GIVE_WAY }: { readonly GIVE_WAY: boolean }): GiveWayPolicy =>
      new GiveWayPolicy({
        countOrders: () => countRecords(kafka.admin(), orders.name),
        readBusyShare: GIVE_WAY ? createMeter() : () => 0,
        clock: systemClock,
      });
    return {
      module: GiveWayModule,
      global: true,
      providers: [{ provide: GiveWayPolicy, inject: [kafkaClient, CONFIGURATION], useFactory }],
      exports: [GiveWayPolicy],
    };
  }
}

/**
 * For the interceptor of a consumer that no buyer waits for. It looks the policy up for each poll, because the policy needs
 * the client, and the client's options contain the interceptor.
 */
export async function giveWayBeforePoll(modules: Modules, step: { readonly type: string }): Promise<void> {
  if (step.type === 'process') await modules.get(GiveWayPolicy, { strict: false }).wait();
}

async function countRecords(admin: Admin, topic: string): Promise<number> {
  const options = { timeoutMs: MAX_SAMPLE_AGE_MS };
  const [described] = await admin.describeTopics([topic], options);
  const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
  const ends = await admin.listOffsets(partitions, 'latest', options);
  return ends.reduce((sum, { offset }) => sum + (offset ?? 0), 0);
}
