/**
 * Delays a producer's first batch in a partition until the coordinator has confirmed that the partition belongs to the
 * ongoing transaction (X11, KIP-890). Otherwise a late batch would begin a transaction that nobody ends, and block
 * `read_committed` consumers permanently.
 */
import type { PartitionLog, ProducerSequence } from '@seatlog/commit-log';
import { errorByCode, ErrorCode } from '@seatlog/kafka-protocol';
import { EPOCH_BUMP_VERSION } from '@seatlog/transaction-coordinator';
import type { Verification, VerifyBatch } from '../replicas/replica-service.ts';
import type { AddPartitionsSender } from './add-partitions-sender.ts';

/** Per producer and partition. Clients have at most five requests in flight on a connection. */
const MAX_WAITING_BATCHES = 100;

/** What the version of a client's request implies. */
export interface TransactionalClient {
  readonly transactionalId: string;
  /** Whether the broker adds the partition to the transaction, as in transaction version 2. */
  readonly addsPartitions: boolean;
  readonly supportsAbortableError: boolean;
  /** Error after which the client sends the same request again. */
  readonly retriableError: number;
}

interface WaitingBatch {
  readonly client: TransactionalClient;
  readonly batch: ProducerSequence;
  readonly done: (verification: Verification) => void;
  /** Guard that was valid before the request that the coordinator has confirmed. */
  confirmedGuard: number | null;
}

export class TransactionVerifier {
  readonly #sender: Pick<AddPartitionsSender, 'send'>;
  readonly #isEnabled: boolean;
  /** Batches by producer id. The first one waits for the coordinator, and the others must not overtake it (X15). */
  readonly #queues = new WeakMap<PartitionLog, Map<number, WaitingBatch[]>>();

  constructor(sender: Pick<AddPartitionsSender, 'send'>, isEnabled: boolean) {
    this.#sender = sender;
    this.#isEnabled = isEnabled;
  }

  forClient(client: TransactionalClient): VerifyBatch {
    if (!this.#isEnabled && !client.addsPartitions) return (_log, _batch, done) => done({ options: {} });
    return (log, batch, done) => this.#enqueue(log, { client, batch, done, confirmedGuard: null });
  }

  #enqueue(log: PartitionLog, waiting: WaitingBatch): void {
    const { producerId } = waiting.batch;
    const queues = this.#queues.get(log) ?? new Map<number, WaitingBatch[]>();
    const queue = queues.get(producerId);
    if (queue === undefined) {
      this.#queues.set(log, queues.set(producerId, [waiting]));
      this.#drain(log, producerId);
    } else if (queue.length < MAX_WAITING_BATCHES) {
      queue.push(waiting);
    } else {
      waiting.done(rejection(waiting.client, ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }
  }

  #drain(log: PartitionLog, producerId: number): void {
    const queue = this.#queues.get(log)?.get(producerId) ?? [];
    for (let next = queue[0]; next !== undefined; next = queue[0]) {
      const guard = log.startVerification(next.batch);
      // A marker changes the guard. It may belong to the previous transaction, so the coordinator decides again.
      if (guard !== null && guard !== next.confirmedGuard) return this.#confirm(log, queue, next, guard);
      queue.shift();
      const transactionVersion = next.client.addsPartitions ? EPOCH_BUMP_VERSION : 0;
      next.done({ options: { transactionVersion, verificationGuard: guard ?? -1 } });
    }
    this.#queues.get(log)?.delete(producerId);
  }

  #confirm(log: PartitionLog, queue: WaitingBatch[], first: WaitingBatch, guard: number): void {
    const { transactionalId, addsPartitions } = first.client;
    const { producerId, producerEpoch } = first.batch;
    const { topic, partition } = log;
    const request = { transactionalId, producerId, producerEpoch, topic, partition, verifyOnly: !addsPartitions };
    this.#sender.send(request, (errorCode) => {
      if (errorCode === ErrorCode.NONE) {
        first.confirmedGuard = guard;
      } else {
        // After a transient error the later batches fail too, because they would be out of order.
        const failed = queue.splice(0, isTransient(errorCode) ? queue.length : 1);
        for (const { client, done } of failed) done(rejection(client, errorCode));
      }
      this.#drain(log, producerId);
    });
  }
}

function isTransient(errorCode: number): boolean {
  return errorCode === ErrorCode.OPERATION_NOT_ATTEMPTED || errorByCode(errorCode).retriable;
}

/** X16, X29. */
function rejection(client: TransactionalClient, cause: number): Verification {
  const reason = `The coordinator did not confirm that the partition is in the transaction: ${errorByCode(cause).name}.`;
  if (isTransient(cause)) return { errorCode: client.retriableError, reason };
  if (cause === ErrorCode.PRODUCER_FENCED) return { errorCode: ErrorCode.INVALID_PRODUCER_EPOCH, reason };
  if (cause === ErrorCode.INVALID_PRODUCER_ID_MAPPING) return { errorCode: cause, reason };
  return {
    errorCode: client.supportsAbortableError ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.INVALID_TXN_STATE,
    reason,
  };
}
