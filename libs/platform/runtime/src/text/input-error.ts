import { terminalText } from './terminal-text.ts';

export type InputErrorCode =
  | 'FILE_NOT_FOUND'
  | 'FILE_IS_FOLDER'
  | 'FILE_UNREADABLE'
  | 'FILE_TOO_LARGE'
  | 'FILE_NOT_TEXT'
  | 'INVALID_LINE'
  | 'INVALID_VALUE'
  | 'AMBIGUOUS_VALUE';

/** A file or value from a user that cannot be read. The message is `problem; hint`. */
export class InputError extends Error {
  override readonly name = 'InputError';
  readonly code: InputErrorCode;
  readonly problem: string;
  readonly hint: string;

  constructor(code: InputErrorCode, problem: string, hint: string) {
    super(`${problem}; ${hint}`);
    this.code = code;
    this.problem = problem;
    this.hint = hint;
  }
}

/** A problem of a file's content. It keeps the line apart, for callers that list problems by their places. */
export class FileContentError extends InputError {
  readonly line: number | null;
  /** The problem without the name of the file and the number of the line. */
  readonly reason: string;

  /** A `predicate` continues a sentence about the file or its line, as in "is empty". A `clause` stands alone. */
  constructor(
    code: InputErrorCode,
    { source, line = null }: { readonly source: string; readonly line?: number | null },
    problem: { readonly predicate: string } | { readonly clause: string },
    hint: string,
  ) {
    const place = line === null ? source : `${source}, line ${line}`;
    super(code, 'clause' in problem ? `${place}: ${problem.clause}` : `${place} ${problem.predicate}`, hint);
    this.line = line;
    this.reason = 'clause' in problem ? problem.clause : `the ${line === null ? 'file' : 'line'} ${problem.predicate}`;
  }
}

/** Calls `read`, and prefixes the problem of an `InputError` with `place`, such as a setting or a line of a file. */
export function inputAt<Value>(place: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(error.code, `${place}: ${error.problem}`, error.hint);
  }
}

const MAX_QUOTED_LENGTH = 60;

/** Returns a user's text for a message: in quotes, shortened, and with control characters escaped. */
export function quoted(text: string): string {
  return `"${terminalText(text.slice(0, MAX_QUOTED_LENGTH))}${text.length > MAX_QUOTED_LENGTH ? '…' : ''}"`;
}

export function invalidValue(text: string, problem: string, hint: string): InputError {
  return new InputError('INVALID_VALUE', `${quoted(text)} ${problem}`, hint);
}
