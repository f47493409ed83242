import { batchBaseOffset } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { CleanupPolicy } from '../log-config.ts';
import { contentsOf } from '../testing/crash-model.ts';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

/** Two synced batches and one whose sync failed, followed by a process crash. */
function afterFailedSync(): TestDirectory {
  const test = openTestDirectory({ config: { flushMessages: 1 } });
  test.append(test.log(), testBatch());
  test.append(test.log(), testBatch());
  test.files.fault = ({ name, path }) => (name === 'sync' && path.endsWith('.log') ? { code: 'EIO' } : undefined);
  expect(() => test.append(test.log(), testBatch())).toThrow(/a sync failed/);
  expect(test.log().logEndOffset).toBe(2);
  test.files.fault = () => undefined;
  return test.crash('process');
}

describe('a log after a failed sync', () => {
  it('F8: loses no recovered batch in a power failure, because recovery rewrites them', () => {
    const test = afterFailedSync();
    expect(test.log().logEndOffset).toBe(3);
    test.append(test.log(), testBatch());
    test.files.crash({ type: 'power', unsynced: 'lost' });
    const again = openTestDirectory({ files: test.files, config: { flushMessages: 1 } });
    expect([again.log().logEndOffset, again.directory.failures.size]).toEqual([4, 0]);
  });

  it('F8: gets no gap that looks like compaction, also if appends do not wait for a sync', () => {
    const config = { segmentBytes: 250, cleanupPolicy: 'compact' } as const;
    const test = openTestDirectory({ config });
    test.append(test.log(), testBatch());
    test.append(test.log(), testBatch());
    test.files.fault = ({ name, path }) => (name === 'sync' && path.endsWith('.log') ? { code: 'EIO' } : undefined);
    // The third batch starts a new segment, which syncs the first one.
    expect(() => test.append(test.log(), testBatch())).toThrow(/a sync failed/);
    test.files.fault = () => undefined;
    const recovered = test.crash('process');
    recovered.append(recovered.log(), testBatch());
    const expected = contentsOf(recovered.log());
    recovered.close();
    test.files.crash({ type: 'power', unsynced: 'lost' });
    test.files.editFile('/logs/cleaner-offset-checkpoint', () => new Uint8Array(0));
    expect(expected.length).toBeGreaterThan(2);
    expect(contentsOf(openTestDirectory({ files: test.files, config }).log())).toEqual(expected);
  });
});

describe('a log with a missing segment', () => {
  interface Missing {
    readonly stop: 'clean' | 'crash' | 'kafka-crash';
    readonly cleanupPolicy: CleanupPolicy;
    readonly cleanerCheckpoint?: string;
    readonly logStartOffset?: number;
  }

  /** Six batches in segments of two. The files of the second segment are gone. */
  function openWithGap({ stop, cleanupPolicy, cleanerCheckpoint, logStartOffset = 0 }: Missing): TestDirectory {
    const test = openTestDirectory({ config: { segmentBytes: 250, cleanupPolicy, segmentIndexBytes: 1000 } });
    for (let count = 0; count < 6; count += 1) test.append(test.log(), testBatch());
    if (stop === 'clean') test.close();
    for (const suffix of ['log', 'index', 'timeindex']) {
      test.files.unlink(`/logs/seats-0/00000000000000000002.${suffix}`);
    }
    const write = (name: string, text: string): void =>
      test.files.editFile(`/logs/${name}`, () => new TextEncoder().encode(text));
    if (stop === 'kafka-crash') write('seats-0/00000000000000000004.index', '\0'.repeat(1000));
    if (cleanerCheckpoint !== undefined) write('cleaner-offset-checkpoint', cleanerCheckpoint);
    write('log-start-offset-checkpoint', `0\n1\nseats 0 ${logStartOffset}\n`);
    return test.crash('process');
  }

  it('F3: cannot be opened if the segment was synced, because its records would be lost silently', () => {
    const { failures } = openWithGap({ stop: 'clean', cleanupPolicy: 'compact' }).directory;
    expect(failures.get('seats-0')).toMatchObject({
      code: 'LOG_CORRUPT',
      message: expect.stringMatching(/^offsets 2 to 3 are missing/),
    });
  });

  it('F3: ends before the gap if the segment was not synced', () => {
    expect(openWithGap({ stop: 'crash', cleanupPolicy: 'delete' }).log().logEndOffset).toBe(2);
    expect(openWithGap({ stop: 'crash', cleanupPolicy: 'compact', cleanerCheckpoint: '' }).log().logEndOffset).toBe(2);
  });

  it.each<[string, Missing]>([
    ['compaction', { stop: 'clean', cleanupPolicy: 'compact', cleanerCheckpoint: '' }],
    [
      'compaction by an Apache Kafka that was killed',
      { stop: 'kafka-crash', cleanupPolicy: 'compact', cleanerCheckpoint: '' },
    ],
    [
      'compaction before the policy was changed',
      { stop: 'crash', cleanupPolicy: 'delete', cleanerCheckpoint: '0\n1\nseats 0 4\n' },
    ],
    ['DeleteRecords', { stop: 'clean', cleanupPolicy: 'delete', logStartOffset: 4 }],
  ])('K8: keeps all other segments after %s', (_, missing) => {
    const test = openWithGap(missing);
    const remaining = missing.logStartOffset === 4 ? [4, 5] : [0, 1, 4, 5];
    expect(contentsOf(test.log()).map((batch) => batchBaseOffset(batch))).toEqual(remaining);
    expect(test.events.filter(({ level }) => level !== 'info')).toEqual([]);
  });
});
