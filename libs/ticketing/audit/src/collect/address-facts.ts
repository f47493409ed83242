import { paymentMessageIdOf } from '@seatlog/booking';
import { query } from '@seatlog/local-stack';
import { connectRedis, PendingContacts, SentMails } from '@seatlog/seat-lock';
import type { ServiceEndpoints } from '@seatlog/ticketing-stack';
import type { AuditFacts } from '../facts.ts';

const COMMAND_TIMEOUT_MS = 30_000;

/** An erased contact has a row too. A shop that sends no mail has no position for it. */
const WITHOUT_CONTACT = `
  SELECT id FROM unnest($1::uuid[]) AS id
  WHERE NOT EXISTS (SELECT FROM contacts WHERE order_id = id) AND EXISTS (SELECT FROM log_positions WHERE consumer = 'mail')`;

/** Returns the ids of the confirmed orders whose address no store has any more, and whose tickets were not mailed. */
export async function collectLostAddresses(
  { databaseUrl, redisUrl }: ServiceEndpoints,
  { database, log }: Pick<AuditFacts, 'database' | 'log'>,
): Promise<string[]> {
  const past = new Set(database.pastEventIds);
  const withEmail = new Set(
    log.reservationEvents.flatMap(({ value }) =>
      'hasEmail' in value && !past.has(value.eventId) ? value.orderId : [],
    ),
  );
  const confirmed = database.orders.filter(({ orderId, status }) => status === 'CONFIRMED' && withEmail.has(orderId));
  if (confirmed.length === 0) return [];
  const { rows } = await query(databaseUrl, WITHOUT_CONTACT, [confirmed.map(({ orderId }) => orderId)]);
  const missing = new Set(rows.map(({ id }) => String(id)));
  const redis = await connectRedis({
    url: redisUrl,
    clientName: 'seatlog-audit',
    commandTimeoutMs: COMMAND_TIMEOUT_MS,
  });
  try {
    const pending = await new PendingContacts(redis).read([...missing]);
    const sent = new SentMails(redis);
    const lost: string[] = [];
    for (const { orderId, paymentReference } of confirmed) {
      if (!missing.has(orderId) || pending.has(orderId)) continue;
      if (!(await sent.has(paymentMessageIdOf(orderId, paymentReference ?? '', 'capture')))) lost.push(orderId);
    }
    return lost;
  } finally {
    redis.disconnect();
  }
}
