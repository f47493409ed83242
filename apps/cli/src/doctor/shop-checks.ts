/** The part of `seatlog doctor` about the shop. It reads the variables of all services from one environment. */
import { partitionKeyTypes } from '@seatlog/booking';
import {
  EVENT_CHECKS,
  PUBLIC_LIMITS,
  type PublicEvent,
  type PublicFault,
  SETTING_CHECKS,
  withPublicDefaults,
} from '@seatlog/booking/public-shop';
import { readEvents, readPackedHalls } from '@seatlog/booking-database';
import { paymentFields, tryProvider } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import { connectRedis } from '@seatlog/seat-lock';
import { clientFields, field, readConfiguration, redisFields } from '@seatlog/service';
import { SmtpClient } from '@seatlog/service/smtp';
import { z } from 'zod';
import type { Finding } from './cluster-checks.ts';
import type { Terminal } from '../context.ts';
import { counted } from '../counted.ts';
import { withDatabase } from '../shop-database.ts';

const TIMEOUT_MS = 20_000;
/** One missing key is a fault of every event of a season. */
const MAX_FAULTS_PER_CHECK = 20;

const schema = z
  .object({
    ...paymentFields,
    ...redisFields,
    ...Object.fromEntries(PUBLIC_LIMITS.map((name) => [name, field.integer({ min: 0 })])),
    DATABASE_URL: clientFields.DATABASE_URL,
    PUBLIC_SHOP: field.boolean,
    PROTECT_CONSOLE: field.boolean,
    SEATLOG_LAB: field.boolean,
    SEED_DEMO_EVENT: field.boolean,
    CLIENT_ADDRESS_HEADER: field.headerName,
    STAGE_URL: field.httpUrl,
    PRODUCER_ACKS: field.choice(['all', '1', '0']),
    PARTITION_KEY: field.choice(partitionKeyTypes),
    STRIPE_PUBLISHABLE_KEY: field.key(),
    SMTP_URL: field.url('smtp', 'smtps'),
    MAIL_FROM: field.key(),
  })
  .partial();

type Settings = Readonly<z.infer<typeof schema>>;

/** The calls to other companies' servers. Each rejects unless the server accepts the shop's key or password. */
export interface OutsideCalls {
  readonly tryProvider: typeof tryProvider;
  readonly tryMailServer: (url: string, from: string) => Promise<unknown>;
}

const REAL_CALLS: OutsideCalls = {
  tryProvider,
  // This sends no mail, so it cannot tell whether the server accepts MAIL_FROM.
  tryMailServer: (url, from) => new SmtpClient(url, from).verify(),
};

/**
 * Returns nothing if the environment names no shop. Without PUBLIC_SHOP, the findings show what the switch would say, and
 * are at most warnings.
 */
export async function checkShop(env: Terminal['env'], calls = REAL_CALLS): Promise<Finding[]> {
  let isPublic = true;
  let findings: Finding[];
  try {
    isPublic = readConfiguration(schema.pick({ PUBLIC_SHOP: true }), env).PUBLIC_SHOP === true;
    if (!isPublic && !env['DATABASE_URL']) return [];
    findings = await runChecks(readConfiguration(withPublicDefaults(schema), { ...env, PUBLIC_SHOP: 'true' }), calls);
  } catch (error) {
    findings = [failed(errorMessage(error), 'correct the variable')];
  }
  if (isPublic) return findings;
  return [
    warning(
      'PUBLIC_SHOP is off, so the services neither set limits nor enforce these checks',
      'set it to true before you sell to the public',
    ),
    ...findings.map((finding): Finding => (finding.status === 'failed' ? { ...finding, status: 'warning' } : finding)),
  ];
}

async function runChecks(settings: Settings, calls: OutsideCalls): Promise<Finding[]> {
  const tried = await Promise.all([
    checkDatabase(settings),
    checkRedis(settings),
    checkPayments(settings, calls),
    checkMail(settings, calls),
  ]);
  return [...SETTING_CHECKS.flatMap(({ title, find }) => toFindings(title, find(settings))), ...tried.flat()];
}

const failed = (message: string, hint: string): Finding => ({ status: 'failed', message, hint });
const warning = (message: string, hint: string): Finding => ({ status: 'warning', message, hint });

function toFindings(title: string, faults: readonly PublicFault[]): Finding[] {
  if (faults.length === 0) return [{ status: 'ok', message: title }];
  const listed = faults
    .slice(0, MAX_FAULTS_PER_CHECK)
    .map(({ subject, problem, remedy }) => failed(`${subject} ${problem}`, remedy));
  if (listed.length === faults.length) return listed;
  return [
    ...listed,
    failed(
      `the same check fails ${counted(faults.length - listed.length, 'more time')}`,
      'correct those above, and run doctor again',
    ),
  ];
}

async function attempt(subject: string, hint: string, work: () => Promise<unknown>): Promise<Finding> {
  try {
    await work();
    return { status: 'ok', message: `${subject} works` };
  } catch (error) {
    return failed(`${subject} does not work: ${errorMessage(error)}`, hint);
  }
}

async function checkDatabase(settings: Settings): Promise<Finding[]> {
  const { DATABASE_URL: databaseUrl } = settings;
  if (databaseUrl === undefined) return [failed('DATABASE_URL is not set', 'set it as for the booking API')];
  const events: PublicEvent[] = [];
  const finding = await attempt('PostgreSQL', 'check DATABASE_URL, and run provision', () =>
    withDatabase({ databaseUrl }, async (database) => {
      for (const { event, hall } of await readPackedHalls(database, await readEvents(database))) {
        events.push({ ...event, isFree: hall.prices.isFree });
      }
    }),
  );
  if (finding.status !== 'ok') return [finding];
  const ofEvents = EVENT_CHECKS.flatMap(({ title, find }) =>
    toFindings(
      title,
      events.flatMap((event) => find(event, settings)),
    ),
  );
  return [finding, ...ofEvents];
}

async function checkRedis({ REDIS_URL: url }: Settings): Promise<Finding[]> {
  if (url === undefined) return [failed('REDIS_URL is not set', 'set it as for the booking API')];
  const connect = async (): Promise<void> =>
    (await connectRedis({ url, clientName: 'seatlog-cli', commandTimeoutMs: TIMEOUT_MS })).disconnect();
  return [await attempt('Redis', 'check REDIS_URL and the server', connect)];
}

async function checkPayments(settings: Settings, calls: OutsideCalls): Promise<Finding[]> {
  const { STRIPE_SECRET_KEY: key, STRIPE_PUBLISHABLE_KEY: publishable, STRIPE_WEBHOOK_SECRET: webhook } = settings;
  const findings: Finding[] = [];
  if (settings.PAYMENT_SIMULATOR_URL !== undefined) {
    const hint = 'check PAYMENT_SIMULATOR_URL and PAYMENT_SIMULATOR_SECRET';
    findings.push(
      await attempt('the key of the simulated provider', hint, () =>
        calls.tryProvider('simulator', settings, TIMEOUT_MS),
      ),
    );
  }
  if (key === undefined) return findings;
  const hint = "copy STRIPE_SECRET_KEY from Stripe's dashboard, and allow connections to api.stripe.com";
  findings.push(
    await attempt('the secret key of Stripe', hint, () => calls.tryProvider('stripe', settings, TIMEOUT_MS)),
  );
  const prefix = `pk_${key.split('_')[1]}_`;
  if (publishable?.startsWith(prefix) !== true) {
    findings.push(
      failed(
        'STRIPE_PUBLISHABLE_KEY does not fit the secret key',
        `set the key of the same account that begins with ${prefix}`,
      ),
    );
  }
  if (webhook === undefined) {
    findings.push(
      warning(
        'STRIPE_WEBHOOK_SECRET is not set, so the shop learns of changes at Stripe late',
        'add an endpoint for /webhooks/payments at Stripe, and set its secret',
      ),
    );
  }
  return findings;
}

/** Connects and logs in, but sends nothing. */
async function checkMail({ SMTP_URL: url, MAIL_FROM }: Settings, calls: OutsideCalls): Promise<Finding[]> {
  if (url === undefined) return [warning('SMTP_URL is not set, so buyers get no mail', 'set SMTP_URL and MAIL_FROM')];
  const hint =
    'check the host, port, user and password in SMTP_URL; port 465 usually needs smtps://, and a password needs TLS';
  return [
    await attempt('the mail server', hint, () => calls.tryMailServer(url, MAIL_FROM ?? '')),
    ...(MAIL_FROM === undefined ? [failed('MAIL_FROM is not set', 'set a sender that the mail server allows')] : []),
  ];
}
