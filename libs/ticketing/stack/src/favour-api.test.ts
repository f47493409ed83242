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

it('leaves the priority of the API, and lowers that of another process and of its children', async () => {
  const [api, postgres] = [await server(), await server()];
  await favourApi(new Map(Object.entries({ 'booking-api': api, postgres })));
  const [usual, lowered] = [getPriority(), Math.max(5, getPriority())];
  expect([api.pid, api.child, postgres.pid].map((pid) => getPriority(pid))).toEqual([usual, usual, lowered]);
  expect(getPriority(postgres.child)).toBe(process.platform === 'linux' ? lowered : usual);
});

it('gives the least to a service that no buyer waits for', async () => {
  const fulfilment = await server();
  await favourApi(new Map([['refund-notifier', fulfilment]]));
  expect(getPriority(fulfilment.pid)).toBe(Math.max(8, getPriority()));
});
