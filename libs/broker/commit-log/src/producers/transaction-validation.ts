/** Rules for the transactional batches and markers that a leader appends. */
import type { TransactionMarker } from '@seatlog/kafka-protocol';
import { LogError } from '../log-error.ts';
import type { AppendOptions, ProducerSequence } from '../partition-log.ts';
import type { ProducerStateEntry } from './producer-state-entry.ts';
import type { Verification } from './verification-guards.ts';

/** From this transaction version on, each transaction has its own producer epoch (KIP-890). */
const EPOCH_BUMP_FROM = 2;

/** Returns 'retry' if the log already has the marker, and null if it can be appended (X4). */
export function validateMarker(
  marker: TransactionMarker,
  entry: ProducerStateEntry | undefined,
  { transactionVersion = 0 }: AppendOptions,
): LogError | 'retry' | null {
  if (entry === undefined) return null;
  // In version 2, a marker has a higher epoch than its data. One with the current epoch is late or a retry (KIP-1228).
  const lacksBump = transactionVersion >= EPOCH_BUMP_FROM && marker.producerEpoch === entry.producerEpoch;
  if (marker.producerEpoch < entry.producerEpoch || (lacksBump && entry.currentTransactionFirstOffset >= 0)) {
    return new LogError(
      'INVALID_PRODUCER_EPOCH',
      `producer ${entry.producerId} has epoch ${entry.producerEpoch}, the marker has ${marker.producerEpoch}`,
    );
  }
  if (marker.coordinatorEpoch < entry.coordinatorEpoch) {
    return new LogError(
      'TRANSACTION_COORDINATOR_FENCED',
      `the coordinator has epoch ${entry.coordinatorEpoch}, the marker has ${marker.coordinatorEpoch}`,
    );
  }
  return lacksBump ? 'retry' : null;
}

/** Validates a transactional batch whose epoch is not outdated. */
export function validateTransactionalBatch(
  { producerId, producerEpoch, firstSequence }: ProducerSequence,
  entry: ProducerStateEntry | undefined,
  verification: Verification | undefined,
  { verificationGuard, transactionVersion = 0 }: AppendOptions,
): LogError | null {
  if (entry !== undefined && entry.currentTransactionFirstOffset >= 0) {
    if (entry.producerEpoch === producerEpoch) return null;
    // Otherwise a commit would include the old records. The producer aborts, and its marker ends them too (X29).
    return new LogError(
      'INVALID_TXN_STATE',
      `producer ${producerId} has an open transaction of the earlier epoch ${entry.producerEpoch}`,
    );
  }
  if (verificationGuard !== undefined && verificationGuard !== verification?.guard) {
    return new LogError('INVALID_TXN_STATE', `the transaction of producer ${producerId} has ended`);
  }
  // The sequence of a known producer is checked against its last batch.
  if (entry !== undefined) return null;
  const expected = transactionVersion >= EPOCH_BUMP_FROM ? 0 : (verification?.lowestSequence ?? firstSequence);
  if (firstSequence <= expected) return null;
  return new LogError(
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    `the transaction of producer ${producerId} must begin with sequence ${expected}, not ${firstSequence}`,
  );
}
