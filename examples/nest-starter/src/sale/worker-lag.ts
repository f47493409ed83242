import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import type { Admin, KafkaClient, ListedOffset } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { groups, orders } from './topics.js';

const LIMIT = { timeoutMs: 3000 };
const POLL_MS = 1000;

/** The consumer lag of the workers: the orders in the log whose offsets they have not committed yet. */
@Injectable()
export class WorkerLag {
  private readonly admin: Admin;

  constructor(@InjectKafkaClient() kafka: KafkaClient) {
    this.admin = kafka.admin();
  }

  async measure(): Promise<number> {
    return this.countBefore(await this.endOffsets());
  }

  /** Resolves when the workers have processed every order that is in the log at the time of the call. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const ends = await this.endOffsets();
    while ((await this.countBefore(ends)) > 0) await sleep(POLL_MS, undefined, { signal });
  }

  private async endOffsets(): Promise<readonly ListedOffset[]> {
    const topics = await this.admin.describeTopics([orders.name], LIMIT);
    const partitions = topics.flatMap((topic) => topic.partitions);
    const wanted = partitions.map(({ partition }) => ({ topic: orders.name, partition }));
    return this.admin.listOffsets(wanted, 'latest', LIMIT);
  }

  private async countBefore(ends: readonly ListedOffset[]): Promise<number> {
    const commits = await this.admin.fetchOffsets(groups.worker, { ...LIMIT, partitions: ends });
    const committed = new Map(commits.map(({ partition, offset }) => [partition, offset]));
    const lags = ends.map(({ partition, offset }) => Math.max(0, (offset ?? 0) - (committed.get(partition) ?? 0)));
    return lags.reduce((sum, lag) => sum + lag, 0);
  }
}
