/**
 * Preloaded into a service, so that production code needs no switch that damages its data. With `LAB_TRANSACTIONS=off`,
 * transactions become plain sends followed by a commit. `LAB_FAULT` hits the first transaction: `pause` before its
 * output, or `kill` after the totals of `event-statistics`, before the ids of what they count and the offsets.
 */
import { writeSync } from 'node:fs';
import { type Consumer, createClient, type Producer, type Transaction } from '@seatlog/kafka-client';

const plain = createClient({ brokers: process.env['BROKERS'] ?? '' }).producer();
const prototype = Object.getPrototypeOf(plain) as { transaction: Producer['transaction'] };
let nextFault = process.env['LAB_FAULT'];

function withCommit(sender: Producer | Transaction, commitOffsets: Transaction['commitOffsets']): Transaction {
  return {
    send: (record) => sender.send(record),
    sendAll: (topic, records) => sender.sendAll(topic, records),
    flush: () => sender.flush(),
    commitOffsets,
  };
}

const commitDirectly: Transaction['commitOffsets'] = (consumer, offsets) =>
  consumer.commit(
    offsets ??
      (consumer as Consumer)
        .lag()
        .flatMap(({ topic, partition, position }) => (position === null ? [] : { topic, partition, offset: position })),
  );

const withoutTransaction: Producer['transaction'] = async (body, options) => {
  const result = await body(withCommit(plain, commitDirectly));
  if (options?.consumer !== undefined) await commitDirectly(options.consumer);
  return result;
};

function fail(signal: NodeJS.Signals): void {
  writeSync(process.stdout.fd, 'lab: fault began\n');
  process.kill(process.pid, signal);
}

const run = process.env['LAB_TRANSACTIONS'] === 'off' ? withoutTransaction : prototype.transaction;

prototype.transaction = function (body, options) {
  const transaction = run.bind(this);
  const fault = nextFault;
  nextFault = undefined;
  if (fault === 'kill') {
    const die = async (): Promise<never> => {
      fail('SIGKILL');
      throw new Error('The process has survived SIGKILL');
    };
    return transaction((sender) => body({ ...withCommit(sender, die), sendAll: die }), options);
  }
  if (fault !== 'pause') return transaction(body, options);
  fail('SIGSTOP');
  return transaction(body, options).finally(() => writeSync(process.stdout.fd, 'lab: fault ended\n'));
};
