import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { favourApi } from './favour-api.ts';

/** Starts a process in its own session. Like PostgreSQL, it starts a child in another session for each connection. */
function server() {
  const script = "while read line; do setsid sh -c 'echo $$; exec sleep 120' & done";
  const shell = spawn('sh', ['-c', script], { detached: true });
  const connect = async (): Promise<number> => {
    shell.stdin.write('\n');
    const child = Number(String(await once(shell.stdout, 'data')));
    onTestFinished(() => void process.kill(child));
    return child;
  };
  const started = { pid: shell.pid ?? Number.NaN, isRunning: true, connect };
  onTestFinished(() => {
    started.isRunning = false;
    shell.kill();
  });
  return started;
}

it('leaves the priority of the API, and lowers that of another process', async () => {
  const [api, postgres] = [server(), server()];
  await favourApi(new Map(Object.entries({ 'booking-api': api, postgres })));
  const [usual, lowered] = [getPriority(), Math.max(5, getPriority())];
  expect([api.pid, postgres.pid].map((pid) => getPriority(pid))).toEqual([usual, lowered]);
});

it.runIf(existsSync('/proc/self/autogroup'))('lowers the share of old and new connections to PostgreSQL', async () => {
  const postgres = server();
  const untilLowered = (pid: number) =>
    expect.poll(() => readFileSync(`/proc/${pid}/autogroup`, 'utf8')).toContain('nice 5');
  const old = await postgres.connect();
  await favourApi(new Map([['postgres', postgres]]));
  await untilLowered(old);
  await untilLowered(await postgres.connect());
});

it('gives the least to a service that no buyer waits for', async () => {
  const fulfilment = server();
  await favourApi(new Map([['fulfilment', fulfilment]]));
  expect(getPriority(fulfilment.pid)).toBe(Math.max(8, getPriority()));
});

it('lowers the whole shop by the same step for a generator', async () => {
  const [api, worker] = [server(), server()];
  await favourApi(new Map(Object.entries({ 'booking-api': api, 'reservation-worker': worker })), true);
  expect([api.pid, worker.pid].map((pid) => getPriority(pid))).toEqual(
    [3, 8].map((nice) => Math.max(nice, getPriority())),
  );
});
