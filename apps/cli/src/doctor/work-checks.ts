/** The part of `seatlog doctor` about work that is stuck (T20, T21). The services report it to the database. */
import {
  type BookingDatabase,
  DeadLetterRepository,
  FAILING_REMEDIES,
  isDiskFull,
  remedyOf,
  type ServiceStall,
  StuckWorkRepository,
} from '@seatlog/booking-database';
import { findDemoOfBrokers } from '@seatlog/demo';
import { PositionRepository, servicesOf } from '@seatlog/recovery';
import { errorMessage } from '@seatlog/runtime';
import { placeOf, toReason } from '@seatlog/service';
import type { Finding } from './cluster-checks.ts';
import type { Context } from '../context.ts';
import { checkPartitions } from './partition-checks.ts';
import { withDatabase } from '../shop-database.ts';

const FULL_DISK: Finding = {
  status: 'failed',
  message: 'the disk of PostgreSQL is full, so no order is confirmed',
  hint: 'free some space; the orders wait in the log, and the services need no restart',
};

/** Returns DATABASE_URL, else the database of the demo whose brokers the command uses. */
export function databaseUrlOf(context: Context): string | undefined {
  return (
    context.terminal.env['DATABASE_URL'] ||
    findDemoOfBrokers(context.properties().get('bootstrap.servers') ?? '')?.endpoints.databaseUrl
  );
}

/** Returns nothing without a database. */
export async function checkWork(context: Context, isClusterHealthy: boolean): Promise<Finding[]> {
  const databaseUrl = databaseUrlOf(context);
  if (databaseUrl === undefined) return [];
  let isReplaying = false;
  const findings = await withDatabase({ databaseUrl }, async (database) => {
    const replay = await findReplay(database);
    isReplaying = replay.length > 0;
    return [
      // A server can forbid the temporary file with which this tries the disk.
      ...((await isDiskFull(database).catch(() => false)) ? [FULL_DISK] : []),
      ...(await findStuckWork(new StuckWorkRepository(database))),
      ...replay,
      ...(await findDeadLetters(database)),
    ];
  }).catch((error: unknown): Finding[] => [
    { status: 'warning', message: `cannot check for work that is stuck: ${errorMessage(error)}` },
  ]);
  // During a replay, the groups wait on purpose. Requests to a cluster that is not healthy may only time out.
  if (isClusterHealthy && !isReplaying) findings.push(...(await checkPartitions(context)));
  return findings.length > 0 ? findings : [{ status: 'ok', message: 'no service reports work that is stuck' }];
}

export function describeStall({ service, name, sinceMs, reason }: ServiceStall): string {
  return `${service}: ${name} has made no progress for ${Math.round(sinceMs / 1000)} s: ${reason}`;
}

async function findStuckWork(work: StuckWorkRepository): Promise<Finding[]> {
  const stalls = await work.readStalls();
  const failing = await work.readFailing(['outbox', 'payment', 'mail']);
  return [
    ...stalls.map((stall): Finding => ({ status: 'failed', message: describeStall(stall), hint: remedyOf(stall) })),
    ...failing.map(({ kind, id, count, error }): Finding => {
      const subject = kind === 'outbox' ? `the message ${id} in the outbox` : `the ${kind} of order ${id}`;
      const message = `${subject} ${count === 1 ? 'keeps' : `and ${count - 1} more keep`} failing: ${toReason(error)}`;
      return { status: 'warning', message, hint: FAILING_REMEDIES[kind] };
    }),
  ];
}

async function findReplay(database: BookingDatabase): Promise<Finding[]> {
  const { pending } = await new PositionRepository(database).readRecovery();
  if (pending.length === 0) return [];
  const message = `the shop is closed until the log is replayed by ${servicesOf(pending).join(' and ')}`;
  return [{ status: 'warning', message, hint: 'check that they run, and follow them with `seatlog recover`' }];
}

async function findDeadLetters(database: BookingDatabase): Promise<Finding[]> {
  const { count, keys } = await new DeadLetterRepository(database).summarizeDeadLetters({ maxKeys: 1, maxPerKey: 1 });
  const first = keys[0]?.letters[0];
  if (first === undefined) return [];
  const message = `the record of ${placeOf(first)} ${count === 1 ? 'is' : `and ${count - 1} more are`} parked`;
  return [
    {
      status: 'warning',
      message,
      hint: 'run `seatlog dead-letters list`, and then `replay`, `discard` or `discard-foreign`',
    },
  ];
}
