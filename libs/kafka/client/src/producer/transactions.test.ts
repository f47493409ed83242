import { apis, batchIsTransactional, batchProducerEpoch, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure } from '../testing/harness.ts';
import type { RequestAction } from '../testing/scripted-cluster.ts';
import type { Transaction } from './types.ts';

type Step = 'init' | 'add' | 'group' | 'offsets' | 'produce' | 'commit' | 'abort';

/** A coordinator that records each step with its producer epoch. `faults` lists what happens to the next requests. */
function setUp(version: 1 | 2) {
  const harness = createHarness({ partitions: 2 });
  const { cluster, client, mockTime } = harness;
  const steps: string[] = [];
  const faults: Partial<Record<Step, (number | RequestAction)[]>> = {};
  let epoch = -1;
  const step = (name: Step, detail: string, response: (errorCode: number) => RequestAction): RequestAction => {
    steps.push(`${name} ${detail}`);
    const fault = faults[name]?.shift() ?? ErrorCode.NONE;
    return typeof fault === 'number' ? response(fault) : fault;
  };
  cluster.features.set('other.version', 2).set('transaction.version', version);
  cluster.script(apis.initProducerId, ({ producerEpoch }) =>
    step('init', `${producerEpoch}`, (errorCode) => ({
      response: { errorCode, producerId: 0, producerEpoch: errorCode === 0 ? ++epoch : -1 },
    })),
  );
  cluster.script(apis.addPartitionsToTxn, ({ v3AndBelowTopics: [topic], v3AndBelowProducerEpoch }) =>
    step('add', `${v3AndBelowProducerEpoch} ${topic?.name}:${topic?.partitions.join()}`, (errorCode) => {
      const codes = errorCode === 0 ? [0] : [0, ErrorCode.OPERATION_NOT_ATTEMPTED, errorCode];
      const resultsByPartition = codes.map((partitionErrorCode) => ({ partitionIndex: 0, partitionErrorCode }));
      return { response: { resultsByTopicV3AndBelow: [{ name: 't', resultsByPartition }] } };
    }),
  );
  cluster.script(apis.addOffsetsToTxn, ({ groupId, producerEpoch }) =>
    step('group', `${producerEpoch} ${groupId}`, (errorCode) => ({ response: { errorCode } })),
  );
  cluster.script(apis.txnOffsetCommit, ({ topics, producerEpoch, generationId }) =>
    step(
      'offsets',
      `${producerEpoch} generation ${generationId} offset ${topics[0]?.partitions[0]?.committedOffset}`,
      (errorCode) => ({
        response: { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }] },
      }),
    ),
  );
  cluster.script(apis.endTxn, ({ committed, producerEpoch }) =>
    step(committed ? 'commit' : 'abort', `${producerEpoch}`, (errorCode) => ({
      response: { errorCode, ...(version === 2 && errorCode === 0 && { producerId: 0, producerEpoch: ++epoch }) },
    })),
  );
  cluster.script(apis.produce, ({ topicData: [topic], transactionalId }) => {
    if (transactionalId === null) return 'handle';
    const records = topic?.partitionData[0]?.records ?? new Uint8Array();
    expect([transactionalId, batchIsTransactional(records)]).toEqual(['tx', true]);
    return step('produce', `${batchProducerEpoch(records)}`, (errorCode) =>
      errorCode === 0
        ? 'handle'
        : { response: { responses: [{ name: 't', partitionResponses: [{ index: 0, errorCode, baseOffset: -1 }] }] } },
    );
  });
  const producer = client.producer({ transactionalId: 'tx', maxBlockMs: 5000 });
  const sendOne = (transaction: Transaction) => transaction.send({ topic: 't', partition: 0, value: 'a' });
  const run = (body: (transaction: Transaction) => unknown = sendOne) => mockTime.until(producer.transaction(body));
  return { ...harness, producer, faults, run, sendOne, takeSteps: () => steps.splice(0) };
}

describe('a transaction', () => {
  it('adds each partition once before it writes, with version 1 of the protocol', async () => {
    const { run, takeSteps, cluster } = setUp(1);
    const result = await run(async (transaction) => {
      await transaction.sendAll(
        't',
        [0, 1].map((partition) => ({ partition, value: 'a' })),
      );
      void transaction.send({ topic: 't', partition: 0, value: 'b' });
      return 'result';
    });
    await run();
    expect(result).toBe('result');
    expect(takeSteps()).toEqual([
      'init -1',
      'add 0 t:0,1',
      'produce 0',
      'produce 0',
      'commit 0',
      'add 0 t:0',
      'produce 0',
      'commit 0',
    ]);
    expect(cluster.bodiesOf(apis.findCoordinator)).toMatchObject([{ keyType: 1, coordinatorKeys: ['tx'] }]);
    expect(cluster.bodiesOf(apis.initProducerId)).toMatchObject([
      { transactionalId: 'tx', transactionTimeoutMs: 60_000, producerId: -1 },
    ]);
  });

  it.each([
    [1, { Produce: 11, EndTxn: 4 }],
    [2, { Produce: 12, EndTxn: 5 }],
  ] as const)('uses the requests of version %i', async (version, expected) => {
    const { run, cluster } = setUp(version);
    await run();
    expect(Object.fromEntries(cluster.requests.map((request) => [request.api.name, request.version]))).toMatchObject(
      expected,
    );
  });

  it('gets a new epoch from each end with version 2, and ends nothing that has not begun', async () => {
    const { run, takeSteps } = setUp(2);
    await run();
    await run(() => {});
    await expect(run(() => Promise.reject(new RangeError('own')))).rejects.toThrow(RangeError);
    await run();
    expect(takeSteps()).toEqual(['init -1', 'produce 0', 'commit 0', 'produce 1', 'commit 1']);
  });

  it.each([
    [1, ['abort 0', 'init 0', 'add 1 t:0', 'produce 1', 'commit 1']],
    [2, ['abort 0', 'produce 1', 'commit 1']],
  ] as const)(
    'is aborted if its function throws, and its unsent records fail (version %i)',
    async (version, expected) => {
      const { run, takeSteps, sendOne } = setUp(version);
      const own = new RangeError('own');
      let unsent: Promise<unknown> = Promise.resolve();
      const aborted = run(async (transaction) => {
        await sendOne(transaction);
        takeSteps();
        unsent = sendOne(transaction);
        throw own;
      });
      await expect(aborted).rejects.toBe(own);
      await expect(unsent).rejects.toMatchObject({ code: 'TRANSACTION_ABORTED', retriable: true });
      await run();
      expect(takeSteps()).toEqual(expected);
    },
  );

  it.each<[Step, 1 | 2, keyof typeof ErrorCode, object]>([
    ['produce', 2, 'INVALID_TXN_STATE', { code: 'TRANSACTION_ABORTED', retriable: true }],
    ['produce', 2, 'TOPIC_AUTHORIZATION_FAILED', { code: 'TOPIC_AUTHORIZATION_FAILED', retriable: false }],
    ['add', 1, 'TOPIC_AUTHORIZATION_FAILED', { code: 'TOPIC_AUTHORIZATION_FAILED', retriable: false }],
    ['commit', 2, 'INVALID_TXN_STATE', { code: 'TRANSACTION_ABORTED', retriable: true }],
    ['commit', 1, 'PRODUCER_FENCED', { code: 'TRANSACTION_ABORTED', retriable: true }],
    ['init', 2, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED', { code: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' }],
  ])(
    'is not written if %s of version %i fails with %s, and the next one succeeds',
    async (name, version, code, expected) => {
      const { run, faults, takeSteps } = setUp(version);
      faults[name] = [ErrorCode[code]];
      expect(
        await failure(run((transaction) => transaction.sendAll('t', [{ partition: 0, value: 'a' }]))),
      ).toMatchObject({ ...expected, outcome: 'not-written' });
      expect(takeSteps().includes('abort 0')).toBe(name !== 'init');
      await run();
      expect(takeSteps().at(-1)).toMatch(/^commit/);
    },
  );

  it.each([
    ['PRODUCER_FENCED', ['commit 0', 'abort 0', 'init 0']],
    ['INVALID_PRODUCER_ID_MAPPING', ['commit 0', 'abort 0']],
  ] as const)('fails for good after %s', async (code, expected) => {
    const { run, faults, takeSteps } = setUp(2);
    await run(() => {});
    Object.assign(faults, { commit: [ErrorCode[code]], abort: [ErrorCode[code]], init: [ErrorCode[code]] });
    for (let count = 0; count < 2; count += 1) {
      expect(await failure(run())).toMatchObject({ code, retriable: false, outcome: 'not-written' });
    }
    expect(takeSteps()).toEqual(['init -1', 'produce 0', ...expected]);
  });

  it.each([
    [1, ['commit 0', 'commit 0', 'init 0', 'add 1 t:0']],
    [2, ['commit 0', 'commit 0', 'produce 1', 'commit 1']],
  ] as const)('repeats a commit whose response is lost (version %i)', async (version, expected) => {
    const { run, faults, takeSteps } = setUp(version);
    faults.commit = ['close-before'];
    await run();
    await run();
    const steps = takeSteps();
    expect(steps.slice(steps.indexOf('commit 0')).slice(0, 4)).toEqual(expected);
  });

  it('has an unknown outcome if its producer is fenced after a lost commit', async () => {
    const { run, faults, takeSteps } = setUp(2);
    faults.commit = ['close-before', ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_TXN_STATE];
    const expected = { code: 'TRANSACTION_OUTCOME_UNKNOWN', retriable: false, outcome: 'unknown' };
    expect(await failure(run())).toMatchObject({ ...expected, cause: { code: 'PRODUCER_FENCED' } });
    expect(takeSteps()).toEqual(['init -1', 'produce 0', 'commit 0', 'commit 0']);
    await run();
    expect(takeSteps()).toEqual(['commit 0', 'abort 0', 'produce 1', 'commit 1']);
  });

  it('does not begin while the last commit is unconfirmed, and gives up after maxBlockMs', async () => {
    const { run, faults, takeSteps, mockTime } = setUp(2);
    faults.commit = Array.from({ length: 100 }, () => ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    expect(await failure(run())).toMatchObject({ code: 'TRANSACTION_OUTCOME_UNKNOWN' });
    expect(Math.round(mockTime.monotonic() / 5000)).toBe(1);
    expect(await failure(run())).toMatchObject({ code: 'COORDINATOR_LOAD_IN_PROGRESS', outcome: 'not-written' });
    expect(new Set(takeSteps())).toEqual(new Set(['init -1', 'produce 0', 'commit 0']));
  });

  it('retries quickly while the previous one is being completed, and finds a coordinator that has moved', async () => {
    const { run, faults, mockTime, cluster } = setUp(1);
    faults.add = [ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.CONCURRENT_TRANSACTIONS];
    await run();
    expect([mockTime.monotonic() < 80, cluster.countOf('FindCoordinator')]).toEqual([true, 1]);
    faults.commit = [ErrorCode.NOT_COORDINATOR];
    await run();
    expect(cluster.countOf('FindCoordinator')).toBe(2);
  });

  it.each([
    [
      1,
      [
        'init -1',
        'group 0 g',
        'offsets 0 generation 1 offset 2',
        'abort 0',
        'init 0',
        'group 1 g',
        'offsets 1 generation 1 offset 2',
        'commit 1',
      ],
    ],
    [2, ['init -1', 'offsets 0 generation 1 offset 2', 'abort 0', 'offsets 1 generation 1 offset 2', 'commit 1']],
  ] as const)(
    'commits the offsets of its consumer, which rewinds after an abort (version %i)',
    async (version, expected) => {
      const { client, producer, mockTime, faults, takeSteps } = setUp(version);
      await mockTime.until(
        client.producer({ enableIdempotence: false }).sendAll('t', [
          { partition: 0, value: 'a' },
          { partition: 0, value: 'b' },
        ]),
      );
      faults.offsets = [ErrorCode.TRANSACTION_ABORTABLE];
      const consumer = client.consumer({ groupId: 'g', topics: ['t'], autoOffsetReset: 'earliest' });
      const outcomes: string[] = [];
      const consume = async (): Promise<void> => {
        for await (const { firstOffset } of consumer.batches()) {
          const outcome = await producer
            .transaction(() => 'committed', { consumer })
            .catch(({ code }: { code: string }) => code);
          if (outcomes.push(`${firstOffset} ${outcome}`) === 2) return;
        }
      };
      await mockTime.until(consume());
      expect(outcomes).toEqual(['0 TRANSACTION_ABORTED', '0 committed']);
      expect(takeSteps()).toEqual(expected);
    },
  );

  it('runs after the previous one, and before the producer closes', async () => {
    const { producer, sendOne, mockTime, takeSteps } = setUp(2);
    await mockTime.until(Promise.all([producer.transaction(sendOne), producer.transaction(sendOne), producer.close()]));
    expect(takeSteps()).toEqual(['init -1', 'produce 0', 'commit 0', 'produce 1', 'commit 1']);
    await expect(producer.transaction(sendOne)).rejects.toMatchObject({ code: 'CLIENT_CLOSED' });
  });

  it('fails if the producer closes with a timeout first', async () => {
    const { producer, sendOne, mockTime, faults } = setUp(2);
    faults.produce = ['drop-request'];
    const running = failure(producer.transaction(sendOne));
    await mockTime.until(producer.close({ timeoutMs: 1000 }));
    expect([await mockTime.until(running), mockTime.monotonic()]).toMatchObject([{ code: 'CLIENT_CLOSED' }, 1000]);
  });

  it('commits the offsets of all polls since the last one', async () => {
    const { client, cluster, mockTime, producer, write } = setUp(2);
    for (const partition of [0, 1]) await write(['a'], partition);
    const consumer = client.consumer({ groupId: 'g', topics: ['t'], autoOffsetReset: 'earliest' });
    const batches = consumer.batches();
    await mockTime.until(batches.next());
    await mockTime.until(batches.next());
    await mockTime.until(producer.transaction(() => {}, { consumer }));
    const partitions = [{ committedOffset: 1 }, { committedOffset: 1 }];
    expect(cluster.bodiesOf(apis.txnOffsetCommit)).toMatchObject([{ topics: [{ partitions }] }]);
  });

  it('rejects wrong uses', async () => {
    const { client, producer, run, sendOne } = setUp(2);
    const ended = (await run((transaction) => transaction)) as Transaction;
    const automatic = client.consumer({ groupId: 'g', topics: ['t'], autoCommitIntervalMs: 100 });
    const offsets = [{ topic: 't', partition: 0, offset: 1 }];
    for (const call of [
      () => sendOne(ended),
      () => producer.send({ topic: 't', value: 'a' }),
      () => client.producer().transaction(() => {}),
      () => producer.transaction(() => {}, { consumer: {} as never }),
      () => run((transaction) => transaction.commitOffsets(automatic, offsets)),
      () => run((transaction) => transaction.commitOffsets(client.consumer(), offsets)),
    ]) {
      expect(await failure(call()), String(call)).toMatchObject({ code: 'INVALID_ARGUMENT', retriable: false });
    }
  });
});
