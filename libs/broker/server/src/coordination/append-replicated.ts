import type { AppendOptions } from '@seatlog/commit-log';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { PartitionBatch, ReplicaService } from '../replicas/replica-service.ts';

const ACKS_ALL = -1;

/**
 * Appends a coordinator's batch and waits until it is replicated or the leadership ends. There is no timeout, because
 * a coordinator must apply a write that is replicated after its client got a timeout error.
 */
export function appendReplicated(
  replicas: ReplicaService,
  batch: PartitionBatch,
  appendOptions: AppendOptions,
  done: (errorCode: number) => void,
): void {
  const timeoutMs = Number.MAX_SAFE_INTEGER;
  replicas.produce(
    { acks: ACKS_ALL, timeoutMs, origin: 'coordinator', allowZstd: true, batches: [batch], appendOptions },
    ([outcome]) => done(outcome?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR),
  );
}
