import { join } from 'node:path';
import { HttpException, Injectable, NotFoundException, ServiceUnavailableException } from '@nestjs/common';
import { errorMessage, peerTimeout } from '@seatlog/runtime';
import type { BatchCopy, PartitionName, PartitionSummary, RecordTimes } from '@seatlog/view-contracts';
import { ClusterService } from '../cluster/cluster.service.ts';
import { copyOf, missingCopy } from './batch-copy.ts';
import { type RawBatch, readBatchFromFiles, readIndexFile } from './log-files.ts';

const TIMEOUT_MS = 10_000;

/** Reads the log of a single replica, from the best source that is available. */
@Injectable()
export class ReplicasService {
  constructor(private readonly cluster: ClusterService) {}

  /** Returns why the files of replicas cannot be read, or null if they can. */
  unavailableReason(): string | null {
    if (!this.cluster.hasBrokerHttp)
      return "Kafka's protocol has no access to segments, indexes or the disks of followers.";
    return this.cluster.state.brokers.serveRecords
      ? null
      : 'Start the brokers with seatlog.http.records=true to see their files.';
  }

  async copiesOf(name: PartitionName, offset: number): Promise<readonly BatchCopy[]> {
    const summary = await this.cluster.partition(name);
    const leaderFirst = summary.replicas.toSorted(
      (a, b) => Number(b === summary.leader) - Number(a === summary.leader),
    );
    return Promise.all(
      leaderFirst.map(async (brokerId): Promise<BatchCopy> => {
        try {
          const raw = await this.#readBatch(brokerId, summary, offset);
          if (raw !== null) return copyOf(brokerId, raw, offset);
          return missingCopy(brokerId, summary, offset, `Offset ${offset} is not in this log.`);
        } catch (error) {
          return missingCopy(brokerId, summary, offset, errorMessage(error));
        }
      }),
    );
  }

  /** Omits replicas that do not respond. */
  async timesOf(
    name: PartitionName,
    offset: number,
  ): Promise<readonly (RecordTimes & { readonly brokerId: number })[]> {
    const results = await Promise.allSettled(
      (this.cluster.state.summary(name)?.replicas ?? []).map(async (brokerId) => {
        const response = await this.request(brokerId, name, `times?offset=${offset}`);
        return { ...((await response.json()) as RecordTimes), brokerId };
      }),
    );
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  }

  async indexFile(brokerId: number, name: PartitionName, segment: number): Promise<Buffer> {
    const folder = this.#folderOf(brokerId, await this.cluster.partition(name));
    if (folder === null) throw new NotFoundException(`The files of broker ${brokerId} are not on this machine.`);
    return readIndexFile(folder, segment);
  }

  async request(brokerId: number, { topic, partition }: PartitionName, resource: string): Promise<Response> {
    const reason = this.unavailableReason();
    if (reason !== null) throw new NotFoundException(reason);
    const url = this.cluster.httpUrlOf(brokerId);
    if (url === undefined || !this.cluster.state.brokers.responds(brokerId, Date.now())) {
      throw new ServiceUnavailableException(`Broker ${brokerId} does not respond.`);
    }
    const response = await fetch(new URL(`/partitions/${topic}/${partition}/${resource}`, url), {
      signal: peerTimeout(TIMEOUT_MS),
    });
    if (response.ok) return response;
    if (response.status >= 500)
      throw new ServiceUnavailableException(`Broker ${brokerId} cannot read the log. See its output.`);
    throw new HttpException(((await response.json()) as { detail: string }).detail, response.status);
  }

  async #readBatch(brokerId: number, summary: PartitionSummary, offset: number): Promise<RawBatch | null> {
    const { topic, partition, leader } = summary;
    if (this.unavailableReason() !== null && brokerId === leader) {
      const [bytes] = await this.cluster.admin.fetchBatches({ topic, partition, offset }, { maxBytes: 1 });
      return bytes === undefined ? null : { bytes, file: null };
    }
    const folder = this.#folderOf(brokerId, summary);
    if (folder !== null && !this.cluster.state.brokers.responds(brokerId, Date.now()))
      return readBatchFromFiles(folder, offset);
    const response = await this.request(brokerId, summary, `bytes?offset=${offset}`);
    const header = (name: string) => Number(response.headers.get(`seatlog-${name}`));
    return { bytes: await response.bytes(), file: { segment: header('segment'), position: header('position') } };
  }

  /** Takes a summary, so that only the names of existing partitions become paths. */
  #folderOf(brokerId: number, { topic, partition }: PartitionSummary): string | null {
    const directory = this.cluster.state.brokers.processOf(brokerId)?.logDirectory;
    return directory === undefined ? null : join(directory, `${topic}-${partition}`);
  }
}
