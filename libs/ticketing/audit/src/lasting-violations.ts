/**
 * The audit of a shop that keeps selling. Such a shop is never idle, so each reading shows some orders on their way as
 * violations. Those disappear from later readings, whereas a real violation stays.
 */
import type { AuditReport } from './audit.ts';
import type { LagFact } from './facts.ts';
import type { Violation } from './violation.ts';

export interface Reading {
  readonly report: AuditReport;
  readonly lags: readonly LagFact[];
}

/** Returns the violations of a later reading that are about the same things as those of the earlier one. */
export function lastingViolations(earlier: Reading, later: Reading): Violation[] {
  // By id and not by rule, because an order that was waiting can turn out to be lost.
  const subjectsOf = ({ rule, ids }: Violation): readonly string[] => (ids.length === 0 ? [rule] : ids);
  const suspects = new Set(earlier.report.violations.flatMap(subjectsOf));
  const ends = new Map(
    earlier.lags.map(({ topic, partition, lag, nextOffset = 0 }) => [`${topic}-${partition}`, nextOffset + lag]),
  );
  // A group always has some lag. It counts until the group has read what the log had at the earlier reading.
  const isStillBehind = ({ ids: [name, where = ''] }: Violation): boolean =>
    later.lags.some(
      ({ group, topic, partition, nextOffset = 0 }) =>
        group === name && `${topic}-${partition}` === where && nextOffset < (ends.get(where) ?? 0),
    );
  return later.report.violations.filter((found) =>
    found.rule === 'lag' ? isStillBehind(found) : subjectsOf(found).some((id) => suspects.has(id)),
  );
}
