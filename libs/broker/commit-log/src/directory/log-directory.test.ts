import { SeededRandom, MemoryFileSystem } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const ID = 'dGVzdC10b3BpYy1pZC0xMg';

function textOf(test: TestDirectory, name: string): string {
  return new TextDecoder().decode(test.files.readFile(`/logs/${name}`));
}

describe('a log directory', () => {
  it('K2: contains Kafka’s files', () => {
    const test = openTestDirectory();
    test.directory.create('seats', 3, { topicId: ID, config: test.config });
    test.append(test.log('seats', 3), testBatch({ count: 5 }), 2);
    test.log('seats', 3).updateHighWatermark(4);
    test.close();
    expect(test.files.readDirectory('/logs').map((entry) => entry.name)).toEqual([
      '.kafka_cleanshutdown',
      '.lock',
      'log-start-offset-checkpoint',
      'meta.properties',
      'recovery-point-offset-checkpoint',
      'replication-offset-checkpoint',
      'seats-3',
    ]);
    expect(textOf(test, 'meta.properties')).toMatch(
      /^#\ncluster\.id=MkU3OEVBNTcwNTJENDM2Qk\ndirectory\.id=[\w-]{22}\nnode\.id=1\nversion=1\n$/,
    );
    expect(textOf(test, '.kafka_cleanshutdown')).toBe('{"version":0,"brokerEpoch":1}');
    expect(textOf(test, 'recovery-point-offset-checkpoint')).toBe('0\n1\nseats 3 5\n');
    expect(textOf(test, 'log-start-offset-checkpoint')).toBe('0\n1\nseats 3 0\n');
    expect(textOf(test, 'replication-offset-checkpoint')).toBe('0\n1\nseats 3 4\n');
    expect(textOf(test, 'seats-3/partition.metadata')).toBe(`version: 0\ntopic_id: ${ID}\n`);
    expect(textOf(test, 'seats-3/leader-epoch-checkpoint')).toBe('0\n1\n2 0\n');
    expect(test.files.readFile('/logs/.lock')).toHaveLength(0);
  });

  it('R9: reads the high watermark from its checkpoint, limited to the range of the log', () => {
    let test = openTestDirectory();
    test.append(test.log(), testBatch({ count: 10 }));
    test.log().updateHighWatermark(7);
    test.clock.advance(5000);
    test = test.crash('process');
    expect(test.log().highWatermark).toBe(7);
    test.files.editFile('/logs/replication-offset-checkpoint', () => new TextEncoder().encode('0\n1\nseats 0 99\n'));
    test = test.crash('process');
    expect(test.log().highWatermark).toBe(10);
  });

  it('preserves the checkpoint entries of partitions that are not loaded', () => {
    let test = openTestDirectory();
    test.append(test.log('a'), testBatch({ count: 3 }));
    test.append(test.log('b'), testBatch({ count: 4 }));
    test = test.restart({ load: false });
    expect(test.directory.unloadedPartitions().map((found) => found.topic)).toEqual(['a', 'b']);
    expect(test.directory.load('a', 0, test.config)?.logEndOffset).toBe(3);
    expect(test.directory.load('c', 0, test.config)).toBeNull();
    test = test.restart({ load: true });
    expect(textOf(test, 'recovery-point-offset-checkpoint')).toBe('0\n2\na 0 3\nb 0 4\n');
    expect([test.directory.hadCleanShutdown, test.log('b').logEndOffset]).toEqual([true, 4]);
  });

  it('KAFKA-15375: writes no clean shutdown marker if an unclean start did not load everything', () => {
    let test = openTestDirectory();
    test.append(test.log(), testBatch());
    test = test.crash('process', { load: false });
    test.close();
    expect(test.files.stat('/logs/.kafka_cleanshutdown')).toBeNull();
  });

  it('F24: has no previous broker epoch if a partition is missing after a clean shutdown', () => {
    let test = openTestDirectory();
    for (const topic of ['empty', 'full']) test.log(topic);
    test.append(test.log('full'), testBatch({ count: 3 }));
    test = test.restart();
    expect(test.directory.previousBrokerEpoch).toBe(1);
    test.close();
    const remove = (name: string): void => {
      for (const file of test.files.readDirectory(`/logs/${name}`)) {
        test.files.unlink(`/logs/${name}/${file.name}`);
      }
      test.files.removeDirectory(`/logs/${name}`);
    };
    remove('empty-0');
    test = openTestDirectory({ files: test.files });
    expect(test.directory.previousBrokerEpoch).toBe(1);
    test.close();
    remove('full-0');
    test = openTestDirectory({ files: test.files });
    expect([test.directory.hadCleanShutdown, test.directory.previousBrokerEpoch]).toEqual([true, null]);
  });

  it('F24: does not report a deleted partition as missing', () => {
    let test = openTestDirectory();
    test.append(test.log('a'), testBatch({ count: 3 }));
    test.directory.delete('a', 0);
    test = test.restart();
    expect(test.directory.previousBrokerEpoch).toBe(1);
  });

  it('F11: can be opened by one process at a time, and again after a crash', () => {
    const test = openTestDirectory();
    expect(() => openTestDirectory({ files: test.files })).toThrow(
      expect.objectContaining({
        code: 'LOG_DIRECTORY_LOCKED',
        message: expect.stringContaining('/logs is in use'),
      }),
    );
    test.crash('process').restart().close();
  });

  it.each([
    ['cluster', { clusterId: 'YW5vdGhlci1jbHVzdGVyLQ' }, 'belongs to cluster.id MkU3OEVBNTcwNTJENDM2Qk'],
    ['node', { nodeId: 2 }, 'belongs to node.id 1'],
  ])('F12: of another %s is rejected and stays unchanged', (_, changes, message) => {
    const test = openTestDirectory();
    test.append(test.log(), testBatch());
    test.close();
    const before = snapshotOf(test.files);
    expect(() => openTestDirectory({ files: test.files, ...changes })).toThrow(
      expect.objectContaining({ code: 'LOG_DIRECTORY_FOREIGN', message: expect.stringContaining(message) }),
    );
    expect(snapshotOf(test.files)).toEqual(before);
    expect(openTestDirectory({ files: test.files }).directory.hadCleanShutdown).toBe(true);
  });

  it('F12: with an incomplete meta.properties is rejected', () => {
    const test = openTestDirectory();
    test.close();
    test.files.editFile('/logs/meta.properties', () => new TextEncoder().encode('version=1\n'));
    expect(() => openTestDirectory({ files: test.files })).toThrow(/does not name a cluster.id and a node.id/);
  });

  it('keeps a meta.properties written by Kafka, with its directory.id', () => {
    const files = new MemoryFileSystem({ random: new SeededRandom(1) });
    files.makeDirectory('/logs');
    const kafkas =
      '#\n#Sun Nov 29 20:00:00 UTC 2026\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk\nversion=1\ndirectory.id=abcdefghijklmnopqrstuw\nnode.id=1\n';
    files.editFile('/logs/meta.properties', () => new TextEncoder().encode(kafkas));
    const test = openTestDirectory({ files });
    expect(test.directory.directoryId).toBe('abcdefghijklmnopqrstuw');
    expect(textOf(test, 'meta.properties')).toBe(kafkas);
  });
});

describe('partitions', () => {
  it('F46: can be created and deleted with every valid name, and with no other', () => {
    const test = openTestDirectory();
    for (const topic of ['...', 'a.b', '-', 'x'.repeat(249), 'seats-1']) {
      test.append(test.log(topic), testBatch());
      test.directory.delete(topic, 0);
      expect(test.directory.get(topic, 0)).toBeUndefined();
    }
    for (const topic of ['..', 'a/b', '']) {
      const code = expect.objectContaining({ code: 'PARTITION_NAME_INVALID', kafkaErrorCode: 17 });
      expect(() => test.log(topic)).toThrow(code);
      expect(() => test.directory.delete(topic, 0)).toThrow(code);
    }
    expect(test.files.readDirectory('/').map((entry) => entry.name)).toEqual(['logs']);
  });

  it('disappear immediately when deleted and from the disk later, so that the name can be reused', () => {
    const test = openTestDirectory({ config: { fileDeleteDelayMs: 1000 } });
    const log = test.log();
    test.append(log, testBatch({ count: 9 }));
    const outcomes: (string | undefined)[] = [];
    log.append(testBatch(), 0, (error) => outcomes.push(error?.code));
    test.directory.delete('seats', 0);
    expect(outcomes).toEqual(['LOG_CLOSED']);
    test.turns.endAll();
    expect(test.log().logEndOffset).toBe(0);
    const directories = (): string[] =>
      test.files
        .readDirectory('/logs')
        .map((entry) => entry.name)
        .filter((name) => name.startsWith('seats'));
    expect(directories()).toEqual(['seats-0', expect.stringMatching(/^seats-0\.[0-9a-f]{32}-delete$/)]);
    test.clock.advance(1000);
    expect(directories()).toEqual(['seats-0']);
    expect(test.failures, 'a deletion is not reported as a failure').toEqual([]);
  });

  it('do not start to write leader epochs after their deletion, when the directory may belong to a new partition', () => {
    const test = openTestDirectory();
    test.files.completions = 'held';
    const topics = ['a', 'b', 'c', 'd'];
    for (const topic of topics) test.log(topic).assignLeaderEpoch(7, 0);
    for (const topic of topics) test.directory.delete(topic, 0);
    // The writes of the other two were in flight.
    const recreated = topics.slice(2);
    for (const topic of recreated) test.log(topic);
    while (test.files.heldCompletions.length > 0) test.files.deliverAll();
    const written = recreated.filter((topic) => test.files.stat(`/logs/${topic}-0/leader-epoch-checkpoint`) !== null);
    expect([written, test.events]).toEqual([[], []]);
  });

  it('F13: are deleted by the next start if a crash prevented that; stray and unknown directories are kept', () => {
    let test = openTestDirectory();
    test.append(test.log('gone'), testBatch());
    test.append(test.log('stray'), testBatch());
    test.directory.delete('gone', 0);
    test.directory.markStray('stray', 0);
    test.files.makeDirectory('/logs/photos');
    test = test.crash('process');
    test.clock.advance(0);
    const names = test.files.readDirectory('/logs').filter((entry) => entry.type === 'directory');
    expect(names.map((entry) => entry.name)).toEqual([
      'photos',
      expect.stringMatching(/^stray-0\.[0-9a-f]{32}-stray$/),
    ]);
    expect(test.events.filter((event) => event.level === 'warn')).toHaveLength(2);
    expect([...test.directory.partitions()]).toEqual([]);
  });

  it('cannot be created twice', () => {
    const test = openTestDirectory();
    const { config } = test;
    test.log();
    expect(() => test.directory.create('seats', 0, { topicId: null, config })).toThrow(
      expect.objectContaining({ code: 'PARTITION_EXISTS' }),
    );
  });

  it('store the topic id that they were created for', () => {
    let test = openTestDirectory();
    test.directory.create('seats', 0, { topicId: ID, config: test.config });
    expect(test.log().topicId).toBe(ID);
    test = test.restart({ load: false });
    expect(test.directory.unloadedPartitions()).toEqual([{ topic: 'seats', partition: 0, topicId: ID }]);
    test.files.editFile('/logs/seats-0/partition.metadata', () => new TextEncoder().encode('version: 0\ntopic_'));
    test = test.restart({ load: false });
    expect(test.directory.unloadedPartitions()).toEqual([{ topic: 'seats', partition: 0, topicId: null }]);
  });

  it('leave no timers when the directory is closed', () => {
    const test = openTestDirectory({ config: { segmentBytes: 150, flushMs: 1000 } });
    for (let round = 0; round < 4; round += 1) test.append(test.log(), testBatch());
    test.log().updateHighWatermark(4);
    test.log().deleteRecordsBefore(2);
    test.append(test.log('other'), testBatch());
    test.directory.delete('other', 0);
    test.close();
    expect(test.clock.pending).toBe(0);
  });
});

function snapshotOf(files: MemoryFileSystem, directory = '/logs'): Record<string, string> {
  const found: Record<string, string> = {};
  for (const { name, type } of files.readDirectory(directory)) {
    const path = `${directory}/${name}`;
    if (type === 'directory') Object.assign(found, snapshotOf(files, path));
    else found[path] = Buffer.from(files.readFile(path)).toString('hex');
  }
  return found;
}

describe('the directory of another topic', () => {
  const OTHER_ID = 'b3RoZXItdG9waWMtaWQtMQ';

  it.each([ID, null])('F46: is neither taken over nor removed on a disk that ignores case (id %s)', (topicId) => {
    const test = openTestDirectory({ files: new MemoryFileSystem({ ignoresCase: true }) });
    const { directory, config } = test;
    expect(directory.ignoresCase).toBe(true);
    test.append(directory.create('seats', 0, { topicId, config }), testBatch({ count: 3 }));
    expect(() => directory.create('Seats', 0, { topicId: OTHER_ID, config })).toThrow('directory of another topic');
    directory.delete('Seats', 0);
    directory.markStray('Seats', 0);
    expect(test.crash('process').log()).toMatchObject({ topicId, logEndOffset: 3 });
  });

  it('is a separate one on a disk that respects case', () => {
    const test = openTestDirectory();
    expect(test.directory.ignoresCase).toBe(false);
    test.append(test.log('seats'), testBatch({ count: 3 }));
    expect(test.log('Seats').logEndOffset).toBe(0);
  });

  it('gives no records to a new topic of the same name, if its deletion has failed', () => {
    const test = openTestDirectory();
    const { directory, config, files } = test;
    test.append(directory.create('seats', 0, { topicId: ID, config }), testBatch({ count: 3 }));
    files.fault = ({ name }) => (name === 'rename' ? { code: 'ENOSPC' } : undefined);
    expect(() => directory.delete('seats', 0)).toThrow('injected fault');
    files.fault = () => undefined;
    directory.create('seats', 0, { topicId: OTHER_ID, config });
    expect(test.crash('process').log()).toMatchObject({ topicId: OTHER_ID, logEndOffset: 0 });
  });
});

describe('the leader epochs that appends add to many partitions', () => {
  const partitions = [0, 1, 2, 3];
  const saved = (test: TestDirectory): number[] =>
    partitions.filter((index) => test.files.stat(`/logs/seats-${index}/leader-epoch-checkpoint`) !== null);

  function afterFirstAppends(): TestDirectory {
    const test = openTestDirectory();
    for (const index of partitions) test.append(test.log('seats', index), testBatch({ count: 1 }), 7);
    return test;
  }

  it('are written one after another, and the rest at the shutdown', () => {
    const test = afterFirstAppends();
    expect(saved(test)).toEqual([0]);
    test.clock.advance(200);
    expect(saved(test)).toEqual([0, 1, 2]);
    test.close();
    expect(saved(test)).toEqual(partitions);
    const { changes } = test.files;
    test.clock.advance(1000);
    expect(test.files.changes).toBe(changes);
  });

  it('are read from the batches after a crash, without a warning', () => {
    const test = afterFirstAppends().crash('process');
    expect(test.log('seats', 3).leaderEpochs).toEqual([{ epoch: 7, startOffset: 0 }]);
    expect(test.events.filter(({ level }) => level !== 'info')).toEqual([]);
  });
});
