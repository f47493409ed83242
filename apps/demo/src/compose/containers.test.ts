// @module-tag long
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, repositoryRoot } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { LeaderFaults } from '../control-room/leader-faults.ts';
import { Stage } from '../stage.ts';
import type { StagedProcess } from '../staged-process.ts';
import { Containers } from './containers.ts';
import type { ProbedService } from './probe.ts';

const STAGEHAND = join(repositoryRoot, 'libs/platform/local-stack/src/stagehand/main.ts');
const PROGRAM = `require('http').createServer(({ url }, reply) => url === '/crash' ? process.exit(78) : reply.end(process.env.CLIENT_ID))
  .listen(process.env.HTTP_PORT, '127.0.0.1'); process.on('SIGTERM', () => process.exit(0))`;

async function openStage(services: readonly ProbedService[] = []) {
  const containers = new Containers(services);
  const stage = await Stage.open({ key: 'secret', runsLab: false });
  onTestFinished(async () => void (await Promise.all([containers, stage].map((one) => one[Symbol.asyncDispose]()))));
  const marks: string[] = [];
  containers.onChange = (type, text) => marks.push(`${type}: ${text}`);
  stage.attach({
    dataDirectory: tmpdir(),
    ghostBuyers: {} as never,
    get processes() {
      return [...containers.services, ...containers.workers];
    },
  });
  const post = async (path: string, body: object) => {
    const headers = { authorization: 'Bearer secret', 'content-type': 'application/json' };
    const url = stage.stackOptions.console.STAGE_URL + path;
    const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
    return (await response.json()) as { detail: string };
  };
  return { containers, marks, post, port: await containers.listen('127.0.0.1', 0) };
}

async function startWorker(stagePort: number) {
  const [folder, port] = [folderOfTest(), await freePort()];
  const args = [STAGEHAND, `127.0.0.1:${stagePort}`, 'reservation-worker', '-e', PROGRAM];
  const stagehand = spawn(process.execPath, args, { env: { TMPDIR: folder, HTTP_PORT: `${port}` }, stdio: 'ignore' });
  const exited = once(stagehand, 'exit');
  onTestFinished(async () => {
    stagehand.kill();
    await exited;
  });
  return {
    stagehand,
    exited,
    get: async (path = '/') => (await fetch(`http://127.0.0.1:${port}${path}`)).text(),
    workMs: () => JSON.parse(readFileSync(join(folder, 'simulated.json'), 'utf8')).workPerSeatMs,
  };
}

it('L26: pauses, kills and slows down the program of a container, which recovers when the stage is gone', async () => {
  const { containers, port } = await openStage();
  containers.simulate({ workPerSeatMs: 50 });
  const { stagehand, exited, get, workMs } = await startWorker(port);
  await expect.poll(() => containers.workers[0]?.status.state).toBe('running');
  const worker = containers.workers[0] as StagedProcess;
  expect([worker.status.name, worker.clientId]).toEqual(['reservation-worker-1', await get()]);
  await expect.poll(workMs).toBe(50);

  const { pid } = worker.status;
  worker.pause();
  if (process.platform === 'linux')
    await expect.poll(() => readFileSync(`/proc/${pid}/stat`, 'utf8')).toContain(') T ');
  await worker.kill();
  await expect.poll(() => worker.status.state).toBe('down');
  await expect(get()).rejects.toThrow('fetch failed');
  worker.start();
  await expect.poll(() => worker.status.state).toBe('running');
  expect(worker.status.pid).not.toBe(pid);

  await worker.stop();
  await containers[Symbol.asyncDispose]();
  await expect.poll(() => get()).toContain('reservation-worker-');
  expect(workMs()).toBe(0);
  stagehand.kill('SIGTERM');
  expect(await exited).toEqual([0, null]);
});

it('L26: ends the container with the exit code of a program that crashes, and reports that', async () => {
  const { containers, marks, port } = await openStage();
  const stranger = connect(port, '127.0.0.1').on('error', () => {});
  stranger.resume().write('GET / HTTP/1.0\r\n\r\n');
  const { exited, get } = await startWorker(port);
  await expect.poll(() => containers.workers.map(({ status }) => status.state)).toEqual(['running']);
  await get('/crash').catch(() => {});
  expect(await exited).toEqual([78, null]);
  await expect.poll(() => containers.workers).toEqual([]);
  expect(marks.at(-1)).toBe('hold: Container reservation-worker-1 has stopped');
});

it('L26: names the command for a container without a stagehand, and reports its effect', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).end('a response'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const brokers = [1, 2, 3].map((id) => ({
    name: `broker-${id}`,
    host: '127.0.0.1',
    port,
    protocol: 'kafka' as const,
  }));
  const { containers, marks, post } = await openStage(brokers);
  const admin = { describeTopics: async () => [{ partitions: [{ partition: 0, leader: 2, isr: [], replicas: [] }] }] };
  const faults = new LeaderFaults(admin as never, containers.brokers, () => {});
  await expect
    .poll(() => faults.killLeader(true).catch(String))
    .toContain(
      '`docker compose pause broker-1 broker-3 && sleep 2 && docker compose kill broker-2 && docker compose unp',
    );
  expect(faults.step).toBeNull();
  expect((await post('/processes/broker-2', { action: 'resume' })).detail).toContain(
    '`docker compose unpause broker-2`',
  );
  expect(() => containers.simulate({ replicaDistanceMs: 30 })).toThrow("needs Seatlog's own brokers");
  expect((await post('/lab/runs', {})).detail).toContain('npm start');
  server.close();
  await expect.poll(() => marks).toContain('kill: Container broker-2 has stopped');
});
