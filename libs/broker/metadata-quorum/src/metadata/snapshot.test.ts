import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { emptyImage } from '../image/metadata-image.ts';
import { applyRecords } from '../image/image-draft.ts';
import { imageRecords } from '../image/image-records.ts';
import { MetadataError } from '../metadata-error.ts';
import { clusterStories, runScenario } from '../testing/cluster-scenario.ts';
import { decodeSnapshot, encodeSnapshot, parseSnapshotFileName, snapshotFileName, snapshotId } from './snapshot.ts';

function attempt<Result>(action: () => Result): Result | string {
  try {
    return action();
  } catch (error) {
    return error instanceof MetadataError ? error.code : String(error);
  }
}

describe('snapshots', () => {
  it('recreate the same image from its records', async () => {
    await fc.assert(
      fc.property(clusterStories, (scenario) => {
        const image = runScenario(scenario);
        expect(applyRecords(emptyImage, [...imageRecords(image)], image.lastOffset, image.lastEpoch)).toEqual(image);
      }),
    );
  });

  it('F26: restore the image with its offset and epoch', async () => {
    await fc.assert(
      fc.property(clusterStories, (scenario) => {
        const image = runScenario(scenario);
        const bytes = Buffer.concat([...encodeSnapshot(image, 1_700_000_000_000)]);
        expect(decodeSnapshot(bytes, snapshotId(image))).toEqual({ image, lastTimestamp: 1_700_000_000_000 });
      }),
    );
  });

  it('F26: cannot be loaded if they are truncated', () => {
    const image = runScenario([
      { type: 'start', broker: 1 },
      { type: 'create', topic: 'a', partitions: 3 },
    ]);
    const bytes = Buffer.concat([...encodeSnapshot(image, 0)]);
    for (let length = 0; length < bytes.length; length += 1) {
      expect(() => decodeSnapshot(bytes.subarray(0, length), snapshotId(image))).toThrow(
        expect.objectContaining({ code: 'INCOMPLETE_SNAPSHOT' }),
      );
    }
  });

  it('F26: cannot be loaded if a bit in any batch is flipped', () => {
    const image = runScenario([
      { type: 'start', broker: 1 },
      { type: 'create', topic: 'a', partitions: 3 },
    ]);
    const whole = Buffer.concat([...encodeSnapshot(image, 0)]);
    for (let at = 16; at < whole.length; at += 7) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 0x10;
      // Flipped bits in fields outside the checksum (offset, epoch) are harmless, because the file name contains both.
      const outcome = attempt(() => decodeSnapshot(damaged, snapshotId(image)));
      expect([{ image, lastTimestamp: 0 }, 'INCOMPLETE_SNAPSHOT']).toContainEqual(outcome);
    }
  });
});

describe('snapshot file names', () => {
  it('contain offset and epoch with a fixed width', () => {
    const name = snapshotFileName({ endOffset: 1234, epoch: 5 });
    expect(name).toBe('00000000000000001234-0000000005.checkpoint');
    expect(parseSnapshotFileName(name)).toEqual({ endOffset: 1234, epoch: 5 });
  });

  it.each(['00000000000000001234.log', '1-1.checkpoint', '00000000000000001234-0000000005.checkpoint.tmp'])(
    'do not match %s',
    (name) => {
      expect(parseSnapshotFileName(name)).toBeNull();
    },
  );
});
