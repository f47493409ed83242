/**
 * Compares the INSERT of the reservation worker with COPY and with single-row INSERTs of the same rows.
 *
 * Starts its own PostgreSQL, which syncs at each commit (the default). Each contender has one connection and inserts
 * the same reservations into the same empty table, in transactions of 100 and 1,000 rows, interleaved. CPU time is the
 * sum of the server process and this process. Prints a table and a JSON line.
 */
import { openDatabase, writeLedger } from '@seatlog/booking-database';
import { query, startPostgres } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import { type Contender, type ContenderName, copy, singles, unnest } from './database/contenders.ts';
import { toLedgerChanges, makeRows, type InsertedReservation } from './database/rows.ts';
import { timed } from './runner/process-cpu.ts';
import { median, percent, printReport, table, thousands } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { afterWarmUp, medians } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

export interface BatchReport {
  readonly rowsPerTransaction: number;
  readonly rowsPerSecond: Readonly<Record<ContenderName, number>>;
  readonly cpuMicrosPerRow: Readonly<Record<ContenderName, number>>;
  /**
   * Medians over the rounds: the rate of UNNEST divided by that of COPY, and the CPU time of COPY divided by that of
   * UNNEST.
   */
  readonly shareOfCopy: number;
  readonly shareOfCopyByCpu: number;
}

export interface DatabaseReport {
  readonly benchmark: 'database';
  readonly node: string;
  readonly server: string;
  readonly durability: string;
  readonly rounds: number;
  readonly batches: readonly BatchReport[];
}

const BATCHES = [100, 1000] as const;

async function run(rounds: number, rowCount: number): Promise<DatabaseReport> {
  using directory = temporaryFolder('database');
  await using postgres = await startPostgres({ dataDirectory: directory.path });
  const { url } = postgres;
  await migrate(url);
  const { orders, rows } = makeRows(rowCount);
  const database = openDatabase({ url, applicationName: 'benchmark-set-up' });
  await database
    .transaction()
    .execute((transaction) => writeLedger(transaction, toLedgerChanges({ insertedOrders: orders }), 'seat'));
  await database.destroy();
  await using resources = new AsyncDisposableStack();
  const contenders = await Array.fromAsync([unnest, copy, singles], async (open) => resources.use(await open(url)));
  const batches = await Array.fromAsync(BATCHES, (size) => compare(url, contenders, rows, size, rounds));
  const server = `PostgreSQL ${await select(url, "current_setting('server_version')")}`;
  const durability = 'synced at each commit';
  return { benchmark: 'database', node: process.version, server, durability, rounds, batches };
}

async function compare(
  url: string,
  contenders: readonly Contender[],
  rows: readonly InsertedReservation[],
  size: number,
  rounds: number,
): Promise<BatchReport> {
  const measured = await afterWarmUp(rounds, async () => {
    const round = { rate: {}, cpu: {} } as Record<'rate' | 'cpu', Record<ContenderName, number>>;
    for (const { name, serverProcessId, insert } of contenders) {
      await query(url, 'TRUNCATE reservations');
      const { seconds, cpuMicros } = await timed([serverProcessId, process.pid], async () => {
        for (let at = 0; at < rows.length; at += size) await insert(rows.slice(at, at + size));
      });
      const found = Number(await select(url, '(SELECT count(*) FROM reservations)'));
      if (found !== rows.length) throw new Error(`the table contains ${found} rows instead of ${rows.length}`);
      round.rate[name] = rows.length / seconds;
      round.cpu[name] = cpuMicros / rows.length;
    }
    return round;
  });
  return {
    rowsPerTransaction: size,
    rowsPerSecond: medians(measured.map(({ rate }) => rate)),
    cpuMicrosPerRow: medians(measured.map(({ cpu }) => cpu)),
    shareOfCopy: median(measured.map(({ rate }) => rate.unnest / rate.copy)),
    shareOfCopyByCpu: median(measured.map(({ cpu }) => cpu.copy / cpu.unnest)),
  };
}

async function select(url: string, expression: string): Promise<string> {
  return String((await query(url, `SELECT ${expression} AS value`)).rows[0]?.['value']);
}

function formatReport(report: DatabaseReport): string {
  return [
    `${report.server}, ${report.durability}; medians of ${report.rounds} rounds`,
    table([
      ['rows per commit', 'UNNEST rows/s', 'COPY rows/s', 'singles rows/s', 'of COPY', 'of COPY by CPU'],
      ...report.batches.map(({ rowsPerTransaction, rowsPerSecond, shareOfCopy, shareOfCopyByCpu }) => [
        String(rowsPerTransaction),
        ...[rowsPerSecond.unnest, rowsPerSecond.copy, rowsPerSecond.singles].map(thousands),
        percent(shareOfCopy),
        percent(shareOfCopyByCpu),
      ]),
    ]),
  ].join('\n');
}

const { rounds, rows } = readArguments('database');
const report = await run(rounds, rows);
printReport(formatReport(report), report);
