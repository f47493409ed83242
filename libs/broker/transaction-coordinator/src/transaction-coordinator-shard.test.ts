import { type CoordinatorRecord, errorByCode, ErrorCode } from '@seatlog/kafka-protocol';
import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import type { TransactionEffect, TransactionEvent, TransactionRequest } from './events.ts';
import { TransactionCoordinatorShard } from './transaction-coordinator-shard.ts';
import { replayTransactionRecord, transactionRecord } from './transaction-log.ts';
import { MAX_PRODUCER_EPOCH, type TransactionMetadata } from './transaction-metadata.ts';

const transactionalId = 'w';
const CONFIG = { maxTimeoutMs: 60_000, idExpirationMs: 5000, featureLevel: 2 };
const IDLE: TransactionMetadata = {
  transactionalId,
  state: 'Empty',
  producerId: 7,
  producerEpoch: 3,
  previousProducerId: -1,
  nextProducerId: -1,
  lastProducer: null,
  timeoutMs: 10_000,
  topics: [],
  startTimestamp: 1,
  lastUpdateTimestamp: 2,
  transactionVersion: 2,
};
const ONGOING = { state: 'Ongoing', topics: [{ name: 't', partitions: [0] }] } as const;

/** A shard with one transactional id. Responses are `id/epoch` or the name of an error; new producer ids are 8. */
class Harness {
  readonly clock = new ManualClock(1);
  readonly log: CoordinatorRecord[];
  readonly responses: string[] = [];
  readonly markers: string[] = [];
  /** Result of appends; null leaves them in flight. */
  appendResult: number | null = ErrorCode.NONE;
  readonly #shard: TransactionCoordinatorShard;
  readonly #timers = new Map<string, () => void>();

  constructor(start: Partial<TransactionMetadata>, log = [transactionRecord({ ...IDLE, ...start }, 2)]) {
    const loaded = new Map<string, TransactionMetadata>();
    for (const { key, value } of log) replayTransactionRecord(loaded, key, value);
    this.log = log;
    this.#shard = new TransactionCoordinatorShard(CONFIG, loaded.values(), () => 8);
    this.send({ type: 'loaded' });
  }

  get state(): string | undefined {
    return this.#shard.describe(transactionalId)?.state;
  }

  init(producerEpoch = -1) {
    return this.#request({
      type: 'init-producer',
      transactionalId,
      producerId: producerEpoch < 0 ? -1 : 7,
      producerEpoch,
      timeoutMs: 1000,
    });
  }

  add(producerEpoch: number, { partition = 0, verifyOnly = false, producerId = 7 } = {}) {
    const topics = [{ name: 't', partitions: [partition] }];
    return this.#request({
      type: 'add-partitions',
      transactionalId,
      producerId,
      producerEpoch,
      topics,
      verifyOnly,
      transactionVersion: 2,
    });
  }

  end(outcome: 'commit' | 'abort', producerEpoch: number, transactionVersion = 2) {
    return this.#request({
      type: 'end-transaction',
      transactionalId,
      producerId: 7,
      producerEpoch,
      outcome,
      transactionVersion,
    });
  }

  writeMarkers(): void {
    this.send({ type: 'markers-written', transactionalId });
  }

  send(event: TransactionEvent): void {
    const effects = this.#shard.step(event, { wallClockMs: this.clock.now(), monotonicMs: 0 });
    for (const effect of effects) this.#execute(effect);
    const append = effects.find((effect) => effect.type === 'append');
    if (append === undefined || this.appendResult === null) return;
    if (this.appendResult === ErrorCode.NONE) this.log.push(append.record);
    this.send({ type: 'appended', transactionalId, errorCode: this.appendResult });
  }

  #request(request: TransactionRequest): string | undefined {
    const token = this.responses.push('waiting') - 1;
    this.send({ type: 'request', token, request });
    return this.responses[token];
  }

  #execute(effect: TransactionEffect): void {
    if (effect.type === 'respond') {
      const { errorCode, producerId, producerEpoch } = effect.response;
      expect(this.responses[effect.token]).toBe('waiting');
      this.responses[effect.token] = errorCode === 0 ? `${producerId}/${producerEpoch}` : errorByCode(errorCode).name;
    } else if (effect.type === 'write-markers') {
      this.markers.push(`${effect.markers.outcome} ${effect.markers.producerId}/${effect.markers.producerEpoch}`);
    } else if ('timer' in effect) {
      const { timer } = effect;
      this.#timers.get(timer.type)?.();
      if (effect.type === 'cancel-timer') return;
      this.#timers.set(
        timer.type,
        this.clock.schedule(effect.delayMs, () => this.send({ type: 'timer-fired', timer })),
      );
    }
  }
}

describe('the transaction coordinator', () => {
  it.each([
    [0, '0000 0000000000000007 0003 00002710 01 00000001 0001 74 00000001 00000000 0000000000000002 0000000000000001'],
    [
      2,
      '0001 0000000000000007 0003 00002710 01 02 02 74 02 00000000 00 0000000000000002 0000000000000001 01 02 02 0002',
    ],
  ])('X19, X30: writes the records of Kafka for transaction version %i', (transactionVersion, expected) => {
    const { key, value } = transactionRecord({ ...IDLE, ...ONGOING, transactionVersion }, 0);
    expect([key, value].map((bytes) => Buffer.from(bytes ?? []).toString('hex'))).toEqual([
      '0000000177',
      expected.replaceAll(' ', ''),
    ]);
  });

  it('X20, X24: fences the EndTxn of a zombie in version 1 while a write of its successor is in flight', () => {
    const harness = new Harness(ONGOING);
    harness.appendResult = null;
    harness.end('commit', 3, 0);
    expect(harness.end('commit', 2, 0)).toBe('PRODUCER_FENCED');
    expect(harness.end('commit', 3, 0)).toBe('CONCURRENT_TRANSACTIONS');
  });

  it('X20: only verifies while a write is in flight, and applies the write although its request has timed out', () => {
    const harness = new Harness(ONGOING);
    harness.appendResult = null;
    harness.end('commit', 3);
    harness.end('abort', 3);
    harness.add(3, { partition: 1 });
    harness.add(3, { verifyOnly: true });
    harness.clock.advance(20_000);
    expect(harness.responses).toEqual([
      'COORDINATOR_NOT_AVAILABLE',
      'CONCURRENT_TRANSACTIONS',
      'CONCURRENT_TRANSACTIONS',
      '7/3',
    ]);
    expect([harness.state, harness.markers]).toEqual(['Ongoing', []]);
    harness.send({ type: 'appended', transactionalId, errorCode: ErrorCode.NONE });
    expect([harness.state, harness.markers]).toEqual(['PrepareCommit', ['commit 7/4']]);
  });

  it.each([
    ['NOT_ENOUGH_REPLICAS', 'COORDINATOR_NOT_AVAILABLE', 'Ongoing'],
    ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'COORDINATOR_NOT_AVAILABLE', 'PrepareCommit'],
    ['NOT_LEADER_OR_FOLLOWER', 'NOT_COORDINATOR', 'Ongoing'],
  ] as const)('X20: reports %s as %s, and continues in the state %s', (cause, error, state) => {
    const harness = new Harness(ONGOING);
    harness.appendResult = ErrorCode[cause];
    expect([harness.end('commit', 3), harness.state]).toEqual([error, state]);
  });

  it.each([
    [3, '7/5'],
    [MAX_PRODUCER_EPOCH, '8/0'],
  ])('X21: admits a new producer only after the transaction of epoch %i is aborted', (producerEpoch, expected) => {
    const harness = new Harness({ ...ONGOING, producerEpoch });
    expect([harness.init(), harness.init()]).toEqual(['CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS']);
    expect(harness.markers).toEqual([`abort 7/${producerEpoch + 1}`]);
    harness.writeMarkers();
    expect([harness.init(producerEpoch), harness.init()]).toEqual(['PRODUCER_FENCED', expected]);
  });

  it('X22: bumps the current epoch once, however often it is requested, and rejects others', () => {
    const harness = new Harness({});
    expect([3, 3, 2].map((epoch) => harness.init(epoch))).toEqual(['7/4', '7/4', 'PRODUCER_FENCED']);
    harness.add(4);
    expect([harness.init(3), harness.state]).toEqual(['PRODUCER_FENCED', 'Ongoing']);
  });

  it('X23: checks id, epoch and state in this order, and writes only new partitions', () => {
    const harness = new Harness({ ...ONGOING, state: 'PrepareCommit' });
    expect([harness.add(1, { producerId: 9 }), harness.add(1), harness.add(3)]).toEqual([
      'INVALID_PRODUCER_ID_MAPPING',
      'PRODUCER_FENCED',
      'waiting',
    ]);
    harness.writeMarkers();
    expect([harness.responses[2], harness.add(3), harness.log.length]).toEqual(['7/3', '7/3', 3]);
  });

  it.each([
    ['Empty', '7/4 PRODUCER_FENCED INVALID_TXN_STATE PRODUCER_FENCED'],
    ['Ongoing', '7/4 PRODUCER_FENCED 7/4 PRODUCER_FENCED'],
    ['CompleteAbort', '7/4 7/3 INVALID_TXN_STATE INVALID_TXN_STATE'],
    ['CompleteCommit', '7/4 INVALID_TXN_STATE INVALID_TXN_STATE 7/3'],
    ['PrepareAbort', 'CONCURRENT_TRANSACTIONS CONCURRENT_TRANSACTIONS CONCURRENT_TRANSACTIONS INVALID_TXN_STATE'],
  ] as const)(
    'X25: responds to abort and commit with the current and previous epoch in the state %s',
    (state, expected) => {
      const responses = (['abort', 'commit'] as const).flatMap((outcome) =>
        [3, 2].map((epoch) => new Harness({ state }).end(outcome, epoch)),
      );
      expect(responses.join(' ')).toBe(expected);
    },
  );

  it('X25, X27: continues with a new producer id after the last epoch, also across a failover', () => {
    const first = new Harness({ ...ONGOING, producerEpoch: MAX_PRODUCER_EPOCH });
    expect(first.end('commit', MAX_PRODUCER_EPOCH)).toBe('8/0');
    const second = new Harness({}, first.log);
    expect(second.markers).toEqual(['commit 7/32767']);
    second.writeMarkers();
    const third = new Harness({}, second.log);
    expect([third.end('commit', MAX_PRODUCER_EPOCH), third.add(0, { producerId: 8 })]).toEqual(['8/0', '8/0']);
  });

  it('X28: aborts at the timeout, retries a failed write, and expires the id only afterwards', () => {
    const harness = new Harness(ONGOING);
    const stateAfter = (milliseconds: number) => {
      harness.clock.advance(milliseconds);
      harness.send({ type: 'expire-ids' });
      return harness.state;
    };
    expect(stateAfter(9999)).toBe('Ongoing');
    harness.appendResult = ErrorCode.NOT_ENOUGH_REPLICAS;
    expect(stateAfter(1000)).toBe('Ongoing');
    harness.appendResult = ErrorCode.NONE;
    expect([stateAfter(9000), harness.markers]).toEqual(['PrepareAbort', ['abort 7/4']]);
    harness.writeMarkers();
    expect([stateAfter(4999), stateAfter(1), new Harness({}, harness.log).state]).toEqual([
      'CompleteAbort',
      undefined,
      undefined,
    ]);
  });
});
