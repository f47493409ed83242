// @module-tag long
/** Starts Seatlog's broker on the directory of an Apache Kafka 4.4.0 that was killed after `manual/open-transactions.ts`. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { apis, batchMaxTimestamp, ErrorCode } from '@seatlog/kafka-protocol';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { Session } from './transcripts/session.ts';

const FIXTURE = join(import.meta.dirname, 'kafka-open-transaction');
const WRITTEN_AT = batchMaxTimestamp(readFileSync(join(FIXTURE, 'seats-0', '00000000000000000000.log')));
const POLL = { timeout: 60_000 };

/** Sets the broker's clock to some minutes after the kill. The transaction times out after 15. */
function startAfter(minutes: number): Promise<BrokerServer> {
  const dataDirectory = folderOfTest();
  cpSync(FIXTURE, join(dataDirectory, 'kafka'), { recursive: true });
  const setClock = `Date.now = () => ${WRITTEN_AT + minutes * 60_000} + Math.floor(performance.now())`;
  return startBroker({
    dataDirectory,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qk',
    properties: { 'log.dirs': join(dataDirectory, 'kafka') },
    nodeArguments: ['--import', `data:text/javascript,${setClock}`],
  });
}

async function fetchStableOffset(session: Session) {
  const topics = [{ name: 'seats', partitionIndexes: [0] }];
  const response = await session.exchange(apis.offsetFetch, 7, { groupId: 'sellers', topics, requireStable: true });
  return response?.topics[0]?.partitions[0];
}

async function readCommitted({ address }: BrokerServer): Promise<string[]> {
  await using client = createClient({ brokers: address });
  await using consumer = client.consumer({ isolationLevel: 'read_committed' });
  consumer.assign([{ topic: 'seats', partition: 0, offset: 0 }]);
  const values: string[] = [];
  for await (const { records } of consumer.batches()) {
    values.push(...records.map(({ valueBytes }) => Buffer.from(valueBytes ?? []).toString()));
    if (values.includes('plain')) break;
  }
  return values;
}

it('X27, X34: a transaction that was open in Apache Kafka stays open, and its producer can commit it', async () => {
  await using broker = await startAfter(1);
  await using session = new Session(broker.address);
  await expect
    .poll(() => fetchStableOffset(session), POLL)
    .toMatchObject({ errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT });
  const { transactionStates } = await session.requestUntil(
    'the open transaction',
    apis.describeTransactions,
    0,
    { transactionalIds: ['seller'] },
    (response) => response.transactionStates[0]?.transactionState === 'Ongoing',
  );
  const { transactionalId, producerId, producerEpoch } = transactionStates[0]!;
  const ended = await session.exchange(apis.endTxn, 5, { transactionalId, producerId, producerEpoch, committed: true });
  expect(ended).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(await readCommitted(broker)).toEqual(['committed', 'open', 'plain']);
  await expect.poll(() => fetchStableOffset(session), POLL).toMatchObject({ committedOffset: 3 });
});

it('X28, X34: a transaction that was open in Apache Kafka is aborted after its timeout', async () => {
  await using broker = await startAfter(20);
  await using session = new Session(broker.address);
  expect(await readCommitted(broker)).toEqual(['committed', 'plain']);
  await expect.poll(() => fetchStableOffset(session), POLL).toMatchObject({ committedOffset: 1 });
});
