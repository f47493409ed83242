// @module-tag long
/** A broker process that runs out of disk space or of open files, and is not restarted to get over it. */
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { until } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { AckedJournal, createTestClient, ONE_RETRY } from './acked-journal.ts';
import { BrokerOnDisk, brokerCommand, mount } from './broker-on-disk.ts';

const healthOf = (broker: BrokerOnDisk): Promise<{ state?: string }> =>
  fetch(`${broker.server.httpUrl}/healthz`).then(
    (response) => response.json() as Promise<{ state: string }>,
    () => ({}),
  );

/** Takes the last free block. */
function fill(disk: string): void {
  expect(() => {
    for (;;) appendFileSync(join(disk, 'other-program'), new Uint8Array(4096));
  }).toThrow(/ENOSPC/);
}

/** Starts the broker, which does not become ready. */
async function restartUnready(broker: BrokerOnDisk): Promise<void> {
  broker.restart().catch(() => {});
  await until('the broker serves requests', async () => (await healthOf(broker)).state === 'running');
}

describe('F7: a disk without a free block', { tags: 'tmpfs' }, () => {
  it('lets the broker start and serve reads, refuses a new topic, and recovers when a topic is deleted', async () => {
    const disk = mount(join(folderOfTest(), 'disk'), '-t', 'tmpfs', '-o', 'size=8m', 'tmpfs');
    const broker = await BrokerOnDisk.start({ logDirectory: join(disk, 'broker-1') });
    await broker.createTopic('seats', 1);
    await broker.createTopic('large', 1, { 'segment.bytes': '1048576' });
    const seats = new AckedJournal(broker.client, 'seats');
    await seats.write(5);
    await new AckedJournal(broker.client, 'large').write(1000, { fillerBytes: 200_000, ...ONE_RETRY });
    await broker.crash();
    fill(disk);

    await restartUnready(broker);
    await until('the full disk is reported', async () => 'diskFull' in (await healthOf(broker)));
    expect(await broker.isHealthy()).toBe(false);
    expect(await seats.differences()).toEqual([]);
    await expect(broker.createTopic('new', 1)).rejects.toThrow(/does not fit: the disk of broker 1 is full/);

    fill(disk);
    await broker.client.admin().deleteTopics(['large']);
    await until('the broker is ready', () => broker.isHealthy());
    expect(await seats.write(5)).toBe(true);
    expect(await seats.differences()).toEqual([]);
  });

  it('keeps a first start waiting until there is space', async () => {
    const disk = mount(join(folderOfTest(), 'disk'), '-t', 'tmpfs', '-o', 'size=4m', 'tmpfs');
    const broker = await BrokerOnDisk.start({ logDirectory: join(disk, 'broker-1') });
    await broker.crash();
    rmSync(broker.logDirectory, { recursive: true });
    writeFileSync(join(disk, 'other-program'), randomBytes(1024));
    fill(disk);
    const started = broker.restart();
    await until('the full disk is reported', async () => 'diskFull' in (await healthOf(broker)));
    rmSync(join(disk, 'other-program'));
    await started;
    await broker.createTopic('seats', 1);
    expect(await new AckedJournal(broker.client, 'seats').write(1)).toBe(true);
  });
});

describe('F10: a low limit of open files', { tags: 'prlimit' }, () => {
  const setLimit = ({ pid }: BrokerOnDisk, files: number) =>
    execFileSync('prlimit', [`--pid=${pid}`, `--nofile=${files}:`]);

  it('refuses partitions that do not fit, and lets an operator in beside idle connections', async () => {
    const broker = await BrokerOnDisk.start();
    setLimit(broker, 256);
    const admin = broker.client.admin();
    const tryLarge = () => admin.createTopics([{ name: 'large', partitions: 300 }], { validateOnly: true });
    await until('the controller knows the limit', () =>
      tryLarge().then(
        () => false,
        () => true,
      ),
    );
    await expect(broker.createTopic('large', 300)).rejects.toThrow(/limit of open files leaves room for \d+/);
    await broker.createTopic('seats', 100);

    const [host = '', port] = broker.server.address.split(':');
    const sockets = Array.from({ length: 300 }, () =>
      connect(Number(port), host)
        .on('error', () => {})
        .resume(),
    );
    onTestFinished(() => sockets.forEach((socket) => void socket.destroy()));
    await until('connections are refused', () => sockets.some((socket) => socket.destroyed));
    await using operator = createTestClient(broker.server.address);
    await operator.admin().deleteTopics(['seats']);
    expect(await operator.admin().listTopics()).toEqual([]);
    expect(broker.output()).not.toContain('EMFILE');
  });

  it('opens the partitions that it could not load once another topic is deleted', async () => {
    const broker = await BrokerOnDisk.start();
    await broker.createTopic('large', 100);
    await broker.createTopic('seats', 10);
    const last = new AckedJournal(broker.client, 'seats', 9);
    await last.write(3);
    await broker.end('stop');
    const limited = spawn('prlimit', ['--nofile=128', ...brokerCommand(broker.propertiesFile)], { stdio: 'ignore' });
    onTestFinished(() => void limited.kill('SIGKILL'));
    await until('the lack of files is reported', async () => 'outOfFiles' in (await healthOf(broker)));
    expect(await broker.isHealthy()).toBe(false);
    await using operator = createTestClient(broker.server.address);
    await operator.admin().deleteTopics(['large']);
    await until('the broker is ready', () => broker.isHealthy());
    expect(await last.write(3)).toBe(true);
    expect(await last.differences()).toEqual([]);
  });
});
