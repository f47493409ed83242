import { errorMessage } from '@seatlog/runtime';

/**
 * Error codes of the client itself. `KafkaClientError.code` is one of these, or the name of a broker error in Kafka's
 * protocol documentation, such as `NOT_LEADER_OR_FOLLOWER`. Codes are stable.
 */
export type ClientErrorCode =
  | 'ABORTED'
  | 'API_NOT_SUPPORTED'
  | 'BUFFER_EXHAUSTED'
  | 'CLIENT_CLOSED'
  | 'CONNECTION_CLOSED'
  | 'CONNECTION_FAILED'
  | 'DECODE_FAILED'
  | 'DELIVERY_TIMEOUT'
  | 'ENCODE_FAILED'
  | 'INVALID_ARGUMENT'
  | 'INVALID_CONFIGURATION'
  | 'LEADER_UNKNOWN'
  | 'LOG_TRUNCATED'
  | 'MALFORMED_RESPONSE'
  | 'METADATA_TIMEOUT'
  | 'NO_COMMITTED_OFFSET'
  | 'NOT_ASSIGNED'
  | 'PARTIAL_FAILURE'
  | 'REBALANCE_CALLBACK_FAILED'
  | 'RECORD_TOO_LARGE'
  | 'REQUEST_TIMEOUT'
  | 'TRANSACTION_ABORTED'
  | 'TRANSACTION_OUTCOME_UNKNOWN'
  | 'SECURITY_PROTOCOL_MISMATCH'
  | 'SSL_HANDSHAKE_FAILED';

/**
 * Whether the records of a failed send are in the log.
 *
 * - `not-written`: They are not. Sending them again cannot create duplicates.
 * - `unknown`: A broker may have written them. Sending them again can create duplicates.
 */
export type WriteOutcome = 'not-written' | 'unknown';

export interface KafkaClientErrorDetails {
  /** Whether the same call can succeed later without any change. */
  readonly retriable: boolean;
  /** What to do next, in plain English. */
  readonly hint: string;
  /** Set for every failed send, otherwise undefined. */
  readonly outcome?: WriteOutcome | undefined;
  readonly cause?: unknown;
}

export class KafkaClientError extends Error {
  override readonly name: string = 'KafkaClientError';
  // `string & {}` keeps editor completion for the client's own codes while allowing every Kafka error name.
  /** One of the client's own codes, or the name of a Kafka error such as `NOT_LEADER_OR_FOLLOWER`. */
  readonly code: ClientErrorCode | (string & {});
  /** Whether the same call can succeed later without any change. */
  readonly retriable: boolean;
  /** What to do next, in plain English. */
  readonly hint: string;
  /** For a failed send: whether its records may be in the log. Otherwise undefined. */
  readonly outcome: WriteOutcome | undefined;

  constructor(code: ClientErrorCode | (string & {}), message: string, details: KafkaClientErrorDetails) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.retriable = details.retriable;
    this.hint = details.hint;
    this.outcome = details.outcome;
  }
}

/**
 * Returns a `KafkaClientError` for anything that was thrown, with this outcome if one is given. Errors of other classes
 * are thrown when invalid arguments are encoded.
 */
export function asClientError(cause: unknown, outcome?: WriteOutcome): KafkaClientError {
  if (!(cause instanceof KafkaClientError)) {
    return new KafkaClientError('INVALID_ARGUMENT', errorMessage(cause), {
      retriable: false,
      hint: 'check the arguments of the call; see `cause`',
      outcome,
      cause,
    });
  }
  if (outcome === undefined || cause.outcome === outcome) return cause;
  const { code, message, retriable, hint } = cause;
  return new KafkaClientError(code, message, { retriable, hint, outcome, cause: cause.cause });
}

/** Consecutive records of a `sendAll` call that failed together. */
export interface FailedRange {
  /** Index of the first record in the array passed to `sendAll`. */
  readonly firstIndex: number;
  readonly count: number;
  /** null if the records were not assigned to a partition. */
  readonly partition: number | null;
  readonly error: KafkaClientError;
}

/**
 * `sendAll` failed for some or all of its records. `failures` lists the failed ranges; all other records were
 * written. `outcome` is `not-written` only if no record was written or may have been.
 */
export class BatchSendError extends KafkaClientError {
  override readonly name: string = 'BatchSendError';
  /** Failed ranges in the order of the records. Records outside these ranges were written. */
  readonly failures: readonly FailedRange[];

  constructor(
    code: ClientErrorCode | (string & {}),
    message: string,
    details: KafkaClientErrorDetails & { readonly failures: readonly FailedRange[] },
  ) {
    super(code, message, details);
    this.failures = details.failures;
  }
}

/**
 * Failed item of an administrative call: a topic, a group, a partition (`orders-3`) or a config resource (`topic
 * orders`).
 */
export interface FailedItem {
  readonly item: string;
  readonly error: KafkaClientError;
}

/** An administrative call failed for some of its items. `failures` lists them; all other items succeeded. */
export class AdminError extends KafkaClientError {
  override readonly name: string = 'AdminError';
  /** Failed items. All other items succeeded. */
  readonly failures: readonly FailedItem[];

  constructor(
    code: ClientErrorCode | (string & {}),
    message: string,
    details: KafkaClientErrorDetails & { readonly failures: readonly FailedItem[] },
  ) {
    super(code, message, details);
    this.failures = details.failures;
  }
}
