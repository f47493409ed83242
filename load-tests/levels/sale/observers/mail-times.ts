/** Reads from the database of a shop how long after their confirmation orders got their mail. */
import { query } from '@seatlog/local-stack';
import { LatencyHistogram } from '../../../engine/generator/latency-histogram.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { timeFigures } from '../buyers/fans.ts';
import { settle } from './decision-source.ts';

/** Longer than mails stay paused after a crowd has gone. */
const QUIET_MS = 20_000;
const INTERVAL_MS = 1000;

/** Once a mail is sent, `next_attempt_at` is the time of that. The mails of a test event are kept in the mailbox. */
const MAILS = `
  SELECT (extract(epoch FROM min(mails.next_attempt_at) - orders.settled_at) * 1000)::float8 AS ms
  FROM orders LEFT JOIN mails
    ON order_id = orders.id AND request->>'kind' = 'confirmation' AND mails.status IN ('SENT', 'KEPT')
  WHERE orders.id = ANY($1::uuid[]) AND orders.status = 'CONFIRMED'
  GROUP BY orders.id, orders.settled_at`;

/** Waits as long as mails are sent. Returns no figures if the database is unknown or does not respond. */
export async function mailFigures(
  databaseUrl: string | undefined,
  orders: readonly OrderTimes[],
  signal: AbortSignal,
): Promise<Record<string, number>> {
  if (databaseUrl === undefined) return {};
  let times = [] as number[];
  let unsentMails = 0;
  const count = async (): Promise<number> => {
    const { rows } = await query(databaseUrl, MAILS, [orders.map(({ orderId }) => orderId)]);
    times = rows.flatMap(({ ms }) => (ms === null ? [] : Number(ms)));
    unsentMails = rows.length - times.length;
    return orders.length - unsentMails;
  };
  return settle({ count }, orders.length, QUIET_MS, signal, INTERVAL_MS).then(
    () => ({ ...timeFigures('mail', LatencyHistogram.of(times)), unsentMails }),
    () => ({}),
  );
}
