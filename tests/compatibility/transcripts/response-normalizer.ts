/**
 * Removes everything from a response that may differ between two brokers: addresses, random ids, texts of error
 * messages and sizes on disk. Ids become `<member 1>` or `<topic 2>` in order of appearance, timestamps become
 * relative to the start of the session, and lists of structures are sorted.
 */
import {
  batchBaseOffset,
  batchBaseSequence,
  batchCompression,
  batchesIn,
  batchHasLogAppendTime,
  batchLastOffset,
  batchPartitionLeaderEpoch,
  batchProducerEpoch,
  batchRecordCount,
  errorByCode,
  ZERO_UUID,
} from '@seatlog/kafka-protocol';

export type NormalizedValue =
  null | boolean | number | string | readonly NormalizedValue[] | { readonly [key: string]: NormalizedValue };

/** Numbers within this distance from the base are treated as timestamps. */
const MAX_TIMESTAMP_DISTANCE_MS = 86_400_000;

const UNCOMPARED_FIELDS = new Set([
  'host',
  'port',
  'clusterId',
  'clientHost',
  'logDir',
  'partitionSize',
  'totalBytes',
  'usableBytes',
  'transactionStartTimeMs',
]);
const OMITTED_FIELDS = new Set(['throttleTimeMs', 'documentation', 'errorMessage', 'batchIndexErrorMessage']);
const ACCEPTED_BATCH_FIELDS = new Set(['logStartOffset']);
const ERROR_CODES = /ErrorCode$|^errorCode$/;

/**
 * Topic configs for features that Seatlog does not have: tiered storage, replication throttling, compression levels,
 * retired formats.
 */
const UNSUPPORTED_CONFIGS =
  /^(remote|local|follower|leader|compression\.\w+\.level|internal|errors|max\.decompressed|preallocate|message\.format|message\.downconversion)\b/;

function isUnsupportedConfig(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || !('name' in value && 'configSource' in value)) return false;
  return UNSUPPORTED_CONFIGS.test(String(value.name));
}

export class ResponseNormalizer {
  readonly #base: number;
  readonly #suffix: string;
  readonly #names = new Map<string, string>();
  readonly #counts = new Map<string, number>();

  /** `suffix` is what the run appends to its names. It is removed from the responses. */
  constructor(base: number, suffix: string) {
    this.#base = base;
    this.#suffix = suffix;
  }

  normalize(value: unknown, key = ''): NormalizedValue {
    if (value === null || value === undefined) return null;
    if (value instanceof Uint8Array)
      return key === 'records' ? this.#batches(value) : Buffer.from(value).toString('latin1');
    if (Array.isArray(value)) return this.#list(value, key);
    if (typeof value === 'object') return this.#structure(value);
    if (typeof value === 'number') return this.#number(value, key);
    if (typeof value === 'string') return this.#string(value, key);
    return value === true;
  }

  #structure(value: object): NormalizedValue {
    // The partition of a group depends on the suffix of its name.
    if ('topic' in value && value.topic === '__consumer_offsets') return { topic: value.topic, partitions: '<any>' };
    const isRejectedBatch = 'baseOffset' in value && 'errorCode' in value && value.errorCode !== 0;
    const entries = Object.entries(value).filter(
      ([key]) => !(OMITTED_FIELDS.has(key) || (isRejectedBatch && ACCEPTED_BATCH_FIELDS.has(key))),
    );
    return Object.fromEntries(entries.map(([key, inner]) => [key, this.normalize(inner, key)]));
  }

  #list(values: readonly unknown[], key: string): NormalizedValue {
    const normalized = values.filter((value) => !isUnsupportedConfig(value)).map((value) => this.normalize(value, key));
    if (typeof values[0] !== 'object') return normalized;
    return normalized.sort((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1));
  }

  #number(value: number, key: string): NormalizedValue {
    if (UNCOMPARED_FIELDS.has(key)) return '<any>';
    if (ERROR_CODES.test(key)) return errorByCode(value).name;
    if (key === 'sessionId') return value === 0 ? 0 : '<session>';
    if (key === 'producerId') return value < 0 ? value : this.#placeholder('producer', String(value));
    if (Math.abs(value - this.#base) < MAX_TIMESTAMP_DISTANCE_MS)
      return key === 'logAppendTimeMs' ? '<now>' : `base+${value - this.#base}`;
    return value;
  }

  #string(value: string, key: string): NormalizedValue {
    if (UNCOMPARED_FIELDS.has(key)) return '<any>';
    if (key === 'topicId') return value === ZERO_UUID ? '<none>' : this.#placeholder('topic', value);
    if (key === 'memberId' || key === 'leader') return this.#member(value);
    return value.replaceAll(this.#suffix, '').replaceAll(this.#suffix.replaceAll('.', '_'), '');
  }

  /** Ids that the coordinator generates are longer than those in the scenarios. */
  #member(value: string): string {
    return value.length > 30 ? this.#placeholder('member', value) : value;
  }

  #placeholder(type: string, id: string): string {
    return this.#names.getOrInsertComputed(id, () => {
      const count = (this.#counts.get(type) ?? 0) + 1;
      this.#counts.set(type, count);
      return `<${type} ${count}>`;
    });
  }

  #batches(bytes: Uint8Array): NormalizedValue {
    return [...batchesIn(bytes)].map((batch) =>
      [
        `${batchBaseOffset(batch)}-${batchLastOffset(batch)}`,
        `records ${batchRecordCount(batch)}`,
        `epoch ${batchPartitionLeaderEpoch(batch)}`,
        `codec ${batchCompression(batch)}`,
        `producer ${batchProducerEpoch(batch)}/${batchBaseSequence(batch)}`,
        batchHasLogAppendTime(batch) ? 'append time' : 'create time',
      ].join(', '),
    );
  }
}
