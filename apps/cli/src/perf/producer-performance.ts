import { setImmediate, setTimeout } from 'node:timers/promises';
import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { KafkaClientError, Producer } from '@seatlog/kafka-client';
import { LatencyHistogram } from '@seatlog/load-tests/instruments';
import { bytes, integer, milliseconds, requiredNames, unescaped } from '../arguments.ts';
import { producerOptions } from '../client-properties.ts';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import { openProducer } from '../records/open-producer.ts';
import { missingRecords, sumOfEndOffsets } from './missing-records.ts';
import { filePayloads, MAX_RECORD_BYTES, randomPayloads } from './payloads.ts';
import { precisePercentiles, Throughput, type ThroughputFigures } from './throughput.ts';

/** The producer sends batches and reads responses only between turns of the event loop. */
const RECORDS_PER_TURN = 256;

type Options = ReturnType<ReturnType<typeof defineCommand>['opts']>;

function defineCommand(parent: CommandUnknownOpts) {
  return parent
    .command('produce')
    .description('like kafka-producer-perf-test.sh; also counts lost records')
    .argument('[topic]', 'topic that nobody else writes to')
    .option('-t, --topic <topic>', 'same as the argument')
    .option('--num-records <n>', 'records to send, including the warm-up', integer(1), 100_000)
    .option('--record-size <bytes>', 'size of each value', bytes(0, MAX_RECORD_BYTES), 1024)
    .addOption(new Option('--payload-file <file>', 'send random lines of this file').conflicts('recordSize'))
    .option('--payload-delimiter <text>', 'end of a line', unescaped, '\n')
    .option('--raw', 'keep the carriage return of a payload that ends with CRLF')
    .option('--throughput <n>', 'records per second; -1 for no limit', integer(-1), -1)
    .option('--warmup-records <n>', 'also report the steady state after n records', integer(0), 0)
    .option('--reporting-interval <ms>', 'time between progress lines', milliseconds, 5000)
    .option('--acks <0|1|all>', 'acknowledgements to wait for (default: all)');
}

export function addProducerPerformance(parent: CommandUnknownOpts, context: Context): void {
  defineCommand(parent).action(async (name, options) => {
    const [topic] = requiredNames('topic', name, options.topic);
    const { acks, throughput, warmupRecords, numRecords } = options;
    if (throughput === 0) throw new UsageError('--throughput is 0', 'use a positive rate, or -1 for no limit');
    if (warmupRecords >= numRecords) throw new UsageError('all records are warm-up', 'raise --num-records');
    const { client, producer } = await openProducer(context, topic, producerOptions(context.properties({ acks })));
    if (warmupRecords > 0 && context.isText) {
      await context.write(
        `Warmup first ${warmupRecords} records. Steady state results will print after the complete test summary.\n`,
      );
    }
    const endBefore = await sumOfEndOffsets(client.admin(), topic);
    const { failure, ...figures } = await measure(context, producer, topic, options);
    const { total, steadyState, latencyFromScheduleMs } = figures;
    const { lost, notCommitted, obstacle } = await missingRecords(client.admin(), topic, endBefore + total.records);

    await context.result('perf.produce', { ...figures, lost, notCommitted }, [
      summaryLine('records', total),
      ...(steadyState === null ? [] : [summaryLine('steady state records', steadyState)]),
    ]);
    context.note(
      latencyFromScheduleMs === null
        ? 'Without --throughput there is no schedule, and the latency is mostly time in the buffer of the producer.'
        : `Latency from schedule: ${precisePercentiles(latencyFromScheduleMs)}.`,
    );
    context.note(
      obstacle === null
        ? `Lost: ${lost} of ${total.records} acknowledged records, according to the end offsets.`
        : `Not committed yet: ${notCommitted} of ${total.records} acknowledged records, because ${obstacle}. Consumers cannot read them until the replicas have caught up, and only then would a loss show.`,
    );
    if (failure !== null) throw failure;
    if (lost > 0) throw new OperationError('records were lost', 'use --acks all and min.insync.replicas=2');
    context.terminal.signal.throwIfAborted();
  });
}

/** Sends the records on schedule, until Ctrl-C or the first failure. */
async function measure(context: Context, producer: Producer, topic: string, options: Options) {
  const { numRecords, throughput, warmupRecords, payloadFile } = options;
  const { signal, stdout } = context.terminal;
  const nextPayload =
    payloadFile === undefined
      ? randomPayloads(options.recordSize)
      : await filePayloads(payloadFile, {
          delimiter: options.payloadDelimiter || '\n',
          raw: options.raw ?? false,
        });
  const intervalMs = throughput > 0 ? 1000 / throughput : 0;
  // Kafka's tool counts from the actual send, so it omits the time by which a blocked producer falls behind.
  const fromSchedule = LatencyHistogram.empty();
  const startedAt = performance.now();
  const total = new Throughput(startedAt);
  let window = new Throughput(startedAt);
  let steadyState: Throughput | undefined;
  let failure = null as KafkaClientError | null;
  using _reporter = setInterval(() => {
    if (context.isText) stdout.write(`${windowLine(window.figures(performance.now()))}\n`);
    window = new Throughput(performance.now());
  }, options.reportingInterval);

  for (let index = 0; index < numRecords; index++) {
    const scheduledAt = startedAt + index * intervalMs;
    if (index % RECORDS_PER_TURN === 0) await setImmediate();
    while (performance.now() < scheduledAt) await setTimeout(Math.max(scheduledAt - performance.now(), 1));
    if (signal.aborted || failure !== null) break;
    const value = nextPayload();
    const sentAt = performance.now();
    if (index === warmupRecords && index > 0) steadyState = new Throughput(sentAt);
    const onDelivery = (error: KafkaClientError | null): void => {
      failure ??= error;
      if (error !== null) return;
      const now = performance.now();
      total.record(now - sentAt, value.length);
      window.record(now - sentAt, value.length);
      if (index < warmupRecords) return;
      steadyState?.record(now - sentAt, value.length);
      // Kafka's figure starts at the actual send, so it omits the time that a blocked producer falls behind.
      fromSchedule.record(now - scheduledAt);
    };
    while (!producer.trySend({ topic, value }, onDelivery)) await producer.whenReady(topic);
  }
  await producer.flush();
  const now = performance.now();
  return {
    total: total.figures(now),
    steadyState: steadyState?.figures(now) ?? null,
    latencyFromScheduleMs: throughput > 0 ? fromSchedule.figures() : null,
    failure,
  };
}

function windowLine({ records, recordsPerSecond, megabytesPerSecond, latencyMs }: ThroughputFigures): string {
  return (
    `${records} records sent, ${recordsPerSecond.toFixed(1)} records/sec (${megabytesPerSecond.toFixed(2)} MB/sec), ` +
    `${latencyMs.mean.toFixed(1)} ms avg latency, ${latencyMs.max.toFixed(1)} ms max latency.`
  );
}

function summaryLine(
  subject: string,
  { records, recordsPerSecond, megabytesPerSecond, latencyMs }: ThroughputFigures,
): string {
  const { mean, max, p50, p95, p99, p999 } = latencyMs;
  return (
    `${records} ${subject} sent, ${recordsPerSecond.toFixed(6)} records/sec (${megabytesPerSecond.toFixed(2)} MB/sec), ` +
    `${mean.toFixed(2)} ms avg latency, ${max.toFixed(2)} ms max latency, ${p50.toFixed(0)} ms 50th, ` +
    `${p95.toFixed(0)} ms 95th, ${p99.toFixed(0)} ms 99th, ${p999.toFixed(0)} ms 99.9th.`
  );
}
