/** The topics from which the database is filled keep their records, because the log has the only copy of an unread order. */
import {
  paymentEvents,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  shopChanges,
  simulatedPayments,
} from '@seatlog/booking';
import type { Admin } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';

export const FOR_EVER = '-1';

const DAY_MS = 24 * 3_600_000;
const KAFKA_DEFAULT = String(7 * DAY_MS);
/** Releases up to 0.13.0 create `shop-changes` with this retention, and the other topics with none. */
const ONE_YEAR = String(365 * DAY_MS);
const TOPICS = [shopChanges, reservationEvents, refundEvents, paymentEvents, reservationDeadLetters, simulatedPayments];

/** Gives existing topics the retention of new ones. A value that the operator has set, on the topic or on the brokers, stays. */
export async function upgradeOrderRetention(admin: Admin, warn: (message: string) => void): Promise<void> {
  try {
    const described = await admin.describeConfigs(
      TOPICS.map(({ name }) => ({ type: 'topic', name, names: ['retention.ms'] })),
    );
    const retentions = described.flatMap(({ resource, entries }) => entries.map((entry) => ({ ...entry, resource })));
    const unset = retentions.filter(
      ({ source, value }) => source !== 'DYNAMIC_TOPIC_CONFIG' && (value === KAFKA_DEFAULT || value === FOR_EVER),
    );
    // Once the other topics have their value, a year is the operator's choice too.
    if (unset.length === 0) return;
    const ofYear = retentions.filter(({ resource, value }) => resource.name === shopChanges.name && value === ONE_YEAR);
    await admin.alterConfigs(
      [...ofYear, ...unset].map(({ resource }) => ({ resource, set: { 'retention.ms': FOR_EVER } })),
    );
  } catch (error) {
    const names = TOPICS.map(({ name }) => name).join(', ');
    warn(
      `The retention of ${names} could not be checked or raised (${errorMessage(error)}). Set retention.ms=${FOR_EVER}, because retention also deletes orders that the database lacks.`,
    );
  }
}
