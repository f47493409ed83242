/** Records of `__transaction_state`, in Kafka's format (X19). */
import {
  type CoordinatorRecord,
  defineRecord,
  field,
  keyWithType,
  splitPrefix,
  valueWithVersion,
} from '@seatlog/kafka-protocol';
import { EPOCH_BUMP_VERSION, TRANSACTION_STATES, type TransactionMetadata } from './transaction-metadata.ts';

const { array, int8, int16, int32, int64, string } = field;
const KEY_TYPE = 0;

const transactionLogKey = defineRecord({
  name: 'TransactionLogKey',
  validVersions: '0',
  fields: { transactionalId: string('0+') },
});

const transactionLogValue = defineRecord({
  name: 'TransactionLogValue',
  validVersions: '0-1',
  flexibleVersions: '1+',
  fields: {
    producerId: int64('0+'),
    previousProducerId: int64('1+', { tag: 0, default: -1, ignorable: true }),
    nextProducerId: int64('1+', { tag: 1, default: -1 }),
    producerEpoch: int16('0+'),
    timeoutMs: int32('0+'),
    status: int8('0+'),
    topics: array('0+', { name: string('0+'), partitions: array('0+', 'int32') }, { nullable: '0+' }),
    lastUpdateTimestamp: int64('0+'),
    startTimestamp: int64('0+'),
    transactionVersion: int16('1+', { tag: 2, default: 0, ignorable: true }),
  },
});

/** Returns a tombstone for the state `Dead`. `featureLevel` is the cluster's `transaction.version`. */
export function transactionRecord(metadata: TransactionMetadata, featureLevel: number): CoordinatorRecord {
  const { state, topics, transactionVersion } = metadata;
  const key = keyWithType(KEY_TYPE, transactionLogKey, metadata);
  if (state === 'Dead') return { key, value: null };
  const version = featureLevel >= 1 || transactionVersion >= EPOCH_BUMP_VERSION ? 1 : 0;
  const body = { ...metadata, status: TRANSACTION_STATES.indexOf(state), topics: state === 'Empty' ? null : topics };
  return { key, value: valueWithVersion(version, transactionLogValue, body) };
}

/**
 * Applies a record to `transactions`. Throws if the record is malformed or from a newer release, because it may
 * contain a decision that must not be reversed.
 */
export function replayTransactionRecord(
  transactions: Map<string, TransactionMetadata>,
  key: Uint8Array | null,
  value: Uint8Array | null,
): void {
  const typedKey = key === null ? null : splitPrefix(key);
  if (typedKey === null || (typedKey.prefix !== KEY_TYPE && value === null)) return;
  if (typedKey.prefix !== KEY_TYPE) throw newerRecord(`type ${typedKey.prefix}`);
  const { transactionalId } = transactionLogKey.decode(typedKey.body, 0);
  transactions.delete(transactionalId);
  if (value === null) return;
  const { prefix: version, body } = splitPrefix(value);
  if (version > transactionLogValue.maxVersion) throw newerRecord(`version ${version}`);
  const { status, topics, ...fields } = transactionLogValue.decode(body, version);
  const state = TRANSACTION_STATES[status];
  if (state === undefined) throw new Error(`transactional id ${transactionalId} has the unknown state ${status}`);
  if (state === 'Dead') return;
  transactions.set(transactionalId, { ...fields, transactionalId, state, topics: topics ?? [], lastProducer: null });
}

function newerRecord(format: string): Error {
  return new Error(
    `A newer release wrote a record of ${format} to __transaction_state. Start that release, or a later one.`,
  );
}
