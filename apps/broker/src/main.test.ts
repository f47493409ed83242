// @module-tag long
/** The broker as a process: exit codes, the exit of the parent process, and resource limits. */
import { type ChildProcess, spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { apis } from '@seatlog/kafka-protocol';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { WireClient } from '@seatlog/broker-server/testing';

const MAIN = fileURLToPath(new URL('./main.ts', import.meta.url));
const DEADLINE_MS = 60_000;
/** The compile cache of earlier starts makes each start faster. */
const ENVIRONMENT = { PATH: process.env['PATH'], NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] };

interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

interface BrokerProcess {
  readonly child: ChildProcess;
  readonly lines: LogLine[];
  readonly port: number;
  readonly exited: Promise<number | null>;
}

let directory: string;
const children: ChildProcess[] = [];

beforeAll(() => {
  directory = mkdtempSync(`${tmpdir()}/seatlog-main-`);
});

afterEach(async () => {
  for (const child of children.splice(0)) {
    if (child.exitCode !== null || child.signalCode !== null) continue;
    const exited = once(child, 'exit');
    child.kill('SIGKILL');
    await exited;
  }
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function settings(name: string): string[] {
  return ['--override', `log.dir=${directory}/${name}`, '--override', 'listeners=PLAINTEXT://127.0.0.1:0'];
}

/** One of three voters. Nothing listens at the addresses of the other two. */
const ofThree = [
  'controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3',
  'controller.listener.names=CONTROLLER',
  'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
].flatMap((setting) => ['--override', setting]);

async function start(
  command: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<BrokerProcess> {
  const [program = process.execPath, ...rest] = command;
  const child = spawn(program, rest, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...ENVIRONMENT, ...environment },
  });
  children.push(child);
  const lines: LogLine[] = [];
  // `close` also waits for the rest of the output.
  const exited = once(child, 'close').then(([code]) => code as number | null);
  const port = await new Promise<number>((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`not started:\n${JSON.stringify(lines)}`)), DEADLINE_MS);
    createInterface({ input: child.stdout }).on('line', (text) => {
      const line = JSON.parse(text) as LogLine;
      lines.push(line);
      if (line.msg !== 'Broker started') return;
      clearTimeout(timer);
      const [listener] = line['listeners'] as string[];
      resolve(Number(listener?.split(':').at(-1)));
    });
    void exited.then((code) => reject(new Error(`exited with ${code}:\n${JSON.stringify(lines)}`)));
  });
  return { child, lines, port, exited };
}

const runToExit = (...given: readonly string[]): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, [MAIN, ...given], { encoding: 'utf8', env: ENVIRONMENT, timeout: DEADLINE_MS });

async function servesNewConnection(port: number): Promise<boolean> {
  await using client = await WireClient.open(port);
  return (await client.request(apis.apiVersions, 0, {})).errorCode === 0;
}

const messages = ({ lines }: BrokerProcess): string[] => lines.map(({ msg }) => msg);

describe('the broker command', () => {
  it('stops in order on SIGTERM with exit code 0, and then starts cleanly', async () => {
    const first = await start([process.execPath, MAIN, ...settings('ordered')]);
    first.child.kill('SIGTERM');
    expect(await first.exited).toBe(0);
    expect(messages(first)).toContain('Broker stopped');
    expect(existsSync(`${directory}/ordered/.kafka_cleanshutdown`)).toBe(true);
    const second = await start([process.execPath, MAIN, ...settings('ordered')]);
    expect(second.lines.find(({ msg }) => msg === 'Broker started')).toMatchObject({ cleanStart: true });
  });

  it('reads configs from a file, the environment and overrides, and warns about a misspelt one', async () => {
    const file = `${directory}/server.properties`;
    writeFileSync(file, 'node.id=7\nnum.partition=3\nlog.dir=/nowhere\n');
    const broker = await start([process.execPath, MAIN, '--config', file, ...settings('sources')], {
      KAFKA_NODE_ID: '8',
      KAFKA_HEAP_OPTS: '-Xmx1G',
    });
    expect(broker.lines[0]).toMatchObject({
      level: 'warn',
      msg: 'Unknown config num.partition is ignored. Did you mean num.partitions?',
    });
    expect(broker.lines.find(({ msg }) => msg === 'Broker started')).toMatchObject({ nodeId: 8 });
  });

  it.each([
    [['--override', 'num.partitions=none'], 'num.partitions: "none" is not a whole number'],
    [['--config', '/no/such/file'], '/no/such/file'],
    [['--wrong'], 'unknown argument "--wrong"'],
  ])('reports what is wrong with %j and exits with 2', (given, message) => {
    const { status, stderr } = runToExit(...given);
    expect(status).toBe(2);
    expect(stderr).toContain(message);
  });

  it('reports that a new node of several needs a cluster id, and exits with 2', () => {
    const { status, stderr } = runToExit(...settings('one-of-three'), ...ofThree);
    expect(status).toBe(2);
    expect(stderr).toMatch(/^cluster\.id: /);
  });

  it('aborts a start that waits for a majority on SIGTERM, with exit code 0', async () => {
    const given = [...settings('minority'), ...ofThree, '--override', 'cluster.id=wlRg8jBZQhqo0Y-qbWmJZA'];
    const child = spawn(process.execPath, [MAIN, ...given], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: ENVIRONMENT,
    });
    children.push(child);
    const exited = once(child, 'exit');
    // The first line appears after the node has tried to connect to the other voters.
    await once(createInterface({ input: child.stdout }), 'line');
    child.kill('SIGTERM');
    expect((await exited)[0]).toBe(0);
  });

  it('F11: exits immediately with a clear message if the log directory is in use, and ignores a stale lock', async () => {
    const first = await start([process.execPath, MAIN, ...settings('shared')]);
    const second = runToExit(...settings('shared'));
    expect(second.status).toBe(1);
    expect(second.stdout).toContain('LOG_DIRECTORY_LOCKED');
    expect(second.stdout).toContain(`${directory}/shared is in use`);
    expect(await servesNewConnection(first.port)).toBe(true);
    first.child.kill('SIGKILL');
    await first.exited;
    await start([process.execPath, MAIN, ...settings('shared')]);
  });

  it('stops when its parent process exits', async () => {
    const parent = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    children.push(parent);
    const broker = await start([process.execPath, MAIN, ...settings('orphan')], {
      SEATLOG_PARENT_PID: String(parent.pid),
    });
    parent.kill('SIGKILL');
    expect(await broker.exited).toBe(0);
    expect(messages(broker)).toContain('Broker stopped');
  });

  it('F10: without free file descriptors rejects connections, serves the open ones, and recovers', {
    tags: 'prlimit',
  }, async () => {
    const limited = ['prlimit', '--nofile=96:96', process.execPath, MAIN, ...settings('limited')];
    const broker = await start(limited);
    const clients: WireClient[] = [];
    for (let index = 0; index < 120; index += 1) clients.push(await WireClient.open(broker.port));
    const served = clients[0];
    expect((await served?.request(apis.apiVersions, 0, {}))?.errorCode).toBe(0);
    await clients.at(-1)?.closed();
    for (const client of clients.slice(1)) client.socket.destroy();
    await expect.poll(() => servesNewConnection(broker.port), { timeout: DEADLINE_MS }).toBe(true);
    served?.socket.destroy();
  });
});
