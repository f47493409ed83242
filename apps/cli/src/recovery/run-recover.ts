import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { countDeleted, countRecords, databaseConsumers, servicesOf, workersOf } from '@seatlog/recovery';
import {
  countUnrecordedOrders,
  type Findings,
  type RecoverOptions,
  type RecoverReport,
  recoverShop,
  type Stores,
  type UnknownSale,
} from '@seatlog/recovery/operations';
import { SeatLock } from '@seatlog/seat-lock';
import { auditEndpoints, findEndpoints } from '../audit/run-audit.ts';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { describeStall } from '../doctor/work-checks.ts';
import { withDatabase } from '../shop-database.ts';

const STALLED_AFTER_MS = 15_000;
const REDIS_OPTIONS = { clientName: 'seatlog-recover', lockTtlMs: 1, commandTimeoutMs: 30_000 } as const;
const MAX_LISTED_SEATS = 20;

/** All three, because the services may have repaired a store before the command looks at it. */
const CANNOT_COME_BACK = `What cannot come back
  If PostgreSQL was restored, from the time since its backup:
    - names and e-mail addresses of the buyers, except for those of the last hour
    - notes of operators on payments
    - whatever had not left the outbox: such orders are decided again, and admissions, erasures, changes of events
      and actions of operators must be repeated, also "Mark as repaid"
  If the brokers have lost their data:
    - cancellations and returns that were only in the log, which their buyers must repeat
    - places in the waiting room
  If Redis has lost its data:
    - baskets, and payments that waited for the bank or for 3-D Secure
    - names and e-mail addresses of the latest orders, which get no mail`;

const REMEDY = `Restore a newer backup. If there is none, find the orders at the payment provider, and run
\`seatlog recover --accept-loss\`. To honour some of them, pause all events in the console before that, and resume them when
you have issued their seats at the box office.`;

type Say = (...lines: readonly string[]) => Promise<void>;

const isOrAre = (count: number): string => (count === 1 ? 'is' : 'are');

export async function runRecover(
  context: Context,
  options: RecoverOptions & { readonly data?: string },
): Promise<number> {
  const endpoints = await findEndpoints(context, options.data, 'Checking');
  await using resources = new AsyncDisposableStack();
  const { brokers, databaseUrl, redisUrl } = endpoints;
  const client = resources.use(createClient({ brokers, clientId: 'seatlog-recover', ...securityFromEnvironment() }));
  const seatLock = resources.adopt(await SeatLock.connect({ url: redisUrl, ...REDIS_OPTIONS }), (each) => each.close());
  const workers = workersOf(options.workerGroup);
  const consumers = databaseConsumers.map((consumer) => (consumer.name === workers.name ? workers : consumer));
  const say: Say = (...lines) => context.write(lines.map((line) => `${line}\n`).join(''));
  const isRecoverable = await withDatabase({ databaseUrl }, (database) => {
    const stores = { database, client, seatLock, consumers };
    return recoverShop(stores, options, reportOn(context, say, stores, options), context.terminal.signal);
  });
  if (!isRecoverable) return 1;
  if (options.dryRun === true) return say('Dry run: nothing has changed, and nothing was audited.').then(() => 0);
  const exitCode = await auditEndpoints(context, endpoints);
  if (exitCode === 0) await say('All stores are up to date.');
  return exitCode;
}

function reportOn(context: Context, say: Say, stores: Stores, { acceptLoss }: RecoverOptions): RecoverReport {
  return {
    findings: async (found) =>
      say(...describeDatabase(found), ...(await describeLog(found, stores)), ...describeRedis(found), CANNOT_COME_BACK),
    deletedRecords: (count) =>
      acceptLoss
        ? say(describeGivenUp(count))
        : say('The shop stays closed, because it would sell the seats of the deleted orders again.', REMEDY),
    unknownSales: (sales) =>
      say(...describeUnknownSales(sales), acceptLoss ? 'They go on sale again.' : `They are not for sale. ${REMEDY}`),
    repairedRedis: (seats) => say(describeRepairedRedis(seats)),
    repairedLog: (losses) => say(`Repaired. ${describeRejections(losses)}`),
    waitingForServices: () => progressOn(context),
    waitingForBacklog: () => context.note('Waiting until reservation-worker has read the log to its end'),
  };
}

function describeRepairedRedis(seats: number): string {
  if (seats === 1) return 'Repaired. Redis lacked 1 sale or cancellation of a seat.';
  return `Repaired. Redis lacked ${seats} sales or cancellations of seats.`;
}

function describeGivenUp(count: number): string {
  if (count === 1) return '1 record of an order is given up. Its seat goes on sale again.';
  return `${count} records of orders are given up. Their seats go on sale again.`;
}

function describeUnknownSales(sales: readonly UnknownSale[]): string[] {
  const lines = sales.slice(0, MAX_LISTED_SEATS).map(({ seatId, orderId }) => `  ${seatId}, order ${orderId}`);
  if (sales.length > lines.length)
    lines.push(`  and ${sales.length - lines.length} more, which \`seatlog audit\` lists`);
  const orders = sales.length === 1 ? 'order is' : 'orders are';
  return [`Redis has ${counted(sales.length, 'seat')} as sold whose ${orders} not in the database:`, ...lines];
}

function describeDatabase({ pending, behind }: Findings): string[] {
  if (pending.length === 0) return [];
  const lines = behind.map(({ name, topic, gaps }) => {
    const deleted = countDeleted(gaps) === 0 ? '' : `, of which retention has deleted ${countDeleted(gaps)}`;
    return `${name}: the database lacks ${counted(countRecords(gaps), 'record')} of ${topic}${deleted}`;
  });
  return [
    'The database is behind the log.',
    ...lines,
    '  The services replay what the log has. The shop opens when they have finished.',
  ];
}

async function describeLog({ lostTopics, repaired }: Findings, stores: Stores): Promise<string[]> {
  const repairedAt = repaired.at(-1)?.repairedAt?.toISOString();
  const earlier =
    repairedAt === undefined
      ? []
      : [`A loss of records was repaired at ${repairedAt}. ${describeRejections(repaired)}`];
  if (lostTopics.length === 0) return earlier;
  const unrecorded = await countUnrecordedOrders(stores);
  return [
    ...earlier,
    `The brokers have lost records of ${lostTopics.join(', ')}.`,
    `  ${counted(unrecorded, 'accepted order')} ${isOrAre(unrecorded)} not in the database. The workers reject those that are not in the log either,`,
    '  free their seats, release their money and tell their buyers. They request missing captures, refunds and mails again.',
    '  The seat map and the statistics start again from the database.',
  ];
}

function describeRejections(losses: Findings['repaired']): string {
  const count = losses.reduce((sum, { rejectedOrders }) => sum + rejectedOrders, 0);
  return `${counted(count, 'order')} that ${count === 1 ? 'was' : 'were'} only in the log ${isOrAre(count)} rejected.`;
}

function describeRedis({ unloadedEvents }: Findings): string[] {
  if (unloadedEvents.length === 0) return [];
  return [
    `Redis lacks the seats of ${unloadedEvents.join(', ')}.`,
    '  The booking API loads them from the database before it sells one.',
  ];
}

/** Shows the progress of the services, and each reason for a stall once. */
function progressOn(context: Context): ReturnType<RecoverReport['waitingForServices']> {
  let shown = { text: '', at: 0 };
  const reasons = new Set<string>();
  return (found, stalls) => {
    const waiting = waitingFor(found);
    if (waiting.text !== shown.text) {
      shown = { text: waiting.text, at: performance.now() };
      context.note(waiting.text);
    } else if (performance.now() - shown.at > STALLED_AFTER_MS) {
      shown.at = Infinity;
      context.note(
        `No progress. Check that these services run: ${waiting.services}. Their logs say what they wait for.`,
      );
    }
    for (const stall of stalls) {
      if (!reasons.has(stall.reason)) context.note(describeStall(stall));
      reasons.add(stall.reason);
    }
  };
}

function waitingFor({ pending, behind, lostTopics }: Findings): { text: string; services: string } {
  if (pending.length > 0) {
    const count = countRecords(behind.flatMap(({ gaps }) => gaps));
    const services = servicesOf(pending).join(', ');
    const left = `${counted(count, 'record')} ${isOrAre(count)} left`;
    return { text: count > 0 ? left : `Waiting for the replay of ${services}`, services };
  }
  const services = 'reservation-worker, fulfilment';
  if (lostTopics.length > 0) return { text: 'Waiting for the repair of the lost records', services };
  return { text: 'Waiting for the seats in Redis', services: 'booking-api' };
}
