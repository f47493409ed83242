import { InputError, quoted } from '@seatlog/runtime';
import { MAX_PROBLEMS } from './limits.ts';

export type Path = readonly PropertyKey[];

/** A file that was read. */
export interface Source {
  readonly file: string;
  /** Called only for a problem, because it may read the file again. */
  lineOf(path: Path): number | null;
}

/** A line, or the path of a value in a YAML or JSON file. */
export interface Place {
  readonly source: Source;
  readonly at: number | Path;
}

export interface FileProblem {
  readonly file: string;
  /** From 1. null if the problem concerns the whole file. */
  readonly line: number | null;
  readonly message: string;
}

const MAX_LISTED_NAMES = 12;

export function formatProblem({ file, line, message }: FileProblem): string {
  return `${file}${line === null ? '' : `, line ${line}`}: ${message}`;
}

/** All problems of an event file and its plan. */
export class EventFileError extends InputError {
  readonly problems: readonly FileProblem[];

  constructor(problems: readonly FileProblem[]) {
    const more = problems.length >= MAX_PROBLEMS ? `reading stopped after ${MAX_PROBLEMS} problems, and ` : '';
    super('INVALID_LINE', problems.map(formatProblem).join('\n'), `${more}nothing was changed`);
    this.problems = problems;
  }
}

/** A value that does not fit the event's currency. Only the first is reported, because one mistake causes them all. */
export class WrongCurrencyError extends InputError {
  constructor(text: string, problem: string, hint: string) {
    super('INVALID_VALUE', `${quoted(text)} ${problem}`, hint);
  }
}

/** Collects problems, so that people can correct all of them at once. */
export class Problems {
  readonly warnings: FileProblem[] = [];
  readonly #errors: FileProblem[] = [];
  readonly #currencyHints = new Set<string>();

  add(place: Place, message: string): void {
    this.#errors.push(problemAt(place, message));
    if (this.#errors.length >= MAX_PROBLEMS) this.throwIfAny();
  }

  /** Adds a problem after which the file cannot be read on, and returns the error to throw. */
  fatal(place: Place, message: string): EventFileError {
    return new EventFileError([...this.#errors, problemAt(place, message)]);
  }

  warn(place: Place, message: string): void {
    if (this.warnings.length < MAX_PROBLEMS) this.warnings.push(problemAt(place, message));
  }

  /** Returns undefined, and adds a problem, if `read` throws an `InputError`. `name` is that of the value. */
  attempt<Value>(place: Place, name: string, read: () => Value): Value | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof InputError) || error instanceof EventFileError) throw error;
      if (error instanceof WrongCurrencyError) {
        if (this.#currencyHints.has(error.hint)) return undefined;
        this.#currencyHints.add(error.hint);
      }
      this.add(place, `${name}: ${error.message}`);
      return undefined;
    }
  }

  throwIfAny(): void {
    if (this.#errors.length === 0) return;
    const ofFiles = [...Map.groupBy(this.#errors, ({ file }) => file).values()];
    throw new EventFileError(ofFiles.flatMap((errors) => errors.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0))));
  }
}

export function lineOf({ source, at }: Place): number | null {
  return typeof at === 'number' ? at : source.lineOf(at);
}

function problemAt(place: Place, message: string): FileProblem {
  return { file: place.source.file, line: lineOf(place), message };
}

/** Such as `"Stalls", "Circle"`. A long list is shortened. */
export function listNames(names: Iterable<string>): string {
  const first = Iterator.from(names).take(MAX_LISTED_NAMES + 1);
  return [...first.map((name, index) => (index < MAX_LISTED_NAMES ? quoted(name) : '…'))].join(', ');
}

/** Such as `sections[0].rows`. */
export function formatPath(path: Path): string {
  return path
    .map((key, index) => (typeof key === 'number' ? `[${key}]` : `${index > 0 ? '.' : ''}${String(key)}`))
    .join('');
}
