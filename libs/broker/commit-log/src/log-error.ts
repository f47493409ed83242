/** Error of a log operation, with the Kafka error code to return to clients. */
export class LogError extends Error {
  override readonly name = 'LogError';
  readonly code: LogErrorCode;
  readonly kafkaErrorCode: number;
  /** What to do next. */
  readonly hint: string;

  constructor(code: LogErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.kafkaErrorCode = ERROR_DETAILS[code].kafka;
    this.hint = ERROR_DETAILS[code].hint;
  }
}

interface ErrorDetails {
  readonly kafka: number;
  readonly hint: string;
}

const UNKNOWN_SERVER_ERROR = -1;
const OFFSET_OUT_OF_RANGE = 1;
const CORRUPT_MESSAGE = 2;
const INVALID_TOPIC_EXCEPTION = 17;
const TOPIC_ALREADY_EXISTS = 36;
const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
const INVALID_PRODUCER_EPOCH = 47;
const INVALID_TXN_STATE = 48;
const TRANSACTION_COORDINATOR_FENCED = 52;
const KAFKA_STORAGE_ERROR = 56;
const INCONSISTENT_TOPIC_ID = 103;

const ERROR_DETAILS = {
  OFFSET_OUT_OF_RANGE: {
    kafka: OFFSET_OUT_OF_RANGE,
    hint: 'read from the log start offset or the log end offset',
  },
  /** The bytes to append are not whole batches of format v2. */
  BATCH_MALFORMED: { kafka: CORRUPT_MESSAGE, hint: 'validate batches with checkBatch before appending them' },
  /** A follower's batches do not continue its log. */
  BATCH_NOT_CONTIGUOUS: { kafka: UNKNOWN_SERVER_ERROR, hint: 'fetch again from the log end offset' },
  OUT_OF_ORDER_SEQUENCE_NUMBER: {
    kafka: OUT_OF_ORDER_SEQUENCE_NUMBER,
    hint: 'the producer lost or reordered a batch: it must send the missing one first',
  },
  INVALID_PRODUCER_EPOCH: {
    kafka: INVALID_PRODUCER_EPOCH,
    hint: 'a newer producer with the same id is active: initialise the producer again',
  },
  INVALID_TXN_STATE: { kafka: INVALID_TXN_STATE, hint: 'abort the transaction' },
  TRANSACTION_COORDINATOR_FENCED: {
    kafka: TRANSACTION_COORDINATOR_FENCED,
    hint: 'a newer coordinator completes the transaction: stop sending markers',
  },
  /** The queue of the log is full; nothing was appended. */
  LOG_QUEUE_FULL: { kafka: KAFKA_STORAGE_ERROR, hint: 'the disk is slower than the producers: retry later' },
  /** The log is being truncated; queued appends were dropped. */
  LOG_TRUNCATED: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'the partition has a new leader: refresh the metadata and retry',
  },
  /** The disk is full; nothing was appended. Reads continue, and appends resume when there is space. */
  LOG_OUT_OF_SPACE: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'free space in the log directory, or lower the retention',
  },
  /** A file could not be opened. The operation can be retried when others have been closed. */
  LOG_OUT_OF_FILES: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'raise the limit of open files, or delete a topic',
  },
  /** A write or a sync failed, or an invariant was violated. The log rejects appends until it is reopened. */
  LOG_FENCED: { kafka: KAFKA_STORAGE_ERROR, hint: 'check the disk, then restart the broker' },
  /** Replication was about to break an invariant. The log is unchanged, and rejects appends until the broker restarts. */
  LOG_INVARIANT_BROKEN: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'copy the folder of this replica, which may have records that the others lack, then restart the broker and report the defect',
  },
  LOG_CLOSED: { kafka: KAFKA_STORAGE_ERROR, hint: 'the broker is stopping or the partition was removed' },
  /** A stored batch is corrupt. The message contains the file and the position. */
  LOG_CORRUPT: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'delete this replica so that it is fetched from the leader again, or restore the file from a backup',
  },
  /** A newer release wrote a file. It is left unchanged. */
  LOG_VERSION_UNSUPPORTED: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'start the release that wrote this data, or a newer one',
  },
  LOG_IO_FAILED: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'check the disk and the permissions of the log directory',
  },
  PARTITION_NAME_INVALID: {
    kafka: INVALID_TOPIC_EXCEPTION,
    hint: 'a topic name has 1 to 249 characters (a-z A-Z 0-9 . _ -), and partition numbers start at 0',
  },
  PARTITION_EXISTS: { kafka: TOPIC_ALREADY_EXISTS, hint: 'delete the partition first' },
  PARTITION_ID_MISMATCH: {
    kafka: INCONSISTENT_TOPIC_ID,
    hint: 'if the names of two topics differ only in case, delete the newer topic; otherwise restart the broker',
  },
  LOG_DIRECTORY_LOCKED: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'stop the other broker, or set another log.dir for this one',
  },
  /** The log directory belongs to another cluster or node. */
  LOG_DIRECTORY_FOREIGN: {
    kafka: KAFKA_STORAGE_ERROR,
    hint: 'point log.dir at this node’s own directory, or correct cluster id and node.id',
  },
} as const satisfies Record<string, ErrorDetails>;

export type LogErrorCode = keyof typeof ERROR_DETAILS;
