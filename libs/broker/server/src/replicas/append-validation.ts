import {
  type BatchRules,
  Compression,
  errorByCode,
  ErrorCode,
  MAX_EXPANSION,
  type RecordError,
  recompressBatch,
  validateBatch,
} from '@seatlog/kafka-protocol';
import { isInternalTopic } from '@seatlog/metadata-quorum';
import type { TopicConfig } from '../config/topic-config.ts';
import type { Partition } from './partition.ts';

export interface AppendRejection {
  readonly errorCode: number;
  readonly reason: string | null;
  readonly recordErrors?: readonly RecordError[];
}

/**
 * Returns an error if this replica is not the leader, or if the ISR is too small for acks=all. R17: the latter is
 * rejected before anything is written.
 */
export function validateLeader(partition: Partition, acks: number): AppendRejection | null {
  const errorCode = partition.appendError(acks);
  if (errorCode === ErrorCode.NONE) return null;
  const isUnderMinIsr = errorCode === ErrorCode.NOT_ENOUGH_REPLICAS;
  return { errorCode, reason: isUnderMinIsr ? errorByCode(errorCode).message : null };
}

/**
 * Validation rules for client batches, derived from the topic's configs and reused for all batches. `allowZstd` and
 * `now` are set for each batch.
 */
export class ClientBatchRules implements BatchRules {
  readonly config: TopicConfig;
  readonly maxBatchBytes: number;
  readonly requireKeys: boolean;
  readonly maxTimestampAheadMs: number;
  readonly maxTimestampBehindMs: number;
  allowZstd = true;
  now = 0;

  constructor(config: TopicConfig) {
    const usesCreateTime = config['message.timestamp.type'] === 'CreateTime';
    this.config = config;
    this.maxBatchBytes = config['max.message.bytes'];
    this.requireKeys = config['cleanup.policy'].includes('compact');
    this.maxTimestampAheadMs = usesCreateTime ? config['message.timestamp.after.max.ms'] : NO_BOUND;
    this.maxTimestampBehindMs = usesCreateTime ? config['message.timestamp.before.max.ms'] : NO_BOUND;
  }
}

const NO_BOUND = Number.POSITIVE_INFINITY;

/**
 * Validates a client's batch against the topic's configs. Coordinators' batches need no validation, because the broker
 * builds them itself.
 */
export function validateClientBatch(
  partition: Partition,
  batch: Uint8Array,
  allowZstd: boolean,
  now: number,
): AppendRejection | null {
  if (isInternalTopic(partition.topic)) {
    const reason = `Clients cannot write to the internal topic ${partition.topic}.`;
    return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, reason };
  }
  const rules = partition.clientBatchRules;
  rules.allowZstd = allowZstd;
  rules.now = now;
  return validateBatch(batch, rules);
}

/** Returns a valid batch of a client in the codec of the topic. By default, that is the batch itself. */
export function inTopicCodec({ config }: Partition, batch: Uint8Array): Uint8Array | AppendRejection {
  const codec = config['compression.type'];
  if (codec === 'producer') return batch;
  const maxBytes = config['max.message.bytes'];
  const stored = recompressBatch(
    batch,
    Compression[codec === 'uncompressed' ? 'none' : codec],
    maxBytes * MAX_EXPANSION,
  );
  if (stored.length <= maxBytes) return stored;
  const reason = `With compression.type=${codec} the batch has ${stored.length} bytes; the maximum is ${maxBytes}.`;
  return { errorCode: ErrorCode.MESSAGE_TOO_LARGE, reason };
}
