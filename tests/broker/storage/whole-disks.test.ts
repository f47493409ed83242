// @module-tag long
/**
 * Tests with their own file systems: one that fills up, and one whose device is copied to simulate a power failure.
 */
import { until } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { execFileSync } from 'node:child_process';
import { copyFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { AckedJournal, ONE_RETRY } from './acked-journal.ts';
import { BrokerOnDisk, mount } from './broker-on-disk.ts';

const TOPIC = 'seats';

describe('F7: a full disk', { tags: 'tmpfs' }, () => {
  it('rejects appends, serves reads, and recovers when there is free space', async () => {
    const disk = mount(join(folderOfTest(), 'disk'), '-t', 'tmpfs', '-o', 'size=16m', 'tmpfs');
    const ballast = join(disk, 'ballast');
    writeFileSync(ballast, new Uint8Array(4 * 1024 * 1024));
    const logDirectory = join(disk, 'broker-1');
    const broker = await BrokerOnDisk.start({ logDirectory });
    await broker.createTopic(TOPIC, 1, { 'segment.bytes': '4194304' });
    const journal = new AckedJournal(broker.client, TOPIC);
    const { pid } = broker.server.process;

    const fillerBytes = 200_000;
    expect(await journal.write(1000, { fillerBytes, ...ONE_RETRY })).toBe(false);
    expect(journal.acked.length).toBeGreaterThan(10);
    expect(journal.errorCodes).toEqual(['KAFKA_STORAGE_ERROR']);
    expect(await journal.differences()).toEqual([]);

    rmSync(ballast);
    expect(await journal.write(5, { fillerBytes })).toBe(true);
    expect(await journal.differences()).toEqual([]);
    expect(await broker.isHealthy()).toBe(true);
    expect(broker.server.process.pid).toBe(pid);

    await broker.end('crash');
    await broker.restart();
    expect(await journal.differences()).toEqual([]);
  });
});

const IMAGE_BYTES = 64 * 1024 * 1024;
const RECORDS = 60;

describe('F2: a power failure', { tags: 'ext4' }, () => {
  it('loses no acknowledged record if each is synced before its acknowledgement', async () => {
    const folder = folderOfTest();
    const image = join(folder, 'image');
    writeFileSync(image, '');
    truncateSync(image, IMAGE_BYTES);
    execFileSync('mkfs.ext4', ['-q', '-F', image]);
    // Disables periodic commits. The device then contains only what was synced, and the copy is consistent.
    const device = mount(join(folder, 'device'), '-o', 'loop,commit=300', image);
    const properties = { 'log.flush.interval.messages': '1' };
    const broker = await BrokerOnDisk.start({ properties, logDirectory: join(device, 'broker-1') });
    await broker.createTopic(TOPIC, 1);
    const journal = new AckedJournal(broker.client, TOPIC);
    const writing = journal.write(10 * RECORDS, { deliveryTimeoutMs: 5000, requestTimeoutMs: 4000 });
    await until('some acknowledged records', () => journal.acked.length >= RECORDS);

    // The broker is paused during a write while the device is copied. It is killed afterwards.
    broker.server.process.kill('SIGSTOP');
    const copy = join(folder, 'copy');
    copyFileSync(image, copy);
    await broker.crash();
    await writing;
    expect(journal.acked.length).toBeLessThan(10 * RECORDS);

    const recoveredDisk = mount(join(folder, 'found'), '-o', 'loop', copy);
    const recovered = await BrokerOnDisk.start({ properties, logDirectory: join(recoveredDisk, 'broker-1') });
    journal.useClient(recovered.client);
    expect(await journal.differences()).toEqual([]);
    expect(await journal.write(5)).toBe(true);
    expect(await journal.differences()).toEqual([]);
  });
});
