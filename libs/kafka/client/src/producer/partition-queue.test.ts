import { ErrorCode, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { KafkaClientError } from '../errors.ts';
import { CallbackDelivery } from './deliveries.ts';
import { advanceSequence, PartitionQueue, type BatchResult, type ProducerIdAndEpoch } from './partition-queue.ts';
import { ProducerBatch } from './producer-batch.ts';
import { splitBatch } from './split-batch.ts';

const IDENTITY: ProducerIdAndEpoch = { producerId: 7, producerEpoch: 0 };
const LOST = new KafkaClientError('CONNECTION_CLOSED', 'closed', { retriable: true, hint: '' });
const lost: BatchResult = { type: 'lost', error: LOST };
const written = (baseOffset = 0): BatchResult => ({ type: 'written', baseOffset, logAppendTime: -1 });
const rejected = (errorCode: number): BatchResult => ({ type: 'rejected', errorCode, message: null });

/** A queue with a test clock and batches of a given number of records. */
class Queue {
  readonly queue: PartitionQueue;
  readonly failures = new Map<ProducerBatch, KafkaClientError>();
  identity: ProducerIdAndEpoch | null = IDENTITY;
  now = 0;
  #ordinal = 0;

  constructor(retries = 1000) {
    this.queue = new PartitionQueue('t', 0, {
      acks: -1,
      idempotent: true,
      retries,
      retryBackoffMs: () => 10,
    });
  }

  add(records = 1): ProducerBatch {
    const batch = this.openBatch(records);
    this.queue.close();
    return batch;
  }

  openBatch(records = 1): ProducerBatch {
    const batch = new ProducerBatch(new MemoryRecordsBuilder(), this.now, this.now + 1000, {
      ordinal: this.#ordinal++,
      ordinalWidth: 1,
    });
    for (let index = 0; index < records; index++) batch.append(1, null, `${batch.ordinal}-${index}`, undefined);
    batch.addDelivery(
      new CallbackDelivery(0, (error) => {
        if (error !== null) this.failures.set(batch, error);
      }),
    );
    this.queue.open(batch);
    return batch;
  }

  /** Sends all batches that can be sent. Returns the epoch and sequence number of each. */
  send(): string[] {
    const sent: string[] = [];
    while (this.queue.peek(this.now, this.identity) !== null) {
      const { producerEpoch, baseSequence } = this.queue.take().producerState;
      sent.push(`${producerEpoch}:${baseSequence}`);
    }
    return sent;
  }

  handleResult(batch: ProducerBatch, result: BatchResult): string {
    const outcome = this.queue.handleResult(batch, result, this.now);
    this.now += 10;
    return outcome;
  }

  /** Makes the producer known to the broker. */
  begin(): this {
    const first = this.add();
    this.send();
    this.handleResult(first, written());
    return this;
  }
}

const it = test.extend('at', () => new Queue().begin());

describe('partition queue', () => {
  /** Returns an open batch that closes as soon as no other batch waits. */
  const openBatchBehindOthers = (at: Queue): ProducerBatch => {
    const batch = at.openBatch();
    at.queue.closeWhenHead();
    return batch;
  };

  it('keeps a batch open while earlier ones wait, and no longer', ({ at }) => {
    at.add();
    const batch = openBatchBehindOthers(at);
    expect(at.queue.openBatch).toBe(batch);
    expect(at.send()).toHaveLength(2);
    expect(at.queue.openBatch).toBeNull();
    expect(at.queue.inFlight).toContain(batch);
  });

  it('closes a batch immediately if no other waits', ({ at }) => {
    openBatchBehindOthers(at);
    expect(at.queue.openBatch).toBeNull();
    expect(at.queue.waitingCount).toBe(1);
  });

  it('closes a batch when the earlier ones are removed without having been sent', () => {
    const at = new Queue();
    const [first] = [at.add()];
    at.now = 500;
    const batch = openBatchBehindOthers(at);
    const late = (): KafkaClientError => LOST;
    expect(at.queue.expire(1000, late)).toEqual([first]);
    expect(at.queue.openBatch).toBeNull();
    expect(at.queue.waitingCount).toBe(1);
    expect(at.queue.expire(1500, late)).toEqual([batch]);
    expect(at.queue.isEmpty).toBe(true);
  });

  it('fails an open batch at its deadline', () => {
    const at = new Queue();
    const first = at.add();
    const batch = openBatchBehindOthers(at);
    expect(at.queue.expire(1000, () => LOST)).toEqual([first, batch]);
    expect(at.queue.isEmpty).toBe(true);
  });

  it('leaves a lingering batch open while others are sent or expire', ({ at }) => {
    at.add();
    at.send();
    at.add();
    at.now += 500;
    const lingering = at.openBatch();
    expect([at.queue.expire(at.now + 500, () => LOST).length, at.queue.openBatch]).toEqual([1, lingering]);
    expect([at.send(), at.queue.openBatch, at.queue.nextDeadline]).toEqual([[], lingering, lingering.deadline]);
  });

  it('gives up as unsent only the batches that no broker can have received', ({ at }) => {
    const retried = at.add();
    at.send();
    at.handleResult(retried, lost);
    const unsent = at.add();
    const open = openBatchBehindOthers(at);
    expect([at.queue.removeUnsent(), at.queue.batches]).toEqual([[unsent], [retried, open]]);
  });

  it('K15: keeps its sequence when a batch without a number expires', ({ at }) => {
    at.add();
    at.now += 1000;
    expect(at.queue.expire(at.now, () => LOST)).toHaveLength(1);
    at.add();
    expect(at.send()).toEqual(['0:1']);
  });

  it('K15: keeps its epoch if a later batch shows that an expired one was written', ({ at }) => {
    const a = at.add();
    at.now += 500;
    const b = at.add();
    at.send();
    at.handleResult(a, lost);
    expect(at.queue.expire(a.deadline, () => LOST)).toEqual([a]);
    at.add();
    expect(at.send()).toEqual([]);
    at.handleResult(b, written());
    expect(at.send()).toEqual(['0:3']);
  });

  it('T2: reports not-written for a batch whose request was never sent', () => {
    const at = new Queue(0);
    const batch = at.add();
    at.send();
    at.handleResult(batch, { type: 'unsent', error: LOST });
    expect(at.failures.get(batch)).toMatchObject({ outcome: 'not-written' });
  });

  it('retries a batch up to the limit, then reports the last error', () => {
    const at = new Queue(1);
    const batch = at.add();
    at.send();
    expect(at.handleResult(batch, rejected(ErrorCode.NOT_ENOUGH_REPLICAS))).toBe('retry');
    at.send();
    expect(at.handleResult(batch, rejected(ErrorCode.NOT_ENOUGH_REPLICAS))).toBe('settled');
    expect(at.failures.get(batch)).toMatchObject({ code: 'NOT_ENOUGH_REPLICAS', outcome: 'not-written' });
  });

  it('reports a lost response immediately without retries', () => {
    const at = new Queue(0);
    const batch = at.add();
    at.send();
    expect(at.handleResult(batch, lost)).toBe('settled');
    expect(at.failures.get(batch)).toMatchObject({ code: 'CONNECTION_CLOSED', outcome: 'unknown' });
  });

  it('K15: sends one batch until the broker knows the producer, then five', () => {
    const at = new Queue();
    const [first] = Array.from({ length: 8 }, () => at.add(2)) as [ProducerBatch];
    expect(at.send()).toEqual(['0:0']);
    at.handleResult(first, written());
    expect(at.send()).toEqual(['0:2', '0:4', '0:6', '0:8', '0:10']);
  });

  it('K15: sends a lost batch again with its sequence number, alone and before newer ones', ({ at }) => {
    const [a, b, c] = [at.add(), at.add(), at.add()];
    expect(at.send()).toEqual(['0:1', '0:2', '0:3']);
    for (const batch of [a, b, c]) expect(at.handleResult(batch, lost)).toBe('retry');
    expect(at.send()).toEqual(['0:1']);
    at.handleResult(a, written());
    expect(at.send()).toEqual(['0:2']);
    at.handleResult(b, rejected(ErrorCode.DUPLICATE_SEQUENCE_NUMBER));
    expect(at.send()).toEqual(['0:3']);
  });

  it('K15: closes the gap of a rejected batch with a new epoch, after all responses', ({ at }) => {
    const [a, b, c] = [at.add(), at.add(), at.add()];
    at.send();
    expect(at.handleResult(a, rejected(ErrorCode.INVALID_RECORD))).toBe('settled');
    expect(at.failures.get(a)).toMatchObject({ code: 'INVALID_RECORD', outcome: 'not-written' });
    at.handleResult(b, rejected(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
    expect(at.send()).toEqual([]);
    at.handleResult(c, rejected(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
    expect(at.send()).toEqual(['1:0']);
    at.handleResult(b, written());
    expect(at.send()).toEqual(['1:1']);
  });

  it('K15: reuses the sequence number of a rejected batch if no later batch has one', ({ at }) => {
    const a = at.add(3);
    at.send();
    at.handleResult(a, rejected(ErrorCode.INVALID_RECORD));
    at.add();
    expect(at.send()).toEqual(['0:1']);
  });

  it('K15: a batch that was lost before the gap keeps its sequence number until the broker has responded', ({ at }) => {
    const [a, b, c] = [at.add(), at.add(), at.add()];
    at.send();
    at.handleResult(b, rejected(ErrorCode.INVALID_RECORD));
    at.handleResult(a, lost);
    at.handleResult(c, rejected(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
    expect(at.send()).toEqual(['0:1']);
    at.handleResult(a, written());
    expect(at.send()).toEqual(['1:0']);
  });

  test.for(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID'] as const)(
    'K15: gives no new number to a batch that a former leader may have, if the next leader responds with %s',
    (code) => {
      const at = new Queue().begin();
      const expiring = at.add();
      at.now += 500;
      const retried = at.add();
      expect(at.send()).toEqual(['0:1', '0:2']);
      at.handleResult(expiring, lost);
      at.handleResult(retried, lost);
      expect(at.queue.expire(expiring.deadline, () => LOST)).toEqual([expiring]);
      expect(at.send()).toEqual(['0:2']);
      expect(at.handleResult(retried, rejected(ErrorCode[code]))).toBe('settled');
      expect(at.failures.get(retried)).toMatchObject({ code, outcome: 'unknown' });
      const next = at.add();
      expect(at.send()).toEqual(['1:0']);
      expect(at.queue.inFlight).toEqual([next]);
    },
  );

  it('T2: reports unknown for an expired batch that may be in the log; the next batches show whether its number was used', ({
    at,
  }) => {
    const a = at.add();
    at.send();
    at.handleResult(a, lost);
    at.now = 5000;
    const late = (batch: ProducerBatch): KafkaClientError =>
      new KafkaClientError('DELIVERY_TIMEOUT', 'late', {
        retriable: true,
        hint: '',
        outcome: batch.maybeWritten ? 'unknown' : 'not-written',
      });
    expect(at.queue.expire(at.now, late)).toEqual([a]);
    expect(at.failures.get(a)).toMatchObject({ outcome: 'unknown' });
    at.add();
    expect(at.send()).toEqual(['1:0']);
  });

  it('fails a batch in flight at its deadline, and still handles its late response', ({ at }) => {
    const a = at.add();
    at.send();
    at.now = 5000;
    at.queue.expire(at.now, () => LOST);
    expect(a.isSettled).toBe(true);
    expect(at.handleResult(a, written())).toBe('settled');
    at.add();
    expect(at.send()).toEqual(['0:2']);
  });

  it('fails a batch whose epoch is fenced, and continues with a new one', ({ at }) => {
    const a = at.add();
    at.send();
    expect(at.handleResult(a, rejected(ErrorCode.INVALID_PRODUCER_EPOCH))).toBe('settled');
    expect(at.failures.get(a)).toMatchObject({ code: 'INVALID_PRODUCER_EPOCH', outcome: 'not-written' });
    at.add();
    expect(at.send()).toEqual(['1:0']);
  });

  it('requests a new producer id when the epochs are exhausted', () => {
    const at = new Queue();
    at.identity = { producerId: 7, producerEpoch: 32_767 };
    at.begin();
    const a = at.add();
    at.send();
    at.handleResult(a, rejected(ErrorCode.UNKNOWN_PRODUCER_ID));
    expect(at.send()).toEqual([]);
    expect(at.queue.needsIdentity(at.identity)).toBe(true);
    at.identity = { producerId: 8, producerEpoch: 0 };
    expect(at.queue.needsIdentity(at.identity)).toBe(false);
    expect(at.send()).toEqual(['0:0']);
  });

  it('the halves of a split batch share its sequence numbers and keep its place', ({ at }) => {
    const [a, b] = [at.add(5), at.add(1)];
    at.send();
    expect(at.handleResult(a, rejected(ErrorCode.MESSAGE_TOO_LARGE))).toBe('split');
    at.queue.replace(splitBatch(a), at.now);
    at.handleResult(b, rejected(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
    const order: string[] = [];
    for (let turn = 0; turn < 3; turn++) {
      order.push(...at.send());
      at.handleResult(at.queue.inFlight[0] as ProducerBatch, written());
    }
    expect(order).toEqual(['0:1', '0:4', '0:6']);
  });

  it('backs off after a failure, but not after a change of leader', ({ at }) => {
    const a = at.add();
    at.send();
    at.queue.handleResult(a, rejected(ErrorCode.NOT_ENOUGH_REPLICAS), at.now);
    expect(at.send()).toEqual([]);
    at.queue.clearBackoff();
    expect(at.send()).toEqual(['0:1']);
  });
});

it.each([
  [0, 3, 3],
  [0x7fffffff, 1, 0],
  [0x7ffffffe, 5, 3],
])('K15: sequence number %i + %i = %i', (sequence, count, next) => {
  expect(advanceSequence(sequence, count)).toBe(next);
});
