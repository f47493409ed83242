// @module-tag long
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandLineOf, processStartTime } from '../process-identity.ts';
import { startSleeper } from '../testing/sleeper.ts';
import { folderOfTest } from '../testing.ts';
import { wipeDataDirectory } from '../wipe-data-directory.ts';
import { removeAbandonedClusters } from './external-clusters.ts';
import { query, startPostgres } from './start-postgres.ts';
import { createOwnedFolder, userForPostgres } from './unprivileged-user.ts';

/** Returns the child process of a server with this title. */
function childOf(server: number, title: string): number {
  const found = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .find((pid) => parentOf(pid) === server && commandLineOf(pid).includes(title));
  if (found === undefined) throw new Error(`server ${server} has no ${title}`);
  return found;
}

/** Returns -1 if the process has ended in the meantime. */
function parentOf(pid: number): number {
  try {
    const [, rest = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ');
    return Number(rest.split(' ')[1]);
  } catch {
    return -1;
  }
}

/** Also ends a suspended process. Does nothing if the process has already ended. */
function end(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // Already ended.
  }
}

describe('startPostgres', () => {
  it('copies temporary clusters from a template that has none of their data', async () => {
    const inspect = async (temporary: boolean) => {
      await using server = await startPostgres({ dataDirectory: folderOfTest(), temporary });
      // This fails if the table of another cluster is there.
      await query(server.url, 'CREATE TABLE seats ()');
      return (await query(server.url, 'SELECT system_identifier FROM pg_control_system()')).rows;
    };
    await inspect(true);
    const copied = await inspect(true);
    expect(await inspect(true)).toEqual(copied);
    expect(await inspect(false)).not.toEqual(copied);
  });

  it('serves a database with the requested name, and keeps its data after a stop, a kill and a restart', async () => {
    const folder = folderOfTest();
    const options = { dataDirectory: folder, database: 'tickets' };
    const first = await startPostgres(options);
    await query(first.url, 'CREATE TABLE seats AS SELECT 7 AS number');
    await first.process.restart();
    await query(first.url, 'INSERT INTO seats VALUES (8)');
    first.process.kill('SIGKILL');
    await first.process.exited;

    const second = await startPostgres(options);
    onTestFinished(() => second.stop());
    const { rows } = await query(second.url, 'SELECT number FROM seats ORDER BY number');
    expect(rows).toEqual([{ number: 7 }, { number: 8 }]);
    const pid = second.process.pid;
    await second.stop();
    expect(processStartTime(pid)).toBeUndefined();
  });

  it('starts after the children of a killed server have ended', { tags: 'linux' }, async () => {
    const dataDirectory = folderOfTest();
    const killed = await startPostgres({ dataDirectory, durable: false });
    const checkpointer = childOf(killed.process.pid, 'checkpointer');
    process.kill(checkpointer, 'SIGSTOP');
    onTestFinished(() => end(checkpointer));
    killed.process.kill('SIGKILL');
    await killed.process.exited;
    const starting = startPostgres({ dataDirectory, durable: false });
    await expect.poll(() => readFileSync(killed.process.logFile, 'utf8')).toContain('shared memory block');
    end(checkpointer);
    const next = await starting;
    onTestFinished(() => next.stop());
    expect((await query(next.url, 'SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
  });

  it('syncs unless durability is disabled, and listens only on loopback', async () => {
    const folder = folderOfTest();
    const setting = async (url: string, name: string): Promise<unknown> =>
      (await query(url, 'SELECT current_setting($1) AS value', [name])).rows[0]?.['value'];
    const server = await startPostgres({ dataDirectory: folder });
    expect(await setting(server.url, 'fsync')).toBe('on');
    expect(await setting(server.url, 'synchronous_commit')).toBe('on');
    expect(await setting(server.url, 'listen_addresses')).toBe('127.0.0.1');
    await server.stop();
    const fast = await startPostgres({ dataDirectory: folder, durable: false });
    onTestFinished(() => fast.stop());
    expect(await setting(fast.url, 'fsync')).toBe('off');
  });

  it('does not end a different process that has the same pid', async () => {
    const folder = folderOfTest();
    const dataDirectory = folder;
    const server = await startPostgres({ dataDirectory, durable: false });
    const file = join(dataDirectory, 'postgres/postmaster.pid');
    const content = readFileSync(file, 'utf8');
    await server.stop();
    const stranger = await startSleeper(dataDirectory, { name: 'stranger' });
    writeFileSync(file, content.replace(/^\d+/, String(stranger.pid)));
    const again = await startPostgres({ dataDirectory, durable: false });
    onTestFinished(() => again.stop());
    expect(again.process.isRunning).toBe(true);
    expect(stranger.isRunning).toBe(true);
    await stranger.stop();
  });

  it('rejects a port that is in use', async () => {
    const other = createServer();
    await once(other.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void other.close());
    const { port } = other.address() as AddressInfo;
    const dataDirectory = folderOfTest();
    await expect(startPostgres({ dataDirectory, port })).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  });

  it('stores the data elsewhere if its user has no access to the folder', { tags: 'root' }, async () => {
    const folder = folderOfTest();
    const dataDirectory = join(folder, 'closed', 'data');
    mkdirSync(dataDirectory, { recursive: true });
    chmodSync(join(folder, 'closed'), 0o700);
    const cluster = createOwnedFolder(userForPostgres(), join(dataDirectory, 'postgres'));
    expect(cluster).toMatch(/^\/var\/tmp\/seatlog-postgres-data-/);
    const server = await startPostgres({ dataDirectory, durable: false });
    expect((await query(server.url, 'SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
    await server.stop();
    expect(readFileSync(join(cluster, 'PG_VERSION'), 'utf8')).toBe('18\n');
    wipeDataDirectory(dataDirectory);
    expect(() => readFileSync(join(cluster, 'PG_VERSION'))).toThrow('ENOENT');
    expect(existsSync(`${cluster}.for`)).toBe(false);
  });

  it('removes data stored elsewhere if its folder has been deleted, when another server starts', {
    tags: 'root',
  }, async () => {
    const folder = folderOfTest();
    const closed = join(folder, 'closed');
    mkdirSync(closed);
    chmodSync(closed, 0o700);
    const dataDirectory = join(closed, 'data');
    const server = await startPostgres({ dataDirectory, durable: false });
    const cluster = createOwnedFolder(userForPostgres(), join(dataDirectory, 'postgres'));
    // The owner and the folder are gone, but the server is still running.
    rmSync(dataDirectory, { recursive: true });
    await removeAbandonedClusters();
    expect(existsSync(cluster)).toBe(false);
    expect(existsSync(`${cluster}.for`)).toBe(false);
    await server.process.exited;
  });
});
