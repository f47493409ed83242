/** Stable codes of `LocalStackError`. */
export type LocalStackErrorCode =
  | 'DATABASE_MISSING'
  | 'FOLDER_IN_USE'
  | 'FOLDER_NEWER'
  | 'FOLDER_NOT_OURS'
  | 'FOLDER_NOT_WRITABLE'
  | 'PORT_IN_USE'
  | 'POSTGRES_BINARIES_MISSING'
  | 'POSTGRES_INITDB_FAILED'
  | 'POSTGRES_PASSWORD_FAILED'
  | 'REDIS_NOT_INSTALLED'
  | 'REDIS_FETCH_FAILED'
  | 'APP_NOT_BUILT'
  | 'CANNOT_SIMULATE'
  | 'PROCESS_ENDED_EARLY'
  | 'NOT_READY_IN_TIME'
  | 'DID_NOT_STOP'
  | 'LAYOUT_MISMATCH'
  | 'EXTERNAL_SERVICE_INVALID'
  | 'TEST_SERVICES_INVALID'
  | 'NO_CONTAINER_ENGINE'
  | 'NO_FREE_REDIS_DATABASE'
  | 'LOCK_NOT_FREE_IN_TIME';

export interface LocalStackErrorOptions {
  readonly hint: string;
  readonly cause?: unknown;
}

export class LocalStackError extends Error {
  readonly code: LocalStackErrorCode;
  /** What happened, without the code and the hint. */
  readonly problem: string;
  readonly hint: string;

  constructor(code: LocalStackErrorCode, problem: string, options: LocalStackErrorOptions) {
    super(`${problem} [${code}] ${options.hint}`, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'LocalStackError';
    this.code = code;
    this.problem = problem;
    this.hint = options.hint;
  }
}
