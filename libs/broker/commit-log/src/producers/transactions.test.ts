import { encodeTransactionMarkerBatch, type TransactionMarker } from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AbortedTransaction, AppendOptions, PartitionLog } from '../partition-log.ts';
import { readProducerSequence } from './producer-state-manager.ts';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const TIMESTAMP = 1_700_000_000_000;
const VERSION_2 = { transactionVersion: 2 };

const data = (producerId: number, sequence = 0, producerEpoch = 0) =>
  testBatch({ producerId, producerEpoch, sequence, attributes: 0x10 });

const marker = (producerId: number, outcome: 'commit' | 'abort', fields: Partial<TransactionMarker> = {}) =>
  encodeTransactionMarkerBatch({
    producerId,
    outcome,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    timestamp: TIMESTAMP,
    ...fields,
  });

/** Opens a log with these batches. Three batches fit in a segment. */
function logWith(...batches: Uint8Array[]) {
  const test = openTestDirectory({ config: { segmentBytes: 300 } });
  const log = test.log();
  for (const batch of batches) test.append(log, batch);
  const append = (batch: Uint8Array, options?: AppendOptions): string => {
    const result = log.append(batch, 0, () => {}, options);
    test.turns.endAll();
    if (!result.accepted) return result.error.code;
    return result.isDuplicate ? 'duplicate' : 'appended';
  };
  const guard = (batch: Uint8Array) => ({
    verificationGuard: log.startVerification(readProducerSequence(batch, 0)) ?? -1,
  });
  return { test, log, append, guard };
}

const pathOf = (baseOffset: number, type: string) => `/logs/seats-0/${String(baseOffset).padStart(20, '0')}.${type}`;
const rangesOf = (aborted: readonly AbortedTransaction[]) =>
  aborted.map((entry) => [entry.firstOffset, entry.lastOffset]);

describe('transactions in a log', () => {
  it('X1: reject plain batches of their producer until they end', () => {
    const { append } = logWith(data(1));
    const plain = testBatch({ producerId: 1, producerEpoch: 0, sequence: 1 });
    expect(append(plain)).toBe('INVALID_TXN_STATE');
    append(marker(1, 'commit'));
    expect(append(plain)).toBe('appended');
  });

  it('X2: limit the last stable offset until their marker is replicated', () => {
    const { log } = logWith(testBatch(), data(1), data(2), marker(1, 'commit'), data(3), marker(2, 'abort'));
    const stableOffsets = [0, 1, 2, 3, 4, 5, 6].map((highWatermark) => {
      log.updateHighWatermark(highWatermark);
      return log.lastStableOffset;
    });
    expect(stableOffsets).toEqual([0, 1, 1, 1, 2, 2, 4]);
    log.deleteRecordsBefore(5);
    expect(log.lastStableOffset).toBe(5);
  });

  it('X3, X8: keep the coordinator epoch, the time of the marker and the open transaction across a restart', () => {
    const fields = { coordinatorEpoch: 7, timestamp: TIMESTAMP + 5 };
    const { test } = logWith(data(1), marker(1, 'commit', fields), marker(2, 'abort', fields), data(3));
    const log = test.restart().log();
    const ended = { coordinatorEpoch: 7, lastTimestamp: TIMESTAMP + 5, currentTransactionFirstOffset: -1 };
    expect(log.producers).toMatchObject([ended, ended, { currentTransactionFirstOffset: 3 }]);
    log.updateHighWatermark(4);
    expect(log.lastStableOffset).toBe(3);
  });

  it('X4: reject markers of an earlier producer or coordinator', () => {
    const { append } = logWith(marker(1, 'abort', { producerEpoch: 2, coordinatorEpoch: 5 }));
    expect(append(marker(1, 'abort', { producerEpoch: 1, coordinatorEpoch: 5 }))).toBe('INVALID_PRODUCER_EPOCH');
    expect(append(marker(1, 'abort', { producerEpoch: 2, coordinatorEpoch: 4 }))).toBe(
      'TRANSACTION_COORDINATOR_FENCED',
    );
    expect(append(marker(1, 'abort', { producerEpoch: 2, coordinatorEpoch: 5 }))).toBe('appended');
  });

  it('X4: accept the retry of a version 2 marker, but not after the next transaction has begun', () => {
    const { append } = logWith(data(1));
    const commit = marker(1, 'commit', { producerEpoch: 1 });
    expect([append(commit, VERSION_2), append(commit, VERSION_2)]).toEqual(['appended', 'duplicate']);
    append(data(1, 0, 1));
    expect(append(commit, VERSION_2)).toBe('INVALID_PRODUCER_EPOCH');
  });

  it('X5: are indexed in the segment of their abort marker, in the format of Kafka', () => {
    const { test } = logWith(testBatch(), data(9), data(2), marker(9, 'abort'));
    expect(test.files.stat(pathOf(0, 'txnindex'))).toBeNull();
    const int64s = [9, 1, 3, 2].flatMap((value) => [0, 0, 0, 0, 0, 0, 0, value]);
    expect([...test.files.readFile(pathOf(3, 'txnindex'))]).toEqual([0, 0, ...int64s]);
  });

  it.each(['missing', 'malformed'])('X7: are found in earlier segments if the index is %s', (damage) => {
    const { test } = logWith(testBatch(), data(1), data(2), marker(1, 'abort'));
    test.close();
    if (damage === 'malformed') test.files.replaceFile(pathOf(3, 'txnindex'), new Uint8Array(20));
    else for (const type of ['index', 'txnindex']) test.files.unlink(pathOf(3, type));
    expect(rangesOf(test.crash('process').log().abortedTransactions(0, 4))).toEqual([[1, 3]]);
  });

  it('X12: cannot begin with a guard from before a marker, although the next transaction waits too', () => {
    const { append, guard } = logWith();
    const stale = guard(data(1));
    append(marker(1, 'abort'));
    const fresh = guard(data(1));
    expect([append(data(1), stale), append(data(1), fresh)]).toEqual(['INVALID_TXN_STATE', 'appended']);
  });

  it('X13: report a fenced epoch before an invalid guard', () => {
    const { append, guard } = logWith();
    const stale = guard(data(1));
    append(marker(1, 'abort', { producerEpoch: 1 }));
    expect(append(data(1), stale)).toBe('INVALID_PRODUCER_EPOCH');
  });

  it('X14: begin with the lowest sequence that has waited, or with 0 in version 2', () => {
    const { append, guard } = logWith();
    guard(data(1, 4));
    expect(append(data(1, 5), guard(data(1, 5)))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(append(data(1, 4), guard(data(1, 4)))).toBe('appended');
    expect(append(data(2, 4), { ...guard(data(2, 4)), ...VERSION_2 })).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
  });

  it('X29: of an earlier epoch do not become part of the next transaction', () => {
    const { log, append } = logWith(data(1));
    expect(append(data(1, 0, 1))).toBe('INVALID_TXN_STATE');
    append(marker(1, 'abort', { producerEpoch: 1 }));
    expect(rangesOf(log.abortedTransactions(0, 2))).toEqual([[0, 1]]);
  });

  it('X6, X7: are returned for every range that they overlap, after any crash or truncation', async () => {
    const types = [
      'data',
      'data',
      'data',
      'abort',
      'abort',
      'commit',
      'flush',
      'truncate',
      'power',
      'process',
      'restart',
    ] as const;
    const steps = fc.array(fc.record({ type: fc.constantFrom(...types), producerId: fc.nat(2) }), {
      minLength: 40,
      maxLength: 60,
    });
    await fc.assert(
      fc.property(steps, fc.nat(), (drawn, seed) => {
        let test: TestDirectory = openTestDirectory({ config: { segmentBytes: 500 }, seed });
        const written: WrittenBatch[] = [];
        for (const { type, producerId } of drawn) {
          const log = test.log();
          if (type === 'flush') log.flush(() => {});
          else if (type === 'truncate') log.truncateTo(Math.max(0, log.logEndOffset - 1 - producerId), () => {});
          else if (type === 'restart') test = test.restart();
          else if (type === 'power' || type === 'process') test = test.crash(type);
          else {
            test.append(log, type === 'data' ? data(producerId) : marker(producerId, type), 0, { origin: 'broker' });
            written.push({ type, producerId });
          }
          written.length = test.log().logEndOffset;
        }
        expectTransactions(test.log(), written);
      }),
    );
  });
});

interface WrittenBatch {
  readonly type: 'data' | 'commit' | 'abort';
  readonly producerId: number;
}

function expectTransactions(log: PartitionLog, written: readonly WrittenBatch[]): void {
  const open = new Map<number, number>();
  const aborted: [number, number][] = [];
  for (const [offset, { type, producerId }] of written.entries()) {
    const first = open.get(producerId);
    if (type === 'abort' && first !== undefined) aborted.push([first, offset]);
    if (type === 'data') open.set(producerId, first ?? offset);
    else open.delete(producerId);
  }
  log.updateHighWatermark(written.length);
  expect(log.lastStableOffset).toBe(Math.min(written.length, ...open.values()));
  for (let from = 0; from < written.length; from += 1) {
    const end = from + 1 + (from % 3);
    expect(rangesOf(log.abortedTransactions(from, end))).toEqual(
      aborted.filter(([first, last]) => last >= from && first < end),
    );
  }
}
