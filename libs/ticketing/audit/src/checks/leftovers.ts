import type { AuditFacts } from '../facts.ts';
import { type Violation, violation } from '../violation.ts';

export function checkLeftovers(facts: AuditFacts): readonly Violation[] {
  const { database, log, lags, hasDiverged, lostAddresses = [] } = facts;
  const divergence = 'The position of the workers names a record that the log has lost; run `seatlog recover`';
  const resolved = new Set(database.resolved);
  return [
    ...(hasDiverged === true ? [violation('log-diverged', divergence, [])] : []),
    ...lostAddresses.map((id) =>
      violation('address-lost', `Order ${id} gets no mail; send its tickets from the back office, or erase its buyer`, [
        id,
      ]),
    ),
    ...database.outbox.map((id) => violation('outbox-not-empty', `Message ${id} was not published`, [id])),
    ...database.parked.map((id) =>
      violation('parked-record', `Record ${id} is parked; see \`seatlog dead-letters list\``, [id]),
    ),
    ...log.deadLetters
      .filter(({ value = '' }) => !resolved.has(value))
      .map(({ partition, offset }) =>
        violation('dead-letter', `Dead letter at ${partition}@${offset}`, [`${partition}@${offset}`]),
      ),
    ...lags
      .filter(({ lag }) => lag !== 0)
      .map(({ group, topic, partition, lag }) =>
        violation('lag', `${group} is ${lag} records behind on ${topic}-${partition}`, [
          group,
          `${topic}-${partition}`,
        ]),
      ),
  ];
}
