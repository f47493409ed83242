import { randomUUID } from 'node:crypto';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { bytes, integer, milliseconds, requiredNames } from '../arguments.ts';
import { consumerOptions } from '../client-properties.ts';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import { selectPartitions } from '../partitions.ts';
import { readRecords } from '../records/read-records.ts';
import { MEGABYTE } from './throughput.ts';

const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';
const DEFAULT_IDLE_MS = 10_000;

/** Totals at a time in milliseconds since the epoch. */
interface Progress {
  time: number;
  records: number;
  bytes: number;
  rebalanceMs: number;
}

export function addConsumerPerformance(parent: CommandUnknownOpts, context: Context): void {
  parent
    .command('consume')
    .description('like kafka-consumer-perf-test.sh; --timeout limits the time without records (default: 10000)')
    .argument('[topic]', 'topic to read')
    .option('-t, --topic <topic>', 'same as the argument')
    .option('--num-records <n>', 'records to read', integer(1), 100_000)
    .option('-G, --group <group>', 'group to join; nothing is committed (default: a new group)')
    .option('--fetch-size <bytes>', 'max.partition.fetch.bytes', bytes(1))
    .option('--from-latest', 'read only new records')
    .option('--show-detailed-stats', 'print a line per interval instead of the total')
    .option('--reporting-interval <ms>', 'length of an interval', milliseconds, 5000)
    .option('--hide-header', 'do not print the names of the columns')
    .action(async (name, { numRecords, showDetailedStats: isDetailed, ...options }, command) => {
      const [topic] = requiredNames('topic', name, options.topic);
      const { timeout: idleMs = DEFAULT_IDLE_MS } = command.optsWithGlobals() as { timeout?: number };
      const client = await context.connect();
      await selectPartitions(client.admin(), [topic]);
      if (context.isText && !options.hideHeader) {
        await context.write(`${isDetailed ? 'time, threadId' : 'start.time, end.time'}, ${COLUMNS}\n`);
      }

      const start: Progress = { time: Date.now(), records: 0, bytes: 0, rebalanceMs: 0 };
      const total = { ...start };
      let reported = start;
      let joiningSince = start.time;
      const consumer = client.consumer({
        groupId: `perf-consumer-${randomUUID()}`,
        autoOffsetReset: options.fromLatest ? 'latest' : 'earliest',
        ...consumerOptions(
          context.properties({ 'group.id': options.group, 'max.partition.fetch.bytes': options.fetchSize }),
        ),
        topics: [topic],
        onRevoked: () => void (joiningSince = Date.now()),
        onAssigned: () => void (total.rebalanceMs += Date.now() - joiningSince),
      });
      const { signal } = context.terminal;
      for await (const { records } of readRecords(consumer, { signal, maxRecords: numRecords, idleMs })) {
        total.time = Date.now();
        total.records += records.length;
        for (const { keyBytes, valueBytes } of records)
          total.bytes += (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
        if (isDetailed && context.isText && total.time - reported.time >= options.reportingInterval) {
          await context.write(`${intervalLine(reported, total)}\n`);
          reported = { ...total };
        }
      }

      const { time, ...counts } = total;
      await context.result('perf.consume', { elapsedMs: time - start.time, ...counts }, [
        isDetailed ? intervalLine(reported, total) : `${localTime(start)}, ${localTime(total)}, ${rates(start, total)}`,
      ]);
      if (total.records < numRecords) {
        throw new OperationError(
          `read only ${total.records} of ${numRecords} records`,
          'lower --num-records, or raise --timeout',
        );
      }
    });
}

function intervalLine(from: Progress, to: Progress): string {
  return `${localTime(to)}, 0, ${rates(from, to)}`;
}

function rates(from: Progress, to: Progress): string {
  const megabytes = (to.bytes - from.bytes) / MEGABYTE;
  const records = to.records - from.records;
  const elapsedMs = to.time - from.time;
  const rebalanceMs = to.rebalanceMs - from.rebalanceMs;
  const fetchMs = Math.max(elapsedMs - rebalanceMs, 0);
  const perSecond = (amount: number, ms: number): string => ((amount * 1000) / Math.max(ms, 1)).toFixed(4);
  return [
    (to.bytes / MEGABYTE).toFixed(4),
    perSecond(megabytes, elapsedMs),
    to.records,
    perSecond(records, elapsedMs),
    rebalanceMs,
    fetchMs,
    perSecond(megabytes, fetchMs),
    perSecond(records, fetchMs),
  ].join(', ');
}

/** Java's `yyyy-MM-dd HH:mm:ss:SSS`. */
function localTime({ time }: Progress): string {
  const shifted = new Date(time - new Date(time).getTimezoneOffset() * 60_000);
  return shifted.toISOString().replace('T', ' ').replace('.', ':').replace('Z', '');
}
