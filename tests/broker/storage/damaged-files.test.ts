// @module-tag long
import { until } from '@seatlog/local-stack';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  closeSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { longUnless } from '../../long-run.ts';
import { AckedJournal, READ_TIMEOUT_MS, readAll, readUpTo, type StoredRecord } from './acked-journal.ts';
import { batchPositions, BrokerOnDisk } from './broker-on-disk.ts';

const ENDS = ['stop', 'crash'] as const;
const TOPIC = 'seats';
const RECORDS = 60;

async function written(partitions = 1, properties: Readonly<Record<string, string>> = {}) {
  const broker = await BrokerOnDisk.start({ properties });
  await broker.createTopic(TOPIC, partitions);
  const journals = Array.from({ length: partitions }, (_, at) => new AckedJournal(broker.client, TOPIC, at));
  const written = await Promise.all(journals.map((journal) => journal.write(RECORDS)));
  expect(written).toEqual(journals.map(() => true));
  const [first, ...rest] = journals;
  if (first === undefined) throw new Error('the topic needs at least one partition');
  return { broker, journal: first, journals: [first, ...rest] };
}

function flipByte(path: string, position: number): void {
  const byte = readFileSync(path)[position] ?? 0;
  const file = openSync(path, 'r+');
  writeSync(file, Uint8Array.of(byte ^ 0xff), 0, 1, position);
  closeSync(file);
}

describe('F3: corruption in a sealed segment', () => {
  /** Corrupts the second batch of the second segment. Returns the number of records before it. */
  function corruptBatch(broker: BrokerOnDisk): number {
    const [, sealed = ''] = broker.files(TOPIC, 0, '.log');
    const [, second = 0, third = 0] = batchPositions(readFileSync(sealed));
    flipByte(sealed, (second + third) >> 1);
    return Number(/(\d{20})\.log$/.exec(sealed)?.[1]) + 1;
  }

  async function expectOtherPartitionWorks(broker: BrokerOnDisk, other: AckedJournal | undefined): Promise<void> {
    expect(await other?.write(5)).toBe(true);
    expect(await other?.differences()).toEqual([]);
    expect(await broker.isHealthy()).toBe(true);
  }

  // Disables the tail cache, because it would serve recent records from memory.
  const fromDisk = { 'seatlog.log.tail.cache.bytes': '0', 'seatlog.fetch.zero.copy': 'false' };

  it.each(['at rest', 'live'] as const)(
    '%s, without zero-copy: never serves the corrupt bytes, and continues to serve other partitions',
    async (when) => {
      const { broker, journal, journals } = await written(2, fromDisk);
      const { pid } = broker.server.process;
      if (when === 'at rest') await broker.end('stop');
      const validRecords = corruptBatch(broker);
      if (when === 'at rest') await broker.restart();

      let records: readonly StoredRecord[] = [];
      const isDone = (received: readonly StoredRecord[]): boolean => (records = received).length > validRecords;
      const reading = readUpTo(broker.client, { topic: TOPIC, partition: 0 }, isDone, READ_TIMEOUT_MS);
      await expect(reading).rejects.toMatchObject({ code: 'CORRUPT_MESSAGE' });
      expect(records).toEqual(journal.acked.slice(0, validRecords));
      expect(broker.output()).toContain('batch with bad checksum');
      await expectOtherPartitionWorks(broker, journals[1]);
      if (when === 'live') expect(broker.server.process.pid).toBe(pid);
    },
  );

  it('after the recovery point of a killed broker: truncates the log there and logs a warning', async () => {
    const { broker, journal, journals } = await written(2);
    await broker.crash();
    const validRecords = corruptBatch(broker);
    await broker.restart();
    expect(await readAll(broker.client, journal)).toEqual(journal.acked.slice(0, validRecords));
    expect(broker.output()).toContain(`offset ${validRecords} (batch with bad checksum)`);
    await expectOtherPartitionWorks(broker, journals[1]);
  });
});

describe('F4: index files', () => {
  const edits: readonly (readonly [string, (path: string) => void])[] = [
    ['zeroed', (path) => writeFileSync(path, new Uint8Array(statSync(path).size))],
    ['cut within an entry', (path) => truncateSync(path, Math.floor(statSync(path).size / 2) + 3)],
    ['missing', (path) => rmSync(path)],
    ['ahead of the log', (path) => writeFileSync(path, new Uint8Array(96).fill(0x7f), { flag: 'a' })],
  ];

  for (const how of ENDS) {
    it(
      `zeroed, cut, missing or ahead after a ${how}: each offset and timestamp is still found`,
      longUnless(how === 'crash'),
      async () => {
        const { broker, journals } = await written(edits.length);
        await broker.end(how);
        for (const [partition, [, edit]] of edits.entries()) {
          const indexes = [
            ...broker.files(TOPIC, partition, '.index'),
            ...broker.files(TOPIC, partition, '.timeindex'),
          ];
          expect(indexes.length).toBeGreaterThan(6);
          for (const path of indexes) edit(path);
        }
        await broker.restart();
        for (const [partition, [name]] of edits.entries()) {
          const journal = journals[partition];
          if (journal === undefined) throw new Error('missing journal');
          expect(await journal.differences(), name).toEqual([]);
          for (let from = 1; from < RECORDS; from += 7) {
            const position = { topic: TOPIC, partition, from };
            const [first] = await readUpTo(broker.client, position, (all) => all.length > 0, READ_TIMEOUT_MS);
            expect(first, `${name}, from ${from}`).toEqual(journal.acked[from]);
            const at = await broker.client
              .admin()
              .listOffsets([{ topic: TOPIC, partition }], journal.timestampOf(from));
            expect(at[0]?.offset, `${name}, at the timestamp of ${from}`).toBe(from);
          }
        }
      },
    );
  }
});

describe('F13: leftovers', () => {
  it('are completed, deleted or marked as stray, and unknown files are kept', async () => {
    const { broker, journal } = await written();
    await broker.crash();
    const folder = broker.partitionFolder(TOPIC);
    const [firstSegment = ''] = broker.files(TOPIC, 0, '.log');
    const dropped = [
      '00000000000000009999.log.deleted',
      '00000000000000009999.log.cleaned',
      'leader-epoch-checkpoint.tmp',
    ];
    for (const name of dropped) writeFileSync(join(folder, name), 'half of something');
    // An interrupted compaction that removed nothing. Its last file has already been renamed.
    copyFileSync(firstSegment, `${firstSegment}.swap`);
    writeFileSync(join(folder, 'notes.txt'), 'by hand');
    const plant = (name: string): string => {
      mkdirSync(join(broker.logDirectory, name));
      writeFileSync(join(broker.logDirectory, name, 'anything'), name);
      return name;
    };
    const removed = plant(`${TOPIC}-7.${'0'.repeat(32)}-delete`);
    const unknown = plant('not a partition');
    const stray = plant('gone-3');

    await broker.restart();
    // Polls, because the broker briefly creates one of these files again when it writes the new leader epoch.
    const leftovers = [...dropped, `${basename(firstSegment)}.swap`];
    await expect.poll(() => readdirSync(folder).filter((name) => leftovers.includes(name))).toEqual([]);
    expect(readFileSync(join(folder, 'notes.txt'), 'utf8')).toBe('by hand');
    await until('the deleted partition removed', () => !existsSync(join(broker.logDirectory, removed)));
    expect(readFileSync(join(broker.logDirectory, unknown, 'anything'), 'utf8')).toBe(unknown);
    const strays = () => readdirSync(broker.logDirectory).filter((name) => name.startsWith(stray));
    await until('the stray partition renamed', () => !strays().includes(stray));
    const kept = strays();
    expect(kept).toEqual([expect.stringMatching(/^gone-3\.[0-9a-f]{32}-stray$/)]);
    expect(readFileSync(join(broker.logDirectory, kept[0] ?? '', 'anything'), 'utf8')).toBe(stray);
    expect(await journal.differences()).toEqual([]);
    expect(await journal.write(5)).toBe(true);
    expect(await journal.differences()).toEqual([]);
  });
});
