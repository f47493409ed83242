import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { bytes, integer, requiredNames } from '../arguments.ts';
import { consumerOptions, producerOptions } from '../client-properties.ts';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import { selectPartitions } from '../partitions.ts';
import { openProducer } from '../records/open-producer.ts';
import { readRecords } from '../records/read-records.ts';
import { MAX_RECORD_BYTES, randomPayloads } from './payloads.ts';
import { precisePercentiles, Throughput } from './throughput.ts';

const MAX_LATENCY_MS = 60_000;
const RECORDS_PER_PROGRESS_LINE = 1000;

export function addEndToEndLatency(parent: CommandUnknownOpts, context: Context): void {
  parent
    .command('e2e')
    .description('like kafka-e2e-latency.sh: sends one record at a time, and waits until it is consumed')
    .argument('[topic]', 'topic that nobody else writes to')
    .option('-t, --topic <topic>', 'same as the argument')
    .option('--num-records <n>', 'records to send', integer(1), 10_000)
    .option('--record-size <bytes>', 'size of each value', bytes(0, MAX_RECORD_BYTES), 1024)
    .option('--producer-acks, --acks <0|1|all>', 'acknowledgements to wait for (default: all)')
    .action(async (name, { numRecords, recordSize, acks, ...options }) => {
      const [topic] = requiredNames('topic', name, options.topic);
      const properties = context.properties({ acks });
      const { client, producer } = await openProducer(context, topic, producerOptions(properties));
      const ends = await client.admin().listOffsets(await selectPartitions(client.admin(), [topic]), 'latest');
      const consumer = client.consumer(consumerOptions(properties));
      consumer.assign(ends.map(({ partition, offset }) => ({ topic, partition, offset: offset ?? 0 })));
      await using polls = readRecords(consumer, { signal: context.terminal.signal, idleMs: MAX_LATENCY_MS });

      const nextPayload = randomPayloads(recordSize);
      const throughput = new Throughput(performance.now());
      for (let index = 0; index < numRecords; index++) {
        const value = nextPayload();
        const sentAt = performance.now();
        await producer.send({ topic, value });
        const poll = await polls.next();
        const latencyMs = performance.now() - sentAt;
        if (poll.done) throw new OperationError(`record ${index} was lost`, 'check the cluster with `seatlog doctor`');
        const [received, ...others] = poll.value.records.map(({ valueBytes }) => valueBytes);
        if (!received || others.length > 0 || Buffer.compare(received, value) !== 0) {
          throw new OperationError('received an unexpected record', 'use a topic that nobody else writes to');
        }
        throughput.record(latencyMs, recordSize);
        if (context.isText && index % RECORDS_PER_PROGRESS_LINE === 0)
          await context.write(`${index}\t${latencyMs.toFixed(6)}\n`);
      }

      const { records, latencyMs } = throughput.figures(performance.now());
      const { mean, p50, p99, p999 } = latencyMs;
      await context.result('perf.e2e', { records, latencyMs }, [
        `Avg latency: ${mean.toFixed(4)} ms`,
        `Percentiles: 50th = ${Math.trunc(p50)}, 99th = ${Math.trunc(p99)}, 99.9th = ${Math.trunc(p999)}`,
      ]);
      context.note(`All records arrived: ${precisePercentiles(latencyMs)}.`);
    });
}
