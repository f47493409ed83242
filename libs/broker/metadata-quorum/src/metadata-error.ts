/**
 * Errors in the metadata log. They are never returned to a client. They stop the node, because it would otherwise make
 * decisions on a state that the cluster never had.
 */
export type MetadataErrorCode =
  /** A record does not fit the image: records are missing, duplicated or from another log. */
  | 'FOLD_MISMATCH'
  /** Unknown record type, format version or feature level, written by a newer release. */
  | 'UNKNOWN_RECORD'
  /** Bytes that are not a valid metadata record or batch. */
  | 'MALFORMED_RECORD'
  /** A snapshot without header or footer, or with records after the footer. */
  | 'INCOMPLETE_SNAPSHOT'
  /** Another log lacks records that are committed here, because a voter lost synced data. */
  | 'COMMITTED_RECORDS_LOST';

const hints: Readonly<Record<MetadataErrorCode, string>> = {
  FOLD_MISMATCH: 'Keep a copy of the metadata directory, then restore it from a backup or from another controller.',
  UNKNOWN_RECORD: 'Start a release that is at least as new as the one that wrote this log.',
  MALFORMED_RECORD: 'Keep a copy of the metadata directory, then restore it from a backup or from another controller.',
  INCOMPLETE_SNAPSHOT: 'Delete that .checkpoint file if an older one and the log up to it are still there.',
  COMMITTED_RECORDS_LOST:
    'Keep copies of all metadata directories. Find the controller whose directory was lost or replaced, and restore it.',
};

export class MetadataError extends Error {
  override readonly name = 'MetadataError';
  readonly code: MetadataErrorCode;
  readonly hint: string;

  constructor(code: MetadataErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.hint = hints[code];
  }
}
