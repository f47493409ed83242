import { apis, errorByCode, ErrorCode } from '@seatlog/kafka-protocol';
import type { MarkersToWrite } from '@seatlog/transaction-coordinator';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import { BrokerBatcher, type InterBrokerOptions } from './broker-batcher.ts';
import { type MarkersRequest, type MarkersResponse, type MarkerWriterServices, writeMarkers } from './marker-writer.ts';

const RETRY_BACKOFF_MS = 100;

export interface DecidedTransaction extends MarkersToWrite {
  readonly coordinatorEpoch: number;
  /** Returns false once the coordinator has resigned. */
  isActive(): boolean;
  /** Called when all markers are replicated. */
  done(): void;
}

interface PendingMarker {
  readonly transaction: DecidedTransaction;
  /** Shared by the markers of the transaction. */
  readonly progress: { missing: number; isFenced: boolean };
  readonly topic: string;
  readonly partition: number;
}

/** Sends the markers of decided transactions to the leaders of their partitions, until all are written (X26). */
export class MarkerSender {
  readonly #options: InterBrokerOptions;
  readonly #batcher: BrokerBatcher<PendingMarker, MarkersRequest, MarkersResponse>;
  readonly #warnings: RateLimitedLog;

  constructor(options: InterBrokerOptions & MarkerWriterServices) {
    this.#options = options;
    this.#warnings = new RateLimitedLog(options.clock, options.log);
    this.#batcher = new BrokerBatcher<PendingMarker, MarkersRequest, MarkersResponse>(options, {
      api: apis.writeTxnMarkers,
      serve: (request, respond) => writeMarkers(options, request, respond),
      prepare: (pending) => ({
        request: { markers: pending.map(toRequestEntry) },
        onResponse: (response) => {
          for (const [index, marker] of pending.entries()) {
            const result = response?.markers[index]?.topics[0]?.partitions[0];
            this.#onResult(marker, result?.errorCode ?? ErrorCode.NETWORK_EXCEPTION);
          }
        },
      }),
    });
  }

  send(transaction: DecidedTransaction): void {
    const targets = transaction.topics.flatMap(({ name, partitions }) =>
      partitions.map((partition) => ({ topic: name, partition })),
    );
    const progress = { missing: targets.length, isFenced: false };
    if (targets.length === 0) transaction.done();
    for (const target of targets) this.#enqueue({ ...target, transaction, progress });
  }

  close(): void {
    this.#batcher.close();
  }

  #enqueue(marker: PendingMarker): void {
    if (!marker.transaction.isActive() || marker.progress.isFenced) return;
    const partition = this.#options.metadata.image.topics.get(marker.topic)?.partitions[marker.partition];
    // The partition existed when a coordinator added it, so its topic has been deleted.
    if (partition === undefined) this.#onResult(marker, ErrorCode.NONE);
    else this.#batcher.add(partition.leader, marker);
  }

  #onResult(marker: PendingMarker, errorCode: number): void {
    const { transaction, progress, topic, partition } = marker;
    if (!transaction.isActive()) return;
    if (errorCode === ErrorCode.NONE) {
      progress.missing -= 1;
      if (progress.missing === 0) transaction.done();
      return;
    }
    const error = errorByCode(errorCode);
    if (!error.retriable) {
      const { transactionalId } = transaction;
      this.#warnings.warn('A partition rejected a transaction marker', {
        transactionalId,
        topic,
        partition,
        error: error.name,
      });
    }
    if (errorCode === ErrorCode.INVALID_PRODUCER_EPOCH || errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED) {
      progress.isFenced = true;
    } else {
      this.#options.timers.schedule(RETRY_BACKOFF_MS, () => this.#enqueue(marker));
    }
  }
}

function toRequestEntry({ transaction, topic, partition }: PendingMarker): MarkersRequest['markers'][number] {
  const { producerId, producerEpoch, coordinatorEpoch, transactionVersion, outcome } = transaction;
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    transactionVersion,
    transactionResult: outcome === 'commit',
    topics,
  };
}
