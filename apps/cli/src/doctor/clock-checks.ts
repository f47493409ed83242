/** The part of `seatlog doctor` about clocks (T34). It leaves out a server that it cannot reach, which other checks name. */
import { StuckWorkRepository } from '@seatlog/booking-database';
import { findDemoOfBrokers } from '@seatlog/demo';
import { describeClockOffset, MAX_CLOCK_OFFSET_MS, measureClockOffset } from '@seatlog/runtime';
import { connectRedis, primariesOf } from '@seatlog/seat-lock';
import type { Finding } from './cluster-checks.ts';
import type { Context } from '../context.ts';
import { withDatabase } from '../shop-database.ts';

const HINT = 'set the clock of that machine, and keep it in step with NTP; no process needs a restart';
const REDIS_TIMEOUT_MS = 5000;
/** Only Seatlog's brokers report it. */
const BROKER_TIME = 'seatlog.clock.ms';

export interface MeasuredClock {
  readonly name: string;
  /** Compared with this machine. */
  readonly offsetMs: number;
  /** The status if it is wrong. The shop's deadlines depend only on the clocks of its stores and services. */
  readonly severity: 'warning' | 'failed';
  /** What the services say whose clocks differ from this one. */
  readonly reports?: readonly string[];
}

export async function checkClocks(context: Context, withBrokers: boolean): Promise<Finding[]> {
  const { env } = context.terminal;
  const { databaseUrl, redisUrl } = env['DATABASE_URL']
    ? { databaseUrl: env['DATABASE_URL'], redisUrl: env['REDIS_URL'] }
    : (findDemoOfBrokers(context.properties().get('bootstrap.servers') ?? '')?.endpoints ?? {});
  const results = await Promise.allSettled([
    databaseUrl ? measureDatabase(databaseUrl) : [],
    redisUrl ? measureRedis(redisUrl) : [],
    withBrokers ? measureBrokers(context) : [],
  ]);
  return compareClocks(results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])));
}

/** The first clock with which most others agree counts as right, because that of this machine can be wrong too. */
export function compareClocks(servers: readonly MeasuredClock[]): Finding[] {
  if (servers.length === 0) return [];
  const clocks: readonly MeasuredClock[] = [...servers, { name: 'this machine', offsetMs: 0, severity: 'warning' }];
  const agree = (a: MeasuredClock, b: MeasuredClock): boolean =>
    Math.abs(a.offsetMs - b.offsetMs) <= MAX_CLOCK_OFFSET_MS;
  const votesFor = (clock: MeasuredClock): number => clocks.filter((other) => agree(clock, other)).length;
  const right = clocks.reduce((best, clock) => (votesFor(clock) > votesFor(best) ? clock : best));
  const findings = clocks.flatMap((clock): Finding[] => {
    if (agree(clock, right)) return (clock.reports ?? []).map((message) => ({ status: 'failed', message, hint: HINT }));
    const message = `the clock of ${clock.name} is ${describeClockOffset(clock.offsetMs - right.offsetMs)} that of ${right.name}`;
    return [{ status: clock.severity, message, hint: HINT }];
  });
  return findings.length > 0 ? findings : [{ status: 'ok', message: 'the clocks agree' }];
}

function measureDatabase(databaseUrl: string): Promise<MeasuredClock[]> {
  return withDatabase({ databaseUrl }, async (database) => {
    const work = new StuckWorkRepository(database);
    const reports = await work.readWrongClocks();
    return [
      { name: 'PostgreSQL', offsetMs: await measureClockOffset(work.readDatabaseTime), severity: 'failed', reports },
    ];
  });
}

async function measureRedis(url: string): Promise<MeasuredClock[]> {
  const redis = await connectRedis({ url, clientName: 'seatlog-cli', commandTimeoutMs: REDIS_TIMEOUT_MS });
  const clocks = primariesOf(redis).map(async (node): Promise<MeasuredClock> => {
    const offsetMs = await measureClockOffset(async () => {
      const [seconds, microseconds] = await node.time();
      return 1000 * Number(seconds) + Number(microseconds) / 1000;
    });
    return { name: `Redis at ${node.options.host}:${node.options.port}`, offsetMs, severity: 'failed' };
  });
  return Promise.all(clocks).finally(() => redis.disconnect());
}

async function measureBrokers(context: Context): Promise<MeasuredClock[]> {
  await using client = await context.connect();
  const admin = client.admin();
  const clocks = (await admin.describeCluster()).brokers.map(async ({ id }): Promise<MeasuredClock> => {
    const offsetMs = await measureClockOffset(async () => {
      const [described] = await admin.describeConfigs([{ type: 'broker', name: String(id), names: [BROKER_TIME] }]);
      return Number(described?.entries.find(({ name }) => name === BROKER_TIME)?.value ?? NaN);
    });
    return { name: `broker ${id}`, offsetMs, severity: 'warning' };
  });
  return (await Promise.all(clocks)).filter(({ offsetMs }) => !Number.isNaN(offsetMs));
}
