/** Counters of the work that a shop has done since its start. Unlike CPU time, they do not depend on the machine. */
import { procNumber } from '@seatlog/load-tests/instruments';
import { query } from '@seatlog/local-stack';
import { Redis } from 'ioredis';
import type { Sale } from './sale.ts';

export async function readWorkCounts({ endpoints, pids }: Sale): Promise<Readonly<Record<string, number>>> {
  const redis = new Redis(endpoints.redisUrl);
  const info = await redis.info('all').finally(() => redis.disconnect());
  const inRedis = (name: string): number => Number(new RegExp(`^${name}\\D+(\\d+)`, 'm').exec(info)?.[1] ?? 0);
  const { rows } = await query(
    endpoints.databaseUrl,
    `SELECT sum(n_tup_ins + n_tup_upd + n_tup_del) AS written, sum(seq_tup_read) AS scanned FROM pg_stat_user_tables`,
  );
  const writeCalls = (prefix: string): number =>
    [...pids].reduce(
      (sum, [name, pid]) => sum + ((name.startsWith(prefix) && procNumber(`${pid}/io`, /syscw: (\d+)/)) || 0),
      0,
    );
  return {
    'Redis: scripts': inRedis('cmdstat_evalsha'),
    'Redis: all commands': inRedis('total_commands_processed'),
    'Redis: XADD': inRedis('cmdstat_xadd'),
    'Redis: bytes of memory': inRedis('used_memory:?'),
    'PostgreSQL: rows written': Number(rows[0]?.['written']),
    'PostgreSQL: rows in full scans': Number(rows[0]?.['scanned']),
    'write calls of all brokers': writeCalls('broker'),
    'write calls of the booking API': writeCalls('booking-api'),
  };
}
