/**
 * Drains a backlog of confirmed orders through a slow payment provider, mail server or database.
 *
 * Fulfilment is stopped while the orders are placed. The backlog is `--rounds` times the work that runs at once. The
 * limit is that concurrency divided by the delay. In the database, the delay applies to each change of a payment's row.
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { audit, collectFacts, waitUntilIdle } from '@seatlog/audit';
import { until } from '@seatlog/local-stack';
import { configureSimulator, readSimulator } from '@seatlog/payments';
import { startTicketing } from '@seatlog/ticketing-stack';
import pg from 'pg';
import { SMTPServer } from 'smtp-server';
import { percent, printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const PARTS = ['provider', 'mail', 'database'];
const MAIL_CONNECTIONS = 5;
/** A payment's row is changed when it is claimed, and when its outcome is stored. */
const CHANGES_PER_PAYMENT = 2;
const MIN_SHARE = 0.8;
const SEATS_PER_ROW = 50;
const WAIT = { timeoutMs: 3_600_000, intervalMs: 50 };

const { parts: named, delay: delayMs, rounds, concurrency } = readArguments('settlement');
const parts = named.length > 0 ? named : PARTS;
const ordersOf = (part: string): number => rounds * ({ provider: concurrency, mail: MAIL_CONNECTIONS }[part] ?? 1);

await using resources = new AsyncDisposableStack();
const mail = { delayMs: 0, received: 0 };
const mailServer = new SMTPServer({
  disabledCommands: ['STARTTLS', 'AUTH'],
  disableReverseLookup: true,
  closeTimeout: 1,
  socketTimeout: WAIT.timeoutMs,
  onData(stream, _session, done) {
    stream.resume().once('end', () => {
      mail.received += 1;
      setTimeout(done, mail.delayMs);
    });
  },
}).on('error', () => {});
const mailSocket = mailServer.listen(0, '127.0.0.1');
await once(mailSocket, 'listening');
resources.defer(() => new Promise((resolve) => mailServer.close(resolve)));

const dataDirectory = resources.use(temporaryFolder('settlement')).path;
const rows = Math.ceil(parts.reduce((sum, part) => sum + ordersOf(part), 0) / SEATS_PER_ROW);
const sections = [{ name: 'A', rows, seatsPerRow: SEATS_PER_ROW, price: 4500 }];
const stack = resources.use(
  await startTicketing({
    dataDirectory,
    events: [{ eventId: 'gala', name: 'Gala', startsAt: new Date('2999-01-01'), currency: 'EUR', sections }],
    paymentSimulator: {},
    appEnvironment: {
      GROUP_INSTANCE_ID: 'only',
      PAYMENT_CONCURRENCY: String(concurrency),
      SEND_MAIL: 'true',
      SMTP_URL: `smtp://127.0.0.1:${(mailSocket.address() as AddressInfo).port}`,
      MAIL_FROM: 'tickets@example.org',
    },
  }),
);
const { bookingApiUrl, databaseUrl, paymentSimulatorUrl = '' } = stack.endpoints;
const database = resources.adopt(new pg.Pool({ connectionString: databaseUrl }), (pool) => pool.end());
const count = async (rowsOf: string): Promise<number> =>
  Number((await database.query<{ count: string }>(`SELECT count(*) FROM ${rowsOf}`)).rows[0]?.count);
// The mails of a test event would stay in the mailbox.
await database.query(`UPDATE events SET test = false;
  CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(${delayMs / 1000}); RETURN NEW; END'`);

let sold = 0;
async function buy(hasMail: boolean): Promise<void> {
  const seat = `gala:A-${Math.floor(sold / SEATS_PER_ROW) + 1}-${(sold % SEATS_PER_ROW) + 1}`;
  const contact = hasMail ? { email: `buyer-${sold}@example.org` } : {};
  const order = {
    userId: `buyer-${sold}`,
    ...contact,
    seats: [seat],
    payment: { method: 'card', cardToken: 'tok_ok' },
  };
  const headers = { 'content-type': 'application/json', 'idempotency-key': seat };
  const request = { method: 'POST', headers, body: JSON.stringify(order) };
  await until(
    `an order for ${seat}`,
    async () => (await fetch(`${bookingApiUrl}/events/gala/reservations`, request)).ok,
  );
  sold += 1;
}

async function measure(part: string) {
  const fulfilment = stack.processes.get('fulfilment');
  await fulfilment?.stop();
  const orders = ordersOf(part);
  for (let placed = 0; placed < orders; placed += 1) await buy(part === 'mail');
  await until('the confirmations', async () => (await count(`orders WHERE status = 'CONFIRMED'`)) === sold, WAIT);
  if (part === 'provider') await configureSimulator(paymentSimulatorUrl, { latencyMs: delayMs });
  if (part === 'mail') mail.delayMs = delayMs;
  if (part === 'database') {
    await database.query(`CREATE TRIGGER slowly BEFORE UPDATE ON payments FOR EACH ROW
      WHEN (OLD.claim IS NOT NULL OR NEW.claim IS NOT NULL) EXECUTE FUNCTION slowly()`);
  }
  const calls = async () =>
    part === 'mail' ? mail.received : (await readSimulator(paymentSimulatorUrl)).requests.served;
  const [table, isOpen] = part === 'mail' ? ['mails', `status <> 'SENT'`] : ['payments', `status <> 'CAPTURED'`];
  const before = await count(table);
  const callsBefore = await calls();
  const restarted = fulfilment?.restart();
  await until('the first due row', async () => (await count(table)) > before, WAIT);
  const startedAt = performance.now();
  await until('the drain', async () => (await count(`${table} WHERE NOT (${isOpen})`)) === before + orders, WAIT);
  const perSecond = (1000 * orders) / (performance.now() - startedAt);
  const limit = (1000 * (part === 'database' ? 1 / CHANGES_PER_PAYMENT : orders / rounds)) / delayMs;
  await restarted;
  const requests = (await calls()) - callsBefore;
  await configureSimulator(paymentSimulatorUrl, { latencyMs: 0 });
  await database.query('DROP TRIGGER IF EXISTS slowly ON payments');
  await waitUntilIdle(stack.endpoints);
  const { violations } = audit(await collectFacts(stack.endpoints, []));
  return { part, orders, requests, perSecond, limit, share: perSecond / limit, violations: violations.length };
}

const results = await Array.fromAsync(parts, measure);
const lines = results.map(({ part, orders, requests, perSecond, limit, share, violations }) => [
  part,
  ...[orders, requests].map(String),
  ...[perSecond, limit].map((rate) => rate.toPrecision(3)),
  percent(share),
  String(violations),
]);
printReport(
  `${table([['slow part', 'orders', 'requests or mails', 'per second', 'limit', 'share', 'violations'], ...lines])}
  With a delay of ${delayMs} ms. Goal: ${percent(MIN_SHARE)} of the limit, and no violation of the audit.`,
  { benchmark: 'settlement', delayMs, results },
);
