import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import {
  allocateProducerIds,
  type MetadataImage,
  emptyImage,
  encodeSnapshot,
  imageRecords,
  LeaderRecoveryState,
  partitionOf,
} from '@seatlog/metadata-quorum';
import { QuorumHarness } from './testing/quorum-harness.ts';

/** The call that hits the power failure, and its error, depend on the time of the failure. */
function untilPowerCut(action: () => void): void {
  try {
    action();
  } catch {
    return;
  }
}

const it = test.extend('harness', () => new QuorumHarness());

describe('the only voter of a quorum', () => {
  it('leads, and applies images once its replicas are attached', ({ harness }) => {
    const run = harness.start();
    expect(run.applied.map(({ image }) => image.brokers.get(1))).toMatchObject([
      { id: 1, epoch: run.brokerEpoch, fenced: true, inControlledShutdown: false },
      { id: 1, epoch: run.brokerEpoch, fenced: false, inControlledShutdown: false },
    ]);
    expect(run.node.controllerId).toBe(1);
    expect(run.node.image.features.get('metadata.version')).toBe(29);
  });

  it('applies the image, then notifies listeners, then responds', ({ harness }) => {
    const run = harness.start();
    const order: string[] = [];
    run.onApply = (image) => order.push(`applied ${image.topics.has('a')}`);
    run.node.subscribe((image) => order.push(`notified ${image.topics.has('a')}`));
    run.create('a', (outcome) => order.push(`responded ${outcome.type}`));
    expect(order).toEqual([]);
    harness.settle();
    expect(order).toEqual(['applied true', 'notified true', 'responded committed']);
  });

  it('does not respond before the disk has synced the records', ({ harness }) => {
    const run = harness.start();
    const responses: string[] = [];
    const release = harness.holdSyncs();
    run.create('a', ({ type }) => responses.push(type));
    harness.settle();
    expect(responses).toEqual([]);
    expect(run.node.image.topics.has('a')).toBe(false);
    release();
    harness.settle();
    expect(responses).toEqual(['committed']);
  });

  it('F26: keeps its metadata after a clean shutdown, in a later epoch', ({ harness }) => {
    const first = harness.start();
    first.createNow('a');
    const before = first.node.image;
    harness.stop();
    const second = harness.start();
    expect([...second.node.image.topics.keys()]).toEqual(['a']);
    expect(second.node.image.topics.get('a')?.id).toBe(before.topics.get('a')?.id);
    expect(second.node.image.lastEpoch).toBe(before.lastEpoch + 1);
    expect(second.brokerEpoch).toBeGreaterThan(first.brokerEpoch);
  });

  it('R20: raises leader epochs after a restart, and no partition is RECOVERING after a clean shutdown', ({
    harness,
  }) => {
    const first = harness.start();
    first.createNow('a');
    const epoch = partitionOf(first.node.image, 'a', 0)?.leaderEpoch ?? -1;
    harness.stop();
    const second = harness.start();
    expect(second.metrics.uncleanLeaderElections).toBe(0);
    expect(partitionOf(second.node.image, 'a', 0)).toMatchObject({
      leader: 1,
      isr: [1],
      leaderRecoveryState: LeaderRecoveryState.RECOVERED,
    });
    expect(partitionOf(second.node.image, 'a', 0)?.leaderEpoch).toBeGreaterThan(epoch);
  });

  it('F25: counts leaders that had to be elected after a crash', ({ harness }) => {
    harness.start().createNow('a');
    harness.crash();
    const second = harness.start();
    expect(second.metrics.uncleanLeaderElections).toBe(2);
    expect(second.applied.map(({ image }) => partitionOf(image, 'a', 0))).toMatchObject([
      { leader: -1, leaderRecoveryState: LeaderRecoveryState.RECOVERED },
      { leader: 1, leaderRecoveryState: LeaderRecoveryState.RECOVERING },
    ]);
  });

  it('F26: loses no acknowledged change when the power fails at many different times', () => {
    for (let now = 0; now < 40; now += 1) {
      const harness = new QuorumHarness(now);
      const run = harness.start();
      const responded: string[] = [];
      for (let index = 0; index < 10; index += 1) {
        run.create(`topic-${index}`, ({ type }) => {
          if (type === 'committed') responded.push(`topic-${index}`);
        });
        harness.settle(now - 4 * index);
      }
      const epoch = run.node.image.lastEpoch;
      harness.powerCut();
      const after = harness.start().node.image;
      expect([...after.topics.keys()]).toEqual(expect.arrayContaining(responded));
      expect(after.lastEpoch).toBeGreaterThan(epoch);
    }
  });

  it('F26: survives a power failure at every write to the disk, across restarts and snapshots', {
    tags: 'long',
  }, () => {
    const options = { bytesBetweenSnapshots: 1500 };
    /** Two runs that create topics. Records the acknowledged changes and the observed epochs, even if a run fails. */
    const scenario = (harness: QuorumHarness, responded: string[], epochs: number[]): void => {
      for (const name of ['first', 'second']) {
        const run = harness.start();
        epochs.push(run.node.image.lastEpoch);
        for (let index = 0; index < 5; index += 1) {
          run.createNow(`${name}-${index}`);
          responded.push(`${name}-${index}`);
        }
        harness.stop();
      }
    };
    const whole = new QuorumHarness(1, options);
    scenario(whole, [], []);
    const changes = whole.diskChanges;
    expect(changes).toBeGreaterThan(60);
    for (let now = 1; now <= changes; now += 1) {
      const harness = new QuorumHarness(now, options);
      const responded: string[] = [];
      const epochs: number[] = [];
      harness.powerOffAfter(now);
      untilPowerCut(() => scenario(harness, responded, epochs));
      harness.powerCut();
      const { image } = harness.start().node;
      expect([...image.topics.keys()], `power cut at change ${now}`).toEqual(expect.arrayContaining(responded));
      expect(image.lastEpoch).toBeGreaterThan(epochs.at(-1) ?? 0);
    }
  });

  it('never returns a block of producer ids twice, whatever is lost', ({ harness }) => {
    const firsts: number[] = [];
    for (let round = 0; round < 4; round += 1) {
      const run = harness.start();
      run.node.change(
        (image: MetadataImage) => allocateProducerIds(image, 1, run.brokerEpoch, 0),
        (outcome) => outcome.type === 'committed' && firsts.push(outcome.response.firstProducerId),
      );
      harness.settle();
      harness.powerCut();
    }
    expect(firsts).toEqual([0, 1000, 2000, 3000]);
  });

  it('F7: reverts changes that a full disk rejects, reports it, and continues when there is free space', ({
    harness,
  }) => {
    const run = harness.start();
    const outcomes: unknown[] = [];
    const full = harness.fillDisk();
    run.create('a', (outcome) => outcomes.push(outcome));
    run.create('b', (outcome) => outcomes.push(outcome));
    harness.settle();
    expect(outcomes).toMatchObject([
      { type: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR },
      { type: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR },
    ]);
    expect(run.node.image.topics.size).toBe(0);
    harness.advance(10_000);
    expect(run.node.term).toBeNull();
    expect(run.fatal).toEqual([]);
    full.free();
    harness.advance(10_000);
    run.createNow('a');
    expect([...run.node.image.topics.keys()]).toEqual(['a']);
  });

  it('F8: cannot continue after a failed sync: returns an error, and reports it once', ({ harness }) => {
    const run = harness.start();
    harness.failSyncs();
    const outcomes: unknown[] = [];
    run.create('a', (outcome) => outcomes.push(outcome));
    harness.settle();
    run.create('b', (outcome) => outcomes.push(outcome));
    harness.settle();
    expect(outcomes).toMatchObject([{ type: 'failed' }, { type: 'failed' }]);
    expect(run.fatal).toHaveLength(1);
  });

  it('stops, and does not respond with success, when an image cannot be applied', ({ harness }) => {
    const run = harness.start();
    run.onApply = () => {
      throw new Error('no more file descriptors');
    };
    const outcomes: unknown[] = [];
    run.create('a', (outcome) => outcomes.push(outcome));
    harness.settle();
    expect(outcomes).toMatchObject([{ type: 'failed' }]);
    expect(run.fatal.map(({ message }) => message)).toEqual(['no more file descriptors']);
  });

  it('rejects changes with NOT_CONTROLLER before it leads and after it is closed', ({ harness }) => {
    const codes: unknown[] = [];
    const attempt = (node: typeof run.node) =>
      node.change(
        () => ({ records: [], response: null }),
        (outcome) => codes.push(outcome.type === 'failed' ? outcome.errorCode : 0),
      );
    const run = harness.open();
    attempt(run.node);
    harness.startOpened(run);
    attempt(run.node);
    run.node.abandon();
    attempt(run.node);
    expect(codes).toEqual([ErrorCode.NOT_CONTROLLER, 0, ErrorCode.NOT_CONTROLLER]);
  });
});

describe('snapshots of the metadata log', () => {
  const bytesBetweenSnapshots = 4000;

  function manyTopics(harness: QuorumHarness): MetadataImage {
    const run = harness.start();
    for (let index = 0; index < 40; index += 1) run.createNow(`topic-${index}`);
    return run.node.image;
  }

  it('are written as the log grows; the log before the latest one is deleted', () => {
    const harness = new QuorumHarness(1, { bytesBetweenSnapshots });
    manyTopics(harness);
    const files = harness.metadataFiles();
    const snapshots = files.filter((name) => name.endsWith('.checkpoint'));
    expect(snapshots).toHaveLength(1);
    const endOffset = Number(snapshots[0]?.slice(0, 20));
    expect(endOffset).toBeGreaterThan(50);
    expect(harness.metadataLog()?.logStartOffset).toBe(endOffset);
  });

  it('F26: result in the same image as before, together with the log after them', () => {
    for (const end of ['stop', 'crash', 'powerCut'] as const) {
      const harness = new QuorumHarness(1, { bytesBetweenSnapshots });
      const before = manyTopics(harness);
      harness[end]();
      const { image } = harness.lead().node;
      expect([...imageRecords(image)]).toEqual([...imageRecords(before)]);
      // The leader change record is the only new one.
      expect(image).toMatchObject({ lastOffset: before.lastOffset + 1, lastEpoch: before.lastEpoch + 1 });
    }
  });

  it('are also written after a maximum time', () => {
    const harness = new QuorumHarness(1, { bytesBetweenSnapshots: 1_000_000, maxIntervalMs: 60_000 });
    const snapshots = () => harness.metadataFiles().filter((name) => name.endsWith('.checkpoint'));
    harness.start().createNow('a');
    harness.advance(59_000);
    expect(snapshots()).toEqual([]);
    harness.advance(2000);
    expect(snapshots()).toHaveLength(1);
    // Nothing was committed in the meantime.
    harness.advance(120_000);
    expect(snapshots()).toHaveLength(1);
  });

  it('F26: are skipped if they are damaged and there is an earlier one', () => {
    const harness = new QuorumHarness(1, { bytesBetweenSnapshots: 1_000_000 });
    const before = manyTopics(harness);
    harness.stop();
    harness.writeFile('00000000000000000099-0000000001.checkpoint', 'garbage');
    harness.writeFile('00000000000000000098-0000000001.checkpoint.tmp', 'half');
    expect([...harness.lead().node.image.topics.keys()]).toEqual([...before.topics.keys()]);
    expect(harness.metadataFiles().filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  it('F26: replace a log that does not match, for example after a crash between the two steps', () => {
    const harness = new QuorumHarness(1, { bytesBetweenSnapshots: 1_000_000 });
    const { features } = manyTopics(harness);
    harness.stop();
    // Like the snapshot of a leader in a later epoch that this node has not followed yet.
    const foreign = { ...emptyImage, features, lastOffset: 20, lastEpoch: 9 };
    harness.writeFile('00000000000000000021-0000000009.checkpoint', Buffer.concat([...encodeSnapshot(foreign, 1)]));
    const run = harness.lead();
    expect(harness.metadataLog()?.logStartOffset).toBe(21);
    expect(run.node.image.topics.size).toBe(0);
    expect(run.node.image.lastEpoch).toBe(10);
  });

  it('F26: are required at startup if they replaced the start of the log', () => {
    const harness = new QuorumHarness(1, { bytesBetweenSnapshots });
    manyTopics(harness);
    harness.stop();
    for (const name of harness.metadataFiles()) {
      if (name.endsWith('.checkpoint')) harness.writeFile(name, 'garbage');
    }
    expect(() => harness.open()).toThrow(expect.objectContaining({ code: 'FOLD_MISMATCH' }));
  });

  it('F6: a corrupt quorum state does not lose an epoch', ({ harness }) => {
    const { lastEpoch } = harness.start().node.image;
    harness.stop();
    harness.writeFile('quorum-state', '{"leaderEpoch":');
    expect(harness.start().node.image.lastEpoch).toBe(lastEpoch + 1);
  });
});
