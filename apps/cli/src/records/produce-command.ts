import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { DeliveryCallback, Producer } from '@seatlog/kafka-client';
import { checkInputFile } from '@seatlog/runtime';
import { bytes, exactKeyValue, integer, isEnabled, knownProperties, requiredNames, unescaped } from '../arguments.ts';
import { producerOptions } from '../client-properties.ts';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { UsageError } from '../failures.ts';
import { selectPartitions } from '../partitions.ts';
import { inputLines } from './input-lines.ts';
import { openProducer } from './open-producer.ts';
import { type LineFormat, parseLine } from './record-reader.ts';

const READER_PROPERTIES = ['parse.key', 'key.separator', 'null.marker', 'ignore.error'] as const;

/** The producer's default of `max.request.size`. It rejects a larger record. */
const MAX_REQUEST_BYTES = 1_048_576;

type ProduceOptions = ReturnType<ReturnType<typeof defineCommand>['opts']>;

function defineCommand(program: CommandUnknownOpts) {
  return program
    .command('produce')
    .alias('console-producer')
    .description('write each line of the input as a record')
    .argument('[topic]', 'topic to write to')
    .option('-t, --topic <topic>', 'same as the argument')
    .option('-p, --partition <n>', 'default: chosen by the key', integer(0))
    .option('-k, --key <key>', 'key of lines without one')
    .option('-K, --key-separator <text>', 'each line begins with a key and this text', unescaped)
    .option('-H, --header <name=value>', 'header of all records (repeatable)', exactKeyValue)
    .option('-Z, --tombstones', 'send empty keys and values as null')
    .option('-D, --delimiter <text>', 'end of a record', unescaped, '\n')
    .option('-l, --file <file>', 'read this file instead of stdin')
    .option('--raw', 'keep the carriage return of a line that ends with CRLF')
    .option('--acks <0|1|all>', 'acknowledgements to wait for (default: all)')
    .option('-z, --compression-codec <codec>', 'none, gzip, snappy, lz4 or zstd')
    .option('--batch-size <bytes>', 'default: 16384', bytes(0))
    .option('--sync', 'wait for each record before sending the next')
    .option('--reader-property <name=value>', READER_PROPERTIES.join(', '), exactKeyValue)
    .addOption(new Option('--property <name=value>').argParser(exactKeyValue).hideHelp())
    .option('-v, --verbose', 'print the partition and offset of each record')
    .option('-q, --quiet', 'print only errors');
}

export function addProduceCommand(program: CommandUnknownOpts, context: Context): void {
  defineCommand(program).action(async (name, options) => {
    const [topic, other] = requiredNames('topic', options.topic, name);
    if (other !== undefined) throw new UsageError(`unexpected argument ${other}`, 'use -l to read a file');
    if (options.delimiter === '') throw new UsageError('the delimiter is empty', 'use at least one character');
    const { acks, compressionCodec, batchSize, partition } = options;
    const properties = context.properties({ acks, 'compression.type': compressionCodec, 'batch.size': batchSize });
    const settings = producerOptions(properties);
    const format = lineFormat(options);
    const maxLineBytes = settings.maxRequestSize ?? MAX_REQUEST_BYTES;
    if (options.file !== undefined) checkInputFile(options.file);
    const { client, producer } = await openProducer(context, topic, settings);
    if (partition !== undefined) await selectPartitions(client.admin(), [`${topic}:${partition}`]);
    if (context.terminal.stdin.isTTY && options.file === undefined && !options.quiet) {
      context.note('Type one record per line. Ctrl-D ends the input.');
    }

    let records = 0;
    const failure = new AbortController();
    try {
      await sendInput(
        context,
        producer,
        { ...options, topic, format, maxLineBytes },
        failure.signal,
        (error, partition, offset) => {
          if (error !== null) return failure.abort(error);
          records += 1;
          if (options.verbose) context.note(`Wrote to partition ${partition} at offset ${offset}.`);
        },
      );
    } finally {
      await producer.flush();
      if (!options.quiet) context.note(`Produced ${counted(records, 'record')} to ${topic}.`);
    }
    failure.signal.throwIfAborted();
    context.terminal.signal.throwIfAborted();
    await context.result('produce', { topic, records }, []);
  });
}

/** Sends lines until the end of the input, Ctrl-C or a failed delivery. */
async function sendInput(
  context: Context,
  producer: Producer,
  options: ProduceOptions & { readonly topic: string; readonly format: LineFormat; readonly maxLineBytes: number },
  failed: AbortSignal,
  onDelivery: DeliveryCallback,
): Promise<void> {
  const { topic, partition, header: headers = [], file, format, delimiter, maxLineBytes, raw = false } = options;
  const { terminal } = context;
  const signal = AbortSignal.any([terminal.signal, failed]);
  const input = addAbortSignal(signal, file === undefined ? terminal.stdin : createReadStream(file));
  const limitHint = "check the input and --delimiter, or raise -X max.request.size and the topic's max.message.bytes";
  let lineNumber = 0;
  let blankLines = 0;
  try {
    for await (const lines of inputLines(input, { delimiter, raw, maxLineBytes, limitHint })) {
      for (const line of lines) {
        signal.throwIfAborted();
        lineNumber += 1;
        const parsed = parseLine(line, lineNumber, format);
        if (parsed === null) {
          blankLines += 1;
          continue;
        }
        const record = { ...parsed, topic, headers, ...(partition !== undefined && { partition }) };
        while (!producer.trySend(record, onDelivery)) await producer.whenReady(topic, { signal });
        if (options.sync) await producer.flush();
      }
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (blankLines > 0 && !options.quiet) context.note(`Skipped ${counted(blankLines, 'blank line')}.`);
}

function lineFormat({ key, keySeparator, tombstones, readerProperty = [], property = [] }: ProduceOptions): LineFormat {
  const reader = knownProperties([...property, ...readerProperty], READER_PROPERTIES);
  return {
    keySeparator: keySeparator ?? (isEnabled(reader, 'parse.key') ? (reader['key.separator'] ?? '\t') : undefined),
    defaultKey: key ?? (isEnabled(reader, 'ignore.error') ? null : undefined),
    nullMarker: tombstones ? '' : reader['null.marker'],
  };
}
