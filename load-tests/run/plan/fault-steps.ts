import { CommandError } from '@seatlog/runtime';
import * as values from '@seatlog/runtime/text';

export interface FaultStep {
  readonly name: string;
  readonly argument: string | null;
  /** Since the start of the measurement. null if the subject chooses the time. */
  readonly atMs: number | null;
}

/** Returns the milliseconds of a duration with a unit. Throws a `CommandError`. */
export function parseDuration(text: string): number {
  try {
    return values.parseDuration(text);
  } catch (error) {
    throw error instanceof values.InputError ? new CommandError(`${error.message}.`) : error;
  }
}

/** Parses `none`, or steps of the form `name[:argument][@time]` that are joined by `+`. */
export function parseFault(text: string, durationMs = Infinity): readonly FaultStep[] {
  if (text.toLowerCase() === 'none') return [];
  if (/,\s*[a-z]/i.test(text))
    throw new CommandError(
      `${values.quoted(text)} has several faults. Join those of one test with +. To compare faults in a study, ask a question for each.`,
    );
  return text.split('+').map((typed) => {
    const step = typed
      .split(/([:@])/)
      .map(values.trimSpaces)
      .join('');
    const [, name, argument = null, at] = /^([a-z][a-z0-9-]*)(?::([^@]+))?(?:@(.+))?$/.exec(step) ?? [];
    if (name === undefined) {
      throw new CommandError(`"${step}" is not a fault. Use name[:argument][@time], as in kill-leader@5s.`);
    }
    const atMs = at === undefined ? null : parseDuration(at);
    if ((atMs ?? 0) < durationMs) return { name, argument, atMs };
    throw new CommandError(
      `The fault ${name} would start after the measurement. Use an earlier time or a longer measurement.`,
    );
  });
}
