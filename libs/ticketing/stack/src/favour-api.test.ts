import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { getPriority } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { favourApi } from './favour-api.ts';

/** Starts a process in its own session, with one child, as PostgreSQL has one for each connection. */
async function server() {
  const shell = spawn('sh', ['-c', 'sleep 120 & echo $!; wait'], { detached: true });
  const [line] = await once(shell.stdout, 'data');
  const pid = shell.pid ?? Number.NaN;
  onTestFinished(() => void process.kill(-pid));
  return { pid, child: Number(String(line)) };
}

it('lowers the priority of the brokers, and further that of the others and their children', async () => {
  const [api, broker, postgres] = [await server(), await server(), await server()];
  await favourApi(new Map(Object.entries({ 'booking-api': api, 'broker-1': broker, postgres })));
  const atLeast = (nice: number) => Math.max(nice, getPriority());
  expect([api, broker, postgres].map(({ pid }) => getPriority(pid))).toEqual([getPriority(), atLeast(5), atLeast(10)]);
  expect(getPriority(postgres.child)).toBe(process.platform === 'linux' ? atLeast(10) : getPriority());
});
