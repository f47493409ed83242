/** Decides how a request changes the state of a transactional id. */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { AddPartitionsRequest, EndTransactionRequest, InitProducerRequest, TransactionRequest } from './events.ts';
import {
  EPOCH_BUMP_VERSION,
  hasPartitions,
  isPrepared,
  isSameProducer,
  MAX_PRODUCER_EPOCH,
  nextProducerOf,
  type ProducerIdAndEpoch,
  type TransactionMetadata,
  withPartitions,
} from './transaction-metadata.ts';

export interface Transition {
  /** Error code of the response, which is sent after `next` is replicated. */
  readonly errorCode: number;
  readonly next?: TransactionMetadata;
}

/** Returns an unused producer id, or null if none is available at the moment. */
export type ProducerIdSource = () => number | null;

const UNCHANGED = { errorCode: ErrorCode.NONE };
const CONCURRENT = { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
const FENCED = { errorCode: ErrorCode.PRODUCER_FENCED };
const INVALID_STATE = { errorCode: ErrorCode.INVALID_TXN_STATE };
const NO_ID_AVAILABLE = { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS };

const PREPARED = { commit: 'PrepareCommit', abort: 'PrepareAbort' } as const;
const COMPLETED = { commit: 'CompleteCommit', abort: 'CompleteAbort' } as const;

/**
 * X20, X24. As in Kafka, EndTxn of version 1 validates the producer first, so that a zombie gets a fatal error and not
 * a retriable one. Version 2 cannot do that, because the write in flight may change the producer's id and epoch.
 */
export function rejectDuringWrite(current: TransactionMetadata | null, request: TransactionRequest): Transition {
  const endsInSameEpoch = request.type === 'end-transaction' && request.transactionVersion < EPOCH_BUMP_VERSION;
  if (current === null || !endsInSameEpoch) return CONCURRENT;
  return validateProducer(current, request) ?? CONCURRENT;
}

/** X21, X22. A producer that has used up its epochs gets a new producer id. */
export function initProducer(
  current: TransactionMetadata | null,
  request: InitProducerRequest,
  generateId: ProducerIdSource,
): Transition {
  const { transactionalId, timeoutMs } = request;
  const lastProducer = request.producerId < 0 ? null : producerOf(request);
  if (current !== null) {
    if (isPrepared(current)) return CONCURRENT;
    const isRetry = isSameProducer(current.lastProducer, request);
    if (isRetry && current.producerEpoch <= MAX_PRODUCER_EPOCH) return UNCHANGED;
    if (lastProducer !== null && !isRetry && !isSameProducer(current, request)) return FENCED;
    if (current.state === 'Ongoing') return { ...CONCURRENT, next: fence(current, lastProducer) };
  }
  const keepsId = current !== null && current.producerEpoch < MAX_PRODUCER_EPOCH;
  const producerId = keepsId ? current.producerId : generateId();
  if (producerId === null) return NO_ID_AVAILABLE;
  return changeTo({
    transactionalId,
    state: 'Empty',
    producerId,
    producerEpoch: keepsId ? current.producerEpoch + 1 : 0,
    previousProducerId: -1,
    nextProducerId: -1,
    lastProducer,
    timeoutMs,
    topics: [],
    startTimestamp: -1,
    lastUpdateTimestamp: -1,
    transactionVersion: 0,
  });
}

/** X11, X23. */
export function addPartitions(current: TransactionMetadata, request: AddPartitionsRequest, now: number): Transition {
  if (request.producerId >= 0 && request.producerId === current.nextProducerId) return CONCURRENT;
  const rejection = validateProducer(current, request);
  if (rejection !== null) return rejection;
  if (isPrepared(current)) return CONCURRENT;
  const isOngoing = current.state === 'Ongoing';
  if (isOngoing && hasPartitions(current, request.topics)) return UNCHANGED;
  if (request.verifyOnly) return { errorCode: ErrorCode.TRANSACTION_ABORTABLE };
  return changeTo({
    ...current,
    state: 'Ongoing',
    topics: withPartitions(isOngoing ? current.topics : [], request.topics),
    startTimestamp: isOngoing ? current.startTimestamp : now,
    transactionVersion: request.transactionVersion,
    lastProducer: null,
  });
}

export function endTransaction(
  current: TransactionMetadata,
  request: EndTransactionRequest,
  generateId: ProducerIdSource,
): Transition {
  if (request.transactionVersion < EPOCH_BUMP_VERSION) {
    return validateProducer(current, request) ?? endInSameEpoch(current, request);
  }
  if (hasPreviousEpoch(current, request)) return retryWithPreviousEpoch(current, request);
  if (request.producerId >= 0 && request.producerId === current.nextProducerId) return CONCURRENT;
  return validateProducer(current, request) ?? endWithEpochBump(current, request, generateId);
}

/** Aborts the ongoing transaction under a new epoch. Only `lastProducer` can continue with that epoch. */
export function fence(current: TransactionMetadata, lastProducer: ProducerIdAndEpoch | null): TransactionMetadata {
  return { ...current, state: 'PrepareAbort', producerEpoch: current.producerEpoch + 1, lastProducer };
}

export function complete(current: TransactionMetadata): TransactionMetadata {
  return {
    ...current,
    ...nextProducerOf(current),
    state: current.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    previousProducerId: current.nextProducerId < 0 ? current.previousProducerId : current.producerId,
    nextProducerId: -1,
    topics: [],
  };
}

/** X24. */
function endInSameEpoch(current: TransactionMetadata, { outcome }: EndTransactionRequest): Transition {
  if (current.state === 'Ongoing') return changeTo({ ...current, state: PREPARED[outcome], transactionVersion: 0 });
  if (current.state === 'Empty' && outcome === 'abort') return UNCHANGED;
  return repeatedOutcome(current, outcome);
}

/** X25. An abort bumps the epoch even without a transaction, because a batch that would begin one may be in flight. */
function endWithEpochBump(
  current: TransactionMetadata,
  request: EndTransactionRequest,
  generateId: ProducerIdSource,
): Transition {
  // The producer got this epoch from the previous EndTxn, whose markers are still in flight.
  if (isPrepared(current)) return CONCURRENT;
  if (current.state !== 'Ongoing' && request.outcome === 'commit') return INVALID_STATE;
  const nextProducerId = current.producerEpoch < MAX_PRODUCER_EPOCH ? -1 : generateId();
  if (nextProducerId === null) return NO_ID_AVAILABLE;
  return changeTo({
    ...current,
    state: PREPARED[request.outcome],
    producerEpoch: current.producerEpoch + 1,
    nextProducerId,
    lastProducer: producerOf(request),
    transactionVersion: EPOCH_BUMP_VERSION,
  });
}

function retryWithPreviousEpoch(current: TransactionMetadata, { outcome }: EndTransactionRequest): Transition {
  const canContinue = nextProducerOf(current).producerEpoch <= MAX_PRODUCER_EPOCH;
  if (current.state === 'Empty' || current.state === 'Ongoing' || !canContinue) return FENCED;
  return repeatedOutcome(current, outcome);
}

function repeatedOutcome({ state }: TransactionMetadata, outcome: 'commit' | 'abort'): Transition {
  if (state === COMPLETED[outcome]) return UNCHANGED;
  return state === PREPARED[outcome] ? CONCURRENT : INVALID_STATE;
}

function hasPreviousEpoch(current: TransactionMetadata, { producerId, producerEpoch }: ProducerIdAndEpoch): boolean {
  if (current.producerEpoch > 0)
    return producerId === current.producerId && producerEpoch === current.producerEpoch - 1;
  return producerId >= 0 && producerId === current.previousProducerId && producerEpoch === MAX_PRODUCER_EPOCH;
}

function validateProducer(current: TransactionMetadata, request: ProducerIdAndEpoch): Transition | null {
  if (request.producerId !== current.producerId) return { errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING };
  return request.producerEpoch !== current.producerEpoch || request.producerEpoch > MAX_PRODUCER_EPOCH ? FENCED : null;
}

function producerOf({ producerId, producerEpoch }: ProducerIdAndEpoch): ProducerIdAndEpoch {
  return { producerId, producerEpoch };
}

function changeTo(next: TransactionMetadata): Transition {
  return { errorCode: ErrorCode.NONE, next };
}
