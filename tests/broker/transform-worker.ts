/**
 * Reads `<name>-in` in a group, and writes two records to `<name>-out` for each batch. Prints its operations. After
 * SIGTERM it dies at the worst time: when its next output is written, and the offsets are not.
 */
import type { Action, OperationOutcome } from '@seatlog/history';
import { type ConsumedBatch, createClient, KafkaClientError, type Transaction } from '@seatlog/kafka-client';
import { readScriptOptions } from '../compatibility/script-process.ts';

export interface WorkerOptions {
  readonly brokers: string;
  readonly name: 'exactly-once' | 'at-least-once';
  readonly partitions: number;
  /** The values of the outputs count up from here. */
  readonly firstValue: number;
}

export type WorkerLine =
  | { readonly type: 'begin'; readonly actions: readonly Action[] }
  | { readonly type: OperationOutcome; readonly offsets: readonly number[] };

const { brokers, name, partitions, firstValue } = readScriptOptions() as WorkerOptions;
const print = (line: WorkerLine): boolean => process.stdout.write(`${JSON.stringify(line)}\n`);
const client = createClient({ brokers, retryBackoffMaxMs: 200 });
const producer = client.producer(name === 'exactly-once' ? { transactionalId: name } : {});
const consumer = client.consumer({
  groupId: name,
  groupInstanceId: name,
  topics: [`${name}-in`],
  autoOffsetReset: 'earliest',
});
let nextValue = firstValue;
let shouldDie = false;
process.on('SIGTERM', () => (shouldDie = true));

async function transform({ partition, records }: ConsumedBatch, sender: Pick<Transaction, 'send'>): Promise<number[]> {
  const values = [nextValue++, nextValue++];
  const inputs = records.map(({ offset, value }) => [offset, Number(Buffer.from(value ?? []).toString())] as const);
  const sends = values.map(
    (value): Action => ({ type: 'send', partition: `out-${value % partitions}`, value, offset: null }),
  );
  print({ type: 'begin', actions: [{ type: 'poll', partition: `in-${partition}`, records: inputs }, ...sends] });
  const written = await Promise.all(
    values.map((value) => sender.send({ topic: `${name}-out`, partition: value % partitions, value: String(value) })),
  );
  if (shouldDie) process.kill(process.pid, 'SIGKILL');
  return written.map(({ offset }) => offset);
}

for await (const batch of consumer.batches()) {
  try {
    if (name === 'exactly-once') {
      print({
        type: 'ok',
        offsets: await producer.transaction((transaction) => transform(batch, transaction), { consumer }),
      });
    } else {
      print({ type: 'ok', offsets: await transform(batch, producer) });
      await batch.commit();
    }
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    process.stderr.write(`${error.message}\n`);
    print({ type: name === 'exactly-once' && error.outcome !== 'unknown' ? 'failed' : 'unknown', offsets: [] });
  }
}
