import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { ClusterService } from '../cluster/cluster.service.ts';
import type { Configuration } from '../configuration.ts';
import { ProduceService } from './produce.service.ts';

const MAX_REPLICAS = 3;
const RETRY_MS = 1000;
/** A few clicks fill a segment. Apache Kafka does not accept segments below 1 MiB. */
const TINY_SEGMENTS = { 'segment.bytes': '8000', 'index.interval.bytes': '500', 'retention.bytes': '24000' };
/** The shop's brokers sync each record. A thousand single sends would then measure the disk, and could take a minute. */
const NO_SYNC = { 'flush.messages': '9223372036854775807' };
/** Sent to empty topics, so that the pages have something to show. Single records make an index with many entries. */
const FIRST_RECORDS = [
  { topic: 'playground', partition: 0, count: 20, acks: 'all', asOneBatch: true },
  { topic: 'five-steps', partition: 0, count: 90, acks: '1', asOneBatch: false },
] as const;

/** Creates the topics for experiments in lab mode. No service reads them, so test records cannot disturb the sale. */
@Injectable()
export class PlaygroundService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();

  constructor(
    private readonly cluster: ClusterService,
    private readonly producer: ProduceService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEATLOG_LAB'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    if (!this.configuration.SEATLOG_LAB) return;
    this.#loop.start({
      name: 'playground',
      run: (signal) => this.#createTopics(signal).then(() => void this.#loop.stop()),
      pauseMs: RETRY_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot create the topics for experiments, retrying'),
    });
  }

  beforeApplicationShutdown(): void {
    void this.#loop.stop();
  }

  async #createTopics(signal: AbortSignal): Promise<void> {
    const { admin, hasBrokerHttp } = this.cluster;
    const replicationFactor = Math.min(MAX_REPLICAS, (await admin.describeCluster()).brokers.length);
    const topics = [
      { name: 'playground', partitions: 3, replicationFactor },
      { name: 'five-steps', partitions: 1, replicationFactor, configs: hasBrokerHttp ? TINY_SEGMENTS : {} },
    ];
    await admin.createTopics(topics, { ifNotExists: true });
    // The brokers have to report the new partitions first.
    await systemSleep(RETRY_MS, signal);
    await admin.alterConfigs([{ resource: { type: 'topic', name: 'playground' }, set: NO_SYNC }]);
    for (const request of FIRST_RECORDS) {
      if ((await this.cluster.partition(request)).highWatermark > 0) continue;
      const { error } = await this.producer.produce(request);
      if (error !== null) throw new Error(error);
    }
  }
}
