import type { Anomaly } from '@seatlog/history';
import type { Measurement } from '../../run/run-folder/attempt.ts';
import { MAX_EXAMPLES, type Outcome, type VerdictName } from '../../run/verdict.ts';

/** A lost record whose offset is reused is also an `inconsistent-offsets`, which must not count it again. */
const VERDICTS: Partial<Record<Anomaly['type'], VerdictName>> = {
  'lost-write': 'lost',
  unseen: 'lost',
  duplicate: 'duplicated',
  'nonmonotonic-send': 'reordered',
};

/** Returns the verdict for idempotent producers with acks=all, where no anomaly is expected. */
export function historyVerdict(
  anomalies: readonly Anomaly[],
  counts: Readonly<Record<'sent' | 'acked' | 'unknown', number>>,
  wasReadToEnd: boolean,
): Pick<Measurement, 'verdict' | 'violations'> {
  const byName = Map.groupBy(anomalies, ({ type }) => VERDICTS[type]);
  const examples = (name?: VerdictName): string[] =>
    (byName.get(name) ?? []).slice(0, MAX_EXAMPLES).map(({ type, message }) => `${type}: ${message}`);
  const outcome = (name: VerdictName): Outcome => ({
    found: wasReadToEnd ? (byName.get(name)?.length ?? 0) : null,
    examined: counts.acked,
    expected: 'none',
    examples: examples(name),
  });
  return {
    verdict: {
      lost: outcome('lost'),
      duplicated: outcome('duplicated'),
      reordered: outcome('reordered'),
      undecided: { found: counts.unknown, examined: counts.sent, expected: 'possible', examples: [] },
    },
    violations: examples(),
  };
}
