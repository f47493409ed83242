// @module-tag long
/** Producer state on followers, and their responses to retries after they become leader (F29). */
import { batchBaseOffset, batchBaseSequence, batchesIn, batchProducerId } from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LogError } from '../log-error.ts';
import type { PartitionLog } from '../partition-log.ts';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const SMALL_SEGMENTS = { config: { segmentBytes: 250 } };

const batchOf = (sequence: number, producerId = 1): Uint8Array =>
  testBatch({ producerId, producerEpoch: 0, sequence, fill: sequence });

/** Copies the missing records, one fetch response at a time. */
function copy(leader: TestDirectory, follower: TestDirectory): void {
  const [from, to] = [leader.log(), follower.log()];
  while (to.nextAppendOffset < from.logEndOffset) {
    const read = from.read(to.nextAppendOffset, { maxBytes: 250, upperBound: from.logEndOffset });
    const records = Uint8Array.from(read.records.flatMap((part) => [...part]));
    read.release();
    expect(to.appendAsFollower(records, () => undefined).accepted).toBe(true);
    follower.turns.endAll();
  }
}

function truncate(test: TestDirectory, offset: number): void {
  let outcome: LogError | null | undefined;
  test.log().truncateTo(offset, (error) => {
    outcome = error;
  });
  test.turns.endAll();
  expect(outcome).toBeNull();
}

/** Returns `duplicate of n`, `appended at n`, or the error code. */
function send(test: TestDirectory, sequence: number, leaderEpoch: number, producerId = 1): string {
  const result = test.log().append(batchOf(sequence, producerId), leaderEpoch, () => undefined);
  test.turns.endAll();
  if (!result.accepted) return result.error.code;
  return `${result.isDuplicate ? 'duplicate of' : 'appended at'} ${result.firstOffset}`;
}

const lastSequences = (log: PartitionLog) =>
  log.producers.map(({ producerId, lastSequence }) => [producerId, lastSequence]);

describe('a follower that becomes leader', () => {
  it('F29: returns the original offset for retries, and lets producers continue', () => {
    const [leader, follower] = [openTestDirectory(SMALL_SEGMENTS), openTestDirectory(SMALL_SEGMENTS)];
    for (let sequence = 0; sequence < 7; sequence += 1) {
      send(leader, sequence, 0, 1);
      send(leader, sequence, 0, 2);
    }
    copy(leader, follower);
    expect(follower.log().producers).toEqual(leader.log().producers);
    for (let sequence = 2; sequence < 7; sequence += 1) {
      expect(send(follower, sequence, 1, 2)).toBe(`duplicate of ${2 * sequence + 1}`);
    }
    expect(send(follower, 8, 1)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(send(follower, 7, 1)).toBe('appended at 14');
    expect(send(follower, 7, 1)).toBe('duplicate of 14');
  });

  it.each(['clean', 'process', 'power'] as const)(
    'F29: recognises retries after a restart and in rolled segments (%s)',
    (end) => {
      const leader = openTestDirectory();
      let follower = openTestDirectory(SMALL_SEGMENTS);
      for (let sequence = 0; sequence < 9; sequence += 1) send(leader, sequence, 0);
      copy(leader, follower);
      expect(follower.log().describeSegments().length).toBeGreaterThan(2);
      if (end === 'power') follower.log().flush(() => undefined);
      follower = end === 'clean' ? follower.restart() : follower.crash(end);
      for (let sequence = 4; sequence < 9; sequence += 1) {
        expect(send(follower, sequence, 1)).toBe(`duplicate of ${sequence}`);
      }
      expect(send(follower, 9, 1)).toBe('appended at 9');
    },
  );
});

describe('a truncated log', () => {
  it('F29: forgets the removed batches and knows the offsets of their replacements', () => {
    const [former, leader] = [openTestDirectory(SMALL_SEGMENTS), openTestDirectory(SMALL_SEGMENTS)];
    for (const sequence of [0, 1, 2]) send(former, sequence, 0);
    copy(former, leader);
    for (const sequence of [3, 4, 5]) send(former, sequence, 0);
    // Another producer is the first to write to the new leader, then the retries arrive.
    send(leader, 0, 1, 2);
    for (const sequence of [3, 4, 5]) send(leader, sequence, 1);
    truncate(former, 3);
    expect(lastSequences(former.log())).toEqual([[1, 2]]);
    copy(leader, former);
    expect(former.log().producers).toEqual(leader.log().producers);
    for (const sequence of [3, 4, 5]) expect(send(former, sequence, 2)).toBe(`duplicate of ${sequence + 1}`);
  });

  it('F29: recognises the five batches before the truncation again', () => {
    const test = openTestDirectory(SMALL_SEGMENTS);
    for (let sequence = 0; sequence < 12; sequence += 1) send(test, sequence, 0);
    truncate(test, 6);
    for (let sequence = 1; sequence < 6; sequence += 1) {
      expect(send(test, sequence, 1)).toBe(`duplicate of ${sequence}`);
    }
    expect(send(test, 6, 1)).toBe('appended at 6');
  });

  it('F29: does not know a producer after all its batches were removed, even after a restart', () => {
    let test = openTestDirectory();
    send(test, 0, 0, 1);
    for (const sequence of [0, 1]) send(test, sequence, 0, 2);
    truncate(test, 1);
    expect(lastSequences(test.log())).toEqual([[1, 0]]);
    test = test.restart();
    expect(lastSequences(test.log())).toEqual([[1, 0]]);
    expect(send(test, 0, 1, 2)).toBe('appended at 1');
  });

  it('R26, F29: has no producers after a reset', () => {
    const test = openTestDirectory();
    for (const sequence of [0, 1]) send(test, sequence, 0);
    test.log().truncateFullyAndStartAt(50, (error) => expect(error).toBeNull());
    test.turns.endAll();
    expect(test.log().producers).toEqual([]);
  });
});

describe('replicas after random failovers', () => {
  const step = fc.oneof(
    {
      arbitrary: fc.record({ type: fc.constant('send' as const), producer: fc.constantFrom(1, 2) }),
      weight: 5,
    },
    { arbitrary: fc.record({ type: fc.constant('copy' as const), to: fc.nat({ max: 2 }) }), weight: 4 },
    {
      arbitrary: fc.record({ type: fc.constant('elect' as const), replicaId: fc.nat({ max: 2 }) }),
      weight: 2,
    },
    {
      arbitrary: fc.record({
        type: fc.constant('restart' as const),
        replicaId: fc.nat({ max: 2 }),
        isClean: fc.boolean(),
      }),
      weight: 2,
    },
  );

  it('F29: contain each batch once, in order, at the offset that its retry receives', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 50, size: 'max' }), (steps) => {
        const replicas = [0, 1, 2].map(() => openTestDirectory(SMALL_SEGMENTS));
        const replica = (id: number): TestDirectory => {
          const found = replicas[id];
          if (found === undefined) throw new Error(`unknown replica ${id}`);
          return found;
        };
        const next = new Map([
          [1, 0],
          [2, 0],
        ]);
        let [leader, epoch] = [0, 0];
        for (const each of steps) {
          if (each.type === 'send') {
            const sequence = next.get(each.producer) ?? 0;
            expect(send(replica(leader), sequence, epoch, each.producer)).toMatch('appended');
            next.set(each.producer, sequence + 1);
          } else if (each.type === 'copy') {
            if (each.to !== leader) copy(replica(leader), replica(each.to));
          } else if (each.type === 'restart') {
            const { replicaId, isClean } = each;
            replicas[replicaId] = isClean ? replica(replicaId).restart() : replica(replicaId).crash('process');
          } else {
            leader = each.replicaId;
            epoch += 1;
            const end = replica(leader).log().logEndOffset;
            for (const other of replicas) if (other.log().logEndOffset > end) truncate(other, end);
            retryAll(replica(leader), next, epoch);
          }
          checkOrder(replica(leader));
        }
      }),
      { numRuns: 60 },
    );
  });
});

/** Both producers resend their last five batches, as they do after lost responses. */
function retryAll(leader: TestDirectory, next: ReadonlyMap<number, number>, epoch: number): void {
  for (const [producer, end] of next) {
    const offsets = new Map(
      batchesOf(leader.log())
        .filter(([id]) => id === producer)
        .map(([, s, o]) => [s, o]),
    );
    // A producer has at most five batches in flight, so the earlier ones were acknowledged and therefore replicated.
    for (let sequence = offsets.size; sequence < end - 5; sequence += 1) send(leader, sequence, epoch, producer);
    for (let sequence = Math.max(0, end - 5); sequence < end; sequence += 1) {
      const offset = offsets.get(sequence);
      const result = send(leader, sequence, epoch, producer);
      if (offset !== undefined) expect(result).toBe(`duplicate of ${offset}`);
      else expect(result).toMatch('appended');
    }
  }
}

function batchesOf(log: PartitionLog): readonly (readonly [number, number, number])[] {
  const found: (readonly [number, number, number])[] = [];
  for (let offset = log.logStartOffset; offset < log.logEndOffset;) {
    const read = log.read(offset, { maxBytes: 10_000, upperBound: log.logEndOffset });
    for (const bytes of read.records) {
      for (const batch of batchesIn(bytes)) {
        found.push([batchProducerId(batch, 0), batchBaseSequence(batch, 0), batchBaseOffset(batch, 0)]);
      }
    }
    offset = read.nextOffset;
    read.release();
  }
  return found;
}

function checkOrder(leader: TestDirectory): void {
  const expected = new Map<number, number>();
  for (const [producer, sequence] of batchesOf(leader.log())) {
    expect(sequence).toBe(expected.get(producer) ?? 0);
    expected.set(producer, sequence + 1);
  }
}
