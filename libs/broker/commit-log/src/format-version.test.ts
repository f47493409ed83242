import { describe, expect, it } from 'vitest';
import { testBatch } from './testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from './testing/test-directory.ts';
import { encodeTransactionIndex } from './indexes/transaction-index.ts';

const SEGMENT = '/logs/seats-0/00000000000000000000';
const text = (content: string) => () => new TextEncoder().encode(content);
const withByte = (position: number, value: number) => (bytes: Uint8Array) =>
  Uint8Array.from(bytes).with(position, value);
const reopen = ({ files }: TestDirectory) => openTestDirectory({ files });

/** Returns a directory with three batches of 100 bytes. */
function written() {
  const test = openTestDirectory();
  const log = test.directory.create('seats', 0, { topicId: 'AAAAAAAAAAAAAAAAAAAAAw', config: test.config });
  for (const sequence of [0, 1, 2]) test.append(log, testBatch({ producerId: 7, producerEpoch: 0, sequence }));
  return test;
}

describe('data of a newer release', () => {
  it.each([
    ['meta.properties', 'version=2\ncluster=other\n'],
    ['.kafka_cleanshutdown', '{"version":1,"epochs":[1]}'],
    ['recovery-point-offset-checkpoint', '1\n1\nseats 0 3 x\n'],
    ['log-start-offset-checkpoint', '1\n1\nseats 0 3\n'],
    ['replication-offset-checkpoint', '99\n0\n'],
    ['seats-0/partition.metadata', 'version: 1\nid: 1\n'],
  ])('in %s stops the start, and the directory stays clean', (name, content) => {
    const test = written();
    test.close();
    test.files.editFile(`/logs/${name}`, text(content));
    expect(() => reopen(test)).toThrow(`/logs/${name} has format version`);
    expect(new TextDecoder().decode(test.files.readFile(`/logs/${name}`))).toBe(content);
    expect(test.files.stat('/logs/.kafka_cleanshutdown')).not.toBeNull();
  });

  const aborted = { producerId: 7, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 };
  it.each([
    [`${SEGMENT}.log`, withByte(216, 3)],
    [`${SEGMENT}.txnindex`, () => withByte(1, 1)(encodeTransactionIndex([aborted]))],
    ['/logs/seats-0/00000000000000000003.snapshot', withByte(1, 2)],
    ['/logs/seats-0/leader-epoch-checkpoint', text('1\n1\n0 0 0\n')],
  ])('in %s keeps the partition offline and unchanged, also in the recovery that follows', (path, edit) => {
    const first = written();
    first.close();
    const { files } = first;
    files.open(path, 'create').close();
    files.editFile(path, edit);
    const before = Uint8Array.from(files.readFile(path));
    for (const isClean of [true, false]) {
      const test = reopen(first);
      expect(test.directory.hadCleanShutdown).toBe(isClean);
      expect(test.directory.failures.get('seats-0')).toMatchObject({ code: 'LOG_VERSION_UNSUPPORTED' });
      expect(test.directory.failures.get('seats-0')?.message).toContain(path);
      test.close();
      expect(Uint8Array.from(files.readFile(path))).toEqual(before);
    }
  });

  it.each([
    ['a whole batch with a newer magic is kept', withByte(216, 3), 300, undefined],
    ['an implausible magic is cut off', withByte(216, 0x55), 200, 2],
    ['a torn batch is cut off', (bytes: Uint8Array) => withByte(216, 3)(bytes).subarray(0, 280), 200, 2],
    ['garbage is cut off', (bytes: Uint8Array) => Uint8Array.from(bytes).fill(3, 200), 200, 2],
  ])('above the recovery point: %s', (_, edit, sizeBytes, endOffset) => {
    const first = written();
    first.files.crash({ type: 'process' });
    first.files.editFile(`${SEGMENT}.log`, edit);
    expect(reopen(first).directory.get('seats', 0)?.logEndOffset).toBe(endOffset);
    expect(first.files.stat(`${SEGMENT}.log`)?.size).toBe(sizeBytes);
  });
});
