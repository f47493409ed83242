import {
  BadRequestException,
  type BeforeApplicationShutdown,
  HttpException,
  HttpStatus,
  Inject,
  Injectable,
} from '@nestjs/common';
import { KafkaClientError } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { PartitionSummary, ProduceRequest, ProduceResult } from '@seatlog/view-contracts';
import { ClusterService, createConsoleClient } from '../cluster/cluster.service.ts';
import { keyOf } from '../cluster/timeline.ts';
import { AcknowledgedRecords } from './acknowledged-records.ts';

/** Longer than it takes to remove a follower from the ISR with the default settings. */
const SEND_TIMEOUT_MS = 60_000;
const MAX_SENDS_IN_FLIGHT = 16;
const COMPARE_MS = 250;
const ACKS = { '0': 0, '1': 1, all: 'all' } as const;

/** Sends records for the pages, and reports in the timeline which acknowledged ones a failover has lost. */
@Injectable()
export class ProduceService implements BeforeApplicationShutdown {
  readonly #acknowledged = new Map<string, AcknowledgedRecords>();
  #compareTimer: NodeJS.Timeout | undefined;
  #inFlight = 0;
  #lastTicket = 7000;

  constructor(
    private readonly cluster: ClusterService,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  beforeApplicationShutdown(): void {
    clearTimeout(this.#compareTimer);
  }

  /** Returns the partition of a request. Throws if nothing can be sent to it. */
  async validate(request: ProduceRequest): Promise<PartitionSummary> {
    if (request.topic.startsWith('__')) throw new BadRequestException('Only brokers write to internal topics.');
    const summary = await this.cluster.partition(request);
    if (this.#inFlight < MAX_SENDS_IN_FLIGHT) return summary;
    throw new HttpException(
      `${this.#inFlight} sends are in flight. Wait for their responses.`,
      HttpStatus.TOO_MANY_REQUESTS,
    );
  }

  async produce(request: ProduceRequest): Promise<ProduceResult> {
    const summary = await this.validate(request);
    const send = { type: 'send', count: request.count, acks: request.acks } as const;
    const update = this.cluster.state.timeline.add(summary, Date.now(), { ...send, result: null });
    const start = performance.now();
    const offsets: number[] = [];
    this.#inFlight += 1;
    const error = await this.#send(request, summary, offsets).catch(errorCodeOf);
    this.#inFlight -= 1;
    const result: ProduceResult = {
      offsets: offsets.length === 0 ? null : [Math.min(...offsets), Math.max(...offsets)],
      tookMs: performance.now() - start,
      error,
    };
    update({ ...send, result });
    return result;
  }

  /**
   * Adds the acknowledged offsets to the list, and returns an error code or null. Each send has its own client that
   * starts at the leader, so that it waits neither for a paused broker nor behind an earlier send. There are no
   * retries, because they would hide the errors that the pages are meant to show.
   */
  async #send(request: ProduceRequest, summary: PartitionSummary, offsets: number[]): Promise<string | null> {
    const { topic, partition, acks } = request;
    const { leader, leaderEpoch } = summary;
    const { brokers } = this.cluster.state;
    if (leader === null || brokers.view(leader, Date.now()).status === 'down') return 'LEADER_NOT_AVAILABLE';
    const acknowledged = this.#acknowledgedOf(summary);
    await using client = createConsoleClient(brokers.addressOf(leader), SEND_TIMEOUT_MS);
    const producer = client.producer({ acks: ACKS[acks], enableIdempotence: false, retries: 0 });
    const records = Array.from({ length: request.count }, () => {
      const ticket = ++this.#lastTicket;
      const { key = `ticket-${ticket}`, value = JSON.stringify({ ticket, amount: 9500, currency: 'EUR' }) } = request;
      return { partition, key, value, timestamp: Date.now() };
    });
    for (const batch of request.asOneBatch ? [records] : records.map((record) => [record])) {
      const { ranges } = await producer.sendAll(topic, batch);
      for (const { firstIndex, firstOffset, count } of acks === '0' ? [] : ranges) {
        batch.slice(firstIndex, firstIndex + count).forEach(({ value, timestamp }, index) => {
          offsets.push(firstOffset + index);
          acknowledged.add({ offset: firstOffset + index, value, timestamp, acks, leaderEpoch });
        });
      }
    }
    return null;
  }

  #acknowledgedOf(summary: PartitionSummary): AcknowledgedRecords {
    const records = this.#acknowledged.getOrInsertComputed(
      keyOf(summary),
      () => new AcknowledgedRecords(summary, summary.leaderEpoch),
    );
    this.#compareTimer ??= setTimeout(() => void this.#compare(), COMPARE_MS).unref();
    return records;
  }

  async #compare(): Promise<void> {
    const { state, admin } = this.cluster;
    for (const [key, records] of this.#acknowledged) {
      if (state.summary(records.name) === null) this.#acknowledged.delete(key);
      const leader = state.leaderReport(records.name);
      try {
        const comparison = leader && (await records.compare(admin, leader));
        if (comparison !== null) state.timeline.add(records.name, Date.now(), comparison);
      } catch (error) {
        this.logger.warn({ error, partition: key }, 'cannot compare the acknowledged records with the log, retrying');
      }
    }
    this.#compareTimer?.refresh();
  }
}

/** Returns the code of the innermost client error, which names the reason. */
function errorCodeOf(error: unknown): string {
  if (!(error instanceof KafkaClientError)) return String(error);
  return error.cause instanceof KafkaClientError ? errorCodeOf(error.cause) : error.code;
}
