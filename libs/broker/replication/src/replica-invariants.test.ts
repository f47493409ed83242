import { describe, expect, it } from 'vitest';
import type { PartitionRegistration } from './cluster-view.ts';
import { ReplicaInvariants } from './replica-invariants.ts';
import { MemoryLog } from './testing/memory-log.ts';

const FIRST = {
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  replicas: [1, 2, 3],
  isr: [1, 2],
  leaderRecoveryState: 0,
};
const ELECTION = { leader: 2, leaderEpoch: 1, partitionEpoch: 1, isr: [2] };

const highWatermark = (offset: number) => ({ type: 'update-high-watermark', highWatermark: offset }) as const;
const truncate = (offset: number) => ({ type: 'truncate', offset }) as const;

/** A replica with ten records, which has seen the commit of six, and then these changes of the metadata. */
function after(...changes: readonly Partial<PartitionRegistration>[]): ReplicaInvariants {
  const invariants = new ReplicaInvariants(MemoryLog.of('0@0', 10, 6));
  invariants.onMetadata(FIRST);
  expect(invariants.check(highWatermark(6), false)).toBeNull();
  for (const change of changes) invariants.onMetadata({ ...FIRST, ...change });
  return invariants;
}

describe('R34: a high watermark', () => {
  it('is never beyond the end of the log', () => {
    expect(after().check(highWatermark(10), false)).toBeNull();
    expect(after().check(highWatermark(11), false)).toContain('beyond the end of the log at 10');
  });

  it('falls only on a follower', () => {
    expect(after().check(highWatermark(5), false)).toBeNull();
    expect(after().check(highWatermark(5), true)).toContain('from 6 to 5');
  });
});

describe('R34: a truncation', () => {
  it('keeps the committed records after a clean election', () => {
    expect(after(ELECTION).check(truncate(6), false)).toBeNull();
    expect(after(ELECTION).check(truncate(5), false)).toContain('committed records below 6');
    expect(after(ELECTION).check({ type: 'reset-log', offset: 0 }, false)).toContain('committed records below 6');
  });

  it.each<[string, Partial<PartitionRegistration>[]]>([
    ['an unclean election', [{ ...ELECTION, leader: 3, isr: [3], leaderRecoveryState: 1 }]],
    ['an election that it has missed', [{ ...ELECTION, partitionEpoch: 3 }]],
    [
      'the election of the only ISR member',
      [
        { partitionEpoch: 1, isr: [1] },
        { leaderEpoch: 1, partitionEpoch: 2, isr: [1] },
      ],
    ],
    [
      'a time without a leader',
      [
        { ...ELECTION, leader: -1, isr: [1, 2] },
        { ...ELECTION, leaderEpoch: 2, partitionEpoch: 2 },
      ],
    ],
  ])('may remove them after %s', (_case, changes) => {
    expect(after(...changes).check(truncate(0), false)).toBeNull();
  });

  it('may go below the high watermark of a checkpoint, which can be older than an unclean election', () => {
    const invariants = new ReplicaInvariants(MemoryLog.of('0@0', 10, 6));
    invariants.onMetadata(FIRST);
    expect(invariants.check(truncate(0), false)).toBeNull();
  });
});
