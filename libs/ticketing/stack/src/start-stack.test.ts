// @module-tag long
import { execFileSync } from 'node:child_process';
import {
  chownSync,
  cpSync,
  symlinkSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { pingRedis, processStartTime, query } from '@seatlog/local-stack';
import { externalPathOf, folderOfTest, startSleeper } from '@seatlog/local-stack/testing';
import { readRunningStack, writeStackFile } from './stack-file.ts';
import { startStack } from './start-stack.ts';
import { StackFolder } from './stack-folder.ts';
import type { StackOptions, StackProgress, StackSteps } from './stack-types.ts';

const done = (): Promise<void> => Promise.resolve();
/**
 * Stops every start before the apps, which would have to be built first. An end-to-end test covers the whole stack.
 */
const abortStart = (): Promise<void> => Promise.reject(new Error('aborted by the test'));

const withSteps = (dataDirectory: string, steps: Partial<StackSteps>): StackOptions => ({
  dataDirectory,
  durable: false,
  external: { brokers: '127.0.0.1:9' },
  steps: { migrate: done, createTopics: done, seed: abortStart, ...steps },
});

const pidsIn = (dataDirectory: string): readonly number[] =>
  readdirSync(join(dataDirectory, 'processes')).map(
    (file) => (JSON.parse(readFileSync(join(dataDirectory, 'processes', file), 'utf8')) as { pid: number }).pid,
  );

describe('startStack', () => {
  it('starts brokers that sync each record', async () => {
    const dataDirectory = folderOfTest();
    const options = { ...withSteps(dataDirectory, {}), durable: true, external: {} };
    await expect(startStack(options)).rejects.toThrow('aborted by the test');
    expect(readFileSync(join(dataDirectory, 'broker-1.properties'), 'utf8')).toContain(
      'log.flush.interval.messages=1\n',
    );
  });

  it('starts and announces only the servers if it has no steps', async () => {
    const announced = new Set<string>();
    const onProgress = ({ step }: StackProgress): unknown => announced.add(step);
    await using stack = await startStack({ dataDirectory: folderOfTest(), durable: false, onProgress });
    expect([announced, stack.endpoints.apps]).toEqual([new Set(['PostgreSQL', 'Redis', 'broker']), {}]);
  });

  it('runs the steps in order when the servers are ready, and leaves nothing running if a step fails', async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    const order: string[] = [];
    const progress: StackProgress[] = [];
    let pids: readonly number[] = [];
    const options = withSteps(dataDirectory, {
      migrate: async ({ databaseUrl }) => {
        order.push('migrate');
        await query(databaseUrl, 'CREATE TABLE migrated ()');
      },
      createTopics: async ({ brokers, replicationFactor }) => {
        order.push('topics');
        expect([brokers, replicationFactor]).toEqual(['127.0.0.1:9', 1]);
        return Promise.resolve();
      },
      seed: async ({ databaseUrl, redisUrl }) => {
        order.push('seed');
        await query(databaseUrl, 'SELECT FROM migrated');
        expect(redisUrl).toMatch(/^redis:/);
        pids = pidsIn(dataDirectory);
        return abortStart();
      },
    });
    await expect(startStack({ ...options, onProgress: (one) => progress.push(one) })).rejects.toThrow(
      'aborted by the test',
    );
    expect(order.toSorted()).toEqual(['migrate', 'seed', 'topics']);
    expect(order.at(-1)).toBe('seed');
    expect(
      progress
        .filter((one) => one.state === 'done')
        .map((one) => one.step)
        .toSorted(),
    ).toEqual(['PostgreSQL', 'Redis', 'migrations', 'topics']);
    expect(progress.at(-1)).toMatchObject({ step: 'seed', state: 'failed' });
    expect(pids).toHaveLength(2);
    expect(pids.filter((pid) => processStartTime(pid) !== undefined)).toEqual([]);
    expect(existsSync(join(dataDirectory, 'stack.lock'))).toBe(false);
  });

  it('says every half minute what it is waiting for', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const dataDirectory = folderOfTest();
    const progress: StackProgress[] = [];
    const seed = (): Promise<void> => {
      vi.advanceTimersByTime(60_000);
      return abortStart();
    };
    const external = { brokers: '127.0.0.1:9', databaseUrl: 'postgres://127.0.0.1:9', redisUrl: 'redis://127.0.0.1:9' };
    const options = { ...withSteps(dataDirectory, { seed }), external };
    await expect(startStack({ ...options, onProgress: (one) => progress.push(one) })).rejects.toThrow('aborted');
    const detail = `not ready yet, still waiting. The logs are in ${join(dataDirectory, 'logs')}`;
    const waiting = { step: 'seed', state: 'started', detail };
    expect(progress.filter((one) => one.detail !== undefined)).toEqual([waiting, waiting]);
  });

  it('rejects a second stack on the same folder, and does not affect the first', async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    let second: unknown;
    let databaseWorks = false;
    const seed: StackSteps['seed'] = async ({ databaseUrl }) => {
      second = await startStack({ ...withSteps(dataDirectory, {}), fresh: true }).catch((error: unknown) => error);
      databaseWorks = (await query(databaseUrl, 'SELECT 1')).rowCount === 1;
      return abortStart();
    };
    await expect(startStack(withSteps(dataDirectory, { seed }))).rejects.toThrow('aborted by the test');
    expect(second).toMatchObject({
      code: 'FOLDER_IN_USE',
      hint: expect.stringContaining(String(process.pid)),
    });
    expect(databaseWorks).toBe(true);
  });

  it.each([
    ['a copy', false, false, 'aborted by the test'],
    ['a fresh copy', false, true, 'aborted by the test'],
    ['a copy with links to its files', true, false, 'is a copy'],
    ['a fresh copy with links to its files', true, true, 'aborted by the test'],
  ])('keeps running when %s is started', async (_, hasLinks, fresh, outcome) => {
    const [original, copy] = [join(folderOfTest(), 'stack'), join(folderOfTest(), 'copy')];
    const seed: StackSteps['seed'] = async ({ databaseUrl }) => {
      const pids = pidsIn(original);
      await query(databaseUrl, 'CHECKPOINT');
      cpSync(original, copy, { recursive: true });
      for (const name of hasLinks ? ['postgres', 'processes'] : []) {
        rmSync(join(copy, name), { recursive: true });
        symlinkSync(join(original, name), join(copy, name));
      }
      await expect(startStack({ ...withSteps(copy, {}), fresh })).rejects.toThrow(outcome);
      expect(pidsIn(original).filter(processStartTime)).toEqual(pids);
      expect(existsSync(join(original, 'postgres/postmaster.pid'))).toBe(true);
      throw new Error('the original is unchanged');
    };
    await expect(startStack(withSteps(original, { seed }))).rejects.toThrow('the original is unchanged');
  });

  it.each([false, true])('does not change the folder of a newer release (fresh: %s)', async (fresh) => {
    const folder = folderOfTest();
    writeFileSync(join(folder, 'layout.json'), '{"version":2,"brokers":1}');
    await expect(startStack({ ...withSteps(folder, {}), fresh })).rejects.toThrow('has format version 2');
    expect(readdirSync(folder)).toEqual(['layout.json']);
  });

  it('keeps the data, and deletes it if started fresh', async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    const kept: boolean[] = [];
    const migrate: StackSteps['migrate'] = async ({ databaseUrl }) => {
      kept.push((await query(databaseUrl, "SELECT to_regclass('kept') AS t")).rows[0]?.['t'] !== null);
      await query(databaseUrl, 'CREATE TABLE IF NOT EXISTS kept ()');
    };
    const options = withSteps(dataDirectory, { migrate });
    await expect(startStack(options)).rejects.toThrow('aborted by the test');
    await expect(startStack(options)).rejects.toThrow('aborted by the test');
    await expect(startStack({ ...options, fresh: true })).rejects.toThrow('aborted by the test');
    expect(kept).toEqual([false, true, false]);
  });

  describe('without its database', () => {
    function folderWithLog(records: string): string {
      const folder = folderOfTest();
      writeFileSync(join(folder, 'layout.json'), '{"version":1,"brokers":1}');
      mkdirSync(join(folder, 'broker-1/reservation-events-3'), { recursive: true });
      writeFileSync(join(folder, 'broker-1/reservation-events-3/00000000000000000000.log'), records);
      return folder;
    }

    it('starts nothing if the log has orders, also if a failed copy has left an empty folder', async () => {
      const folder = folderWithLog('an order');
      await expect(startStack(withSteps(folder, {}))).rejects.toMatchObject({ code: 'DATABASE_MISSING' });
      expect(readdirSync(folder)).toEqual(['broker-1', 'folder-inode', 'layout.json']);
      mkdirSync(join(folder, 'postgres'));
      await expect(startStack(withSteps(folder, {}))).rejects.toMatchObject({ code: 'DATABASE_MISSING' });
    });

    it('starts nothing if it had one for external brokers', async () => {
      const folder = folderOfTest();
      await expect(startStack(withSteps(folder, {}))).rejects.toThrow('aborted by the test');
      rmSync(join(folder, 'postgres'), { recursive: true });
      await expect(startStack(withSteps(folder, {}))).rejects.toMatchObject({ code: 'DATABASE_MISSING' });
    });

    it('takes the one that release 0.11.0 keeps in /var/tmp', { tags: 'root' }, async () => {
      const folder = folderOfTest();
      const visit = (statement: string): Promise<unknown> => {
        const migrate: StackSteps['migrate'] = async ({ databaseUrl }) => void (await query(databaseUrl, statement));
        return startStack({ ...withSteps(folder, { migrate }), temporary: true });
      };
      await expect(visit('CREATE TABLE kept ()')).rejects.toThrow('aborted by the test');
      onTestFinished(() => rmSync(externalPathOf(folder), { recursive: true, force: true }));
      execFileSync('mv', [join(folder, 'postgres'), externalPathOf(folder)]);
      await expect(visit('SELECT FROM kept')).rejects.toThrow('aborted by the test');
      rmSync(join(folder, 'postgres'), { recursive: true });
      await expect(startStack({ ...withSteps(folder, {}), fresh: true })).rejects.toThrow('aborted by the test');
      expect(existsSync(join(externalPathOf(folder), 'PG_VERSION'))).toBe(true);
    });

    it.each([
      ['the log is empty', '', {}],
      ['it is fresh', 'an order', { fresh: true }],
      ['it restores a backup', 'an order', { restores: true }],
      ['the database is external', 'an order', { external: { brokers: '127.0.0.1:9', databaseUrl: 'postgres://x' } }],
    ])('starts if %s', async (_, records, options) => {
      const started = startStack({ ...withSteps(folderWithLog(records), {}), temporary: true, ...options });
      await expect(started).rejects.toThrow('aborted by the test');
    });
  });

  it('leaves all files to the owner of the folder after a start as root', { tags: 'root' }, async () => {
    const folder = folderOfTest();
    chownSync(folder, 54321, 54321);
    await expect(startStack(withSteps(folder, {}))).rejects.toThrow('aborted by the test');
    const owners = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
      (name) => statSync(join(folder, name)).uid,
    );
    expect(new Set(owners)).toEqual(new Set([54321]));
  });

  it.each([false, true])('does not change a folder with other files (fresh: %s)', async (fresh) => {
    const folder = folderOfTest();
    mkdirSync(join(folder, 'processes'));
    writeFileSync(join(folder, 'processes', 'notes.json'), 'by hand');
    writeFileSync(join(folder, 'layout.json'), '{"columns":3}');
    await expect(startStack({ ...withSteps(folder, {}), fresh })).rejects.toMatchObject({
      code: 'FOLDER_NOT_OURS',
      hint: 'Use a new or an empty folder for the data.',
    });
    expect(readdirSync(folder)).toEqual(['layout.json', 'processes']);
    expect(readdirSync(join(folder, 'processes'))).toEqual(['notes.json']);
  });

  it('takes a folder that has only the file of the Finder', () => {
    const folder = folderOfTest();
    writeFileSync(join(folder, '.DS_Store'), '');
    expect(() => StackFolder.claim(folder).release()).not.toThrow();
  });

  it('reports a folder that cannot be written to', async () => {
    const file = join(folderOfTest(), 'file');
    writeFileSync(file, '');
    const options = withSteps(join(file, 'stack'), {});
    await expect(startStack(options)).rejects.toMatchObject({ code: 'FOLDER_NOT_WRITABLE' });
  });

  it('rejects data of a different number of brokers', { tags: 'long' }, async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    const options = { ...withSteps(dataDirectory, { migrate: abortStart }), external: {} };
    await expect(startStack({ ...withSteps(dataDirectory, {}) })).rejects.toThrow('aborted by the test');
    await expect(startStack({ ...options, brokers: 3 })).rejects.toMatchObject({ code: 'LAYOUT_MISMATCH' });
  });

  it('ends what a killed owner left running on the folder', { tags: 'long' }, async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    await expect(startStack(withSteps(dataDirectory, { migrate: abortStart }))).rejects.toThrow('aborted by the test');
    const leftover = await startSleeper(dataDirectory);
    await expect(startStack(withSteps(dataDirectory, { migrate: abortStart }))).rejects.toThrow('aborted by the test');
    expect(leftover.isRunning).toBe(false);
  });

  it.each([false, true])('closes its folder and its stores to other users, with temporary=%s', async (temporary) => {
    const dataDirectory = folderOfTest();
    const withoutPassword = (url: string): string => Object.assign(new URL(url), { password: '' }).href;
    const seed: StackSteps['seed'] = async ({ databaseUrl, redisUrl }) => {
      await expect(query(withoutPassword(databaseUrl), 'SELECT 1')).rejects.toThrow('password');
      await expect(pingRedis(withoutPassword(redisUrl).replace('default@', ''))).rejects.toThrow('NOAUTH');
      await Promise.all([query(databaseUrl, 'SELECT 1'), pingRedis(redisUrl)]);
      await abortStart();
    };
    await expect(startStack({ ...withSteps(dataDirectory, { seed }), temporary })).rejects.toThrow(
      'aborted by the test',
    );
    for (const name of ['.', 'postgres-secret', 'redis-secret'])
      expect(statSync(join(dataDirectory, name)).mode & 0o077, name).toBe(0);
  });

  it('stops starting when the caller cancels', async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'stack');
    const caller = new AbortController();
    const createTopics = async (): Promise<void> => {
      await expect.poll(() => pidsIn(dataDirectory)).not.toEqual([]);
      caller.abort(new Error('not needed'));
    };
    const options = { ...withSteps(dataDirectory, { createTopics }), signal: caller.signal };
    await expect(startStack(options)).rejects.toThrow('not needed');
    expect(pidsIn(dataDirectory)).toEqual([]);
  });
});

describe('stack file', () => {
  it('is found while its owner is running, but not in a copy', () => {
    const folder = folderOfTest();
    const endpoints = {
      databaseUrl: 'postgres://x',
      redisUrl: 'redis://y',
      brokers: 'z:1',
      bookingApiUrl: 'http://a',
      brokerHttpUrl: null,
      brokerHttpUrls: [],
      apps: {},
      operatorSecret: 'operator',
      doorSecret: 'door',
    };
    expect(readRunningStack(folder)).toBeUndefined();
    writeStackFile(folder, { endpoints, processes: { redis: 5 } });
    expect(readRunningStack(folder)).toMatchObject({ endpoints, owner: { pid: process.pid } });
    const file = join(folder, 'stack.json');
    const copy = folderOfTest();
    cpSync(file, join(copy, 'stack.json'));
    expect(readRunningStack(copy)).toBeUndefined();
    writeFileSync(file, readFileSync(file, 'utf8').replace(/"startTime": "[^"]+"/, '"startTime": "earlier"'));
    expect(readRunningStack(folder)).toBeUndefined();
  });
});
