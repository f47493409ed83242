// @module-tag long
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandLineOf, processStartTime } from '../process-identity.ts';
import { startSleeper } from '../testing/sleeper.ts';
import { folderOfTest } from '../testing.ts';
import { adoptExternalCluster, externalPathOf, findExternalCluster } from './external-clusters.ts';
import { copyCluster } from './postgres-cluster.ts';
import { query, startPostgres } from './start-postgres.ts';
import { changeOwner, NOBODY } from './unprivileged-user.ts';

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

/** Starts a server, adds a row, and returns the number of rows. */
async function visit(dataDirectory: string): Promise<number | null> {
  await using server = await startPostgres({ dataDirectory, durable: false, temporary: true });
  await query(server.url, 'CREATE TABLE IF NOT EXISTS visits ()');
  await query(server.url, 'INSERT INTO visits DEFAULT VALUES');
  return (await query(server.url, 'SELECT FROM visits')).rowCount;
}

function privateFolder(): string {
  const folder = folderOfTest();
  chmodSync(folder, 0o700);
  return folder;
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

  it('asks for its password, also in a cluster that had none or another one, and keeps the data', async () => {
    const options = { dataDirectory: privateFolder(), durable: false, temporary: true };
    await visit(options.dataDirectory);
    for (const password of ['the-first-password', 'the-first-password', "the/second'password"]) {
      await using server = await startPostgres({ ...options, password });
      expect((await query(server.url, 'SELECT FROM visits')).rowCount).toBe(1);
      const guess = Object.assign(new URL(server.url), { password: 'guessed' }).href;
      await expect(query(guess, 'SELECT 1')).rejects.toMatchObject({ code: '28P01' });
      expect(commandLineOf(server.process.pid) + server.process.logTail()).not.toContain(password);
    }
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

  it('ends an orphan that only its postmaster.pid names', async () => {
    const dataDirectory = folderOfTest();
    await using orphan = await startPostgres({ dataDirectory, durable: false, temporary: true });
    rmSync(join(dataDirectory, 'processes'), { recursive: true });
    expect(await visit(dataDirectory)).toBe(1);
    expect(orphan.process.isRunning).toBe(false);
  });

  it('keeps the database below a private folder, and has it after a rename and a copy', async () => {
    const folder = privateFolder();
    await (await startPostgres({ dataDirectory: join(folder, 'first'), durable: false })).stop();
    expect(await visit(join(folder, 'first'))).toBe(1);
    renameSync(join(folder, 'first'), join(folder, 'renamed'));
    expect(await visit(join(folder, 'renamed'))).toBe(2);
    cpSync(join(folder, 'renamed'), join(folder, 'copy'), { recursive: true });
    chmodSync(join(folder, 'copy/postgres'), 0o777);
    expect(await visit(join(folder, 'copy'))).toBe(3);
    expect(await visit(join(folder, 'renamed'))).toBe(3);
  });

  it('runs as the owner of the data directory, even if that user has no name', { tags: 'root' }, async () => {
    const dataDirectory = privateFolder();
    chownSync(dataDirectory, 54321, 54321);
    await (await startPostgres({ dataDirectory, durable: false })).stop();
    const cluster = join(dataDirectory, 'postgres');
    const owners = readdirSync(cluster, { recursive: true, encoding: 'utf8' }).map(
      (name) => statSync(join(cluster, name)).uid,
    );
    expect(new Set(owners)).toEqual(new Set([54321]));
  });

  it('does not replace a damaged database', async () => {
    const dataDirectory = folderOfTest();
    await visit(dataDirectory);
    rmSync(join(dataDirectory, 'postgres/PG_VERSION'));
    await expect(visit(dataDirectory)).rejects.toThrow('PG_VERSION');
    writeFileSync(join(dataDirectory, 'postgres/PG_VERSION'), '18\n');
    expect(await visit(dataDirectory)).toBe(2);
  });
});

describe('a database that release 0.11.0 keeps in /var/tmp', { tags: 'root' }, () => {
  /** The database has one row. */
  async function folderOfRelease(): Promise<{ dataDirectory: string; external: string }> {
    const dataDirectory = join(privateFolder(), 'data');
    await visit(dataDirectory);
    const external = externalPathOf(dataDirectory);
    onTestFinished(() => rmSync(external, { recursive: true, force: true }));
    copyCluster(join(dataDirectory, 'postgres'), external);
    changeOwner(external, NOBODY);
    rmSync(join(dataDirectory, 'postgres'), { recursive: true });
    writeFileSync(join(dataDirectory, 'broker-1.properties'), `node.id=1\nlog.dirs=${dataDirectory}/broker-1\n`);
    return { dataDirectory, external };
  }

  async function adoptAndVisit(dataDirectory: string): Promise<number | null> {
    await adoptExternalCluster(dataDirectory, () => undefined);
    return visit(dataDirectory);
  }

  it('has the name that the release gave it', () => {
    expect(externalPathOf('/root/seatlog/.data/3-nodes')).toBe('/var/tmp/seatlog-postgres-data-69364ede49458ddf');
  });

  it('is copied into its data directory, and stays', async () => {
    const { dataDirectory, external } = await folderOfRelease();
    rmSync(join(dataDirectory, 'broker-1.properties'));
    expect(await adoptAndVisit(dataDirectory)).toBe(2);
    expect(existsSync(external)).toBe(true);
    expect(await visit(dataDirectory)).toBe(3);
  });

  it('does not come back when the database that was copied from it is lost', async () => {
    const { dataDirectory } = await folderOfRelease();
    await adoptAndVisit(dataDirectory);
    rmSync(join(dataDirectory, 'postgres'), { recursive: true });
    expect(findExternalCluster(dataDirectory)).toBeUndefined();
  });

  it('is found after a rename, even if a new data directory has used the former path', async () => {
    const { dataDirectory } = await folderOfRelease();
    renameSync(dataDirectory, `${dataDirectory}-renamed`);
    expect(await adoptAndVisit(dataDirectory)).toBe(1);
    expect(await adoptAndVisit(`${dataDirectory}-renamed`)).toBe(2);
  });

  it('belongs to the original, and not to a copy of its data directory', async () => {
    const { dataDirectory } = await folderOfRelease();
    cpSync(dataDirectory, `${dataDirectory}-copy`, { recursive: true });
    expect(findExternalCluster(`${dataDirectory}-copy`)).toBeUndefined();
  });

  it('is still there for a renamed original after its copy has started', async () => {
    const { dataDirectory } = await folderOfRelease();
    cpSync(dataDirectory, `${dataDirectory}-copy`, { recursive: true });
    renameSync(dataDirectory, `${dataDirectory}-renamed`);
    expect(await adoptAndVisit(`${dataDirectory}-copy`)).toBe(2);
    expect(await adoptAndVisit(`${dataDirectory}-renamed`)).toBe(2);
  });

  it('is reported and kept if the data directory has a database too', async () => {
    const { dataDirectory, external } = await folderOfRelease();
    copyCluster(external, join(dataDirectory, 'postgres'));
    const details: string[] = [];
    await adoptExternalCluster(dataDirectory, (detail) => details.push(detail));
    expect(details).toEqual([expect.stringContaining(`a second database in ${external}`)]);
    expect(existsSync(join(external, 'PG_VERSION'))).toBe(true);
  });

  it('is ignored if another user has created it', async () => {
    const { dataDirectory, external } = await folderOfRelease();
    chownSync(external, 54321, 54321);
    expect(findExternalCluster(dataDirectory)).toBeUndefined();
  });
});
