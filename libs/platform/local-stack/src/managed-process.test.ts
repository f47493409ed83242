import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { StackProcess } from './managed-process.ts';
import { processStartTime } from './process-identity.ts';
import { startSleeper } from './testing/sleeper.ts';
import { folderOfTest } from './testing.ts';

const program = (dataDirectory: string, script: string, ready: () => Promise<void>): StackProcess =>
  new StackProcess({
    name: 'program',
    command: process.execPath,
    args: ['-e', script],
    environment: {},
    dataDirectory,
    ready,
  });

const never = (): Promise<void> => new Promise(() => undefined);

describe('ManagedProcess', () => {
  it('logs to its file, passes its pid to the child, and stops', async () => {
    const folder = folderOfTest();
    const script = 'console.log("owner", process.env.SEATLOG_PARENT_PID)';
    const child = program(folder, `${script}; setInterval(() => undefined, 1_000)`, () => Promise.resolve());
    await child.start();
    await expect.poll(() => child.logTail()).toContain(`owner ${process.pid}`);
    expect(child.logFile).toBe(join(folder, 'logs/program.log'));
    expect(await child.stop()).toEqual({ code: null, signal: 'SIGTERM' });
    expect(child.isRunning).toBe(false);
    expect(processStartTime(child.pid)).toBeUndefined();
    expect(await child.stop()).toEqual({ code: null, signal: 'SIGTERM' });
  });

  it('rotates a large log while the child keeps writing to it', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const script = `
      process.on('SIGTERM', () => { console.log('after'); process.exit(); });
      console.log('x'.repeat(17e6) + '\\nbefore');
      setInterval(() => undefined, 1000)`;
    const child = await program(folderOfTest(), script, () => Promise.resolve()).start();
    await expect.poll(() => child.logTail()).toContain('before');
    vi.advanceTimersByTime(60_000);
    await child.stop();
    expect(statSync(`${child.logFile}.1`).size).toBeGreaterThan(17e6);
    expect(readFileSync(child.logFile, 'utf8')).toBe('after\n');
  });

  it('kills a child that does not stop in time', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder, { ignoresSigterm: true, stopWithinMs: 200 });
    child.kill('SIGTERM');
    await expect.poll(() => child.logTail()).toContain('not now');
    expect(await child.stop()).toEqual({ code: null, signal: 'SIGKILL' });
  });

  it('stops a suspended child', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    child.kill('SIGSTOP');
    expect(await child.stop()).toEqual({ code: null, signal: 'SIGTERM' });
  });

  it('starts a new process after a kill', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    const first = child.pid;
    expect(child.kill()).toBe(true);
    expect(await child.exited).toEqual({ code: null, signal: 'SIGKILL' });
    expect(child.kill()).toBe(false);
    await child.restart();
    expect(child.isRunning).toBe(true);
    expect(child.pid).not.toBe(first);
    await child.stop();
  });

  it('restarts a running child', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    const first = child.pid;
    await child.restart();
    expect(processStartTime(first)).toBeUndefined();
    expect(child.isRunning).toBe(true);
    await child.stop();
    expect(existsSync(join(folder, 'processes/sleeper.json'))).toBe(false);
  });

  it('reports the output of a child that ended before it was ready', async () => {
    const folder = folderOfTest();
    const child = program(folder, 'console.error("no disk"); process.exit(7)', never);
    await expect(child.start()).rejects.toMatchObject({
      code: 'PROCESS_ENDED_EARLY',
      problem: 'program ended with code 7 before it was ready',
      hint: expect.stringContaining('no disk'),
    });
  });

  it('waits for a child that needs many minutes to become ready', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const child = program(folderOfTest(), 'setInterval(() => undefined, 1_000)', async () => {
      await vi.advanceTimersByTimeAsync(29 * 60_000);
    });
    await child.start();
    expect(await child.stop()).toEqual({ code: null, signal: 'SIGTERM' });
  });

  it('stops a child that is not ready after half an hour', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const child = program(folderOfTest(), 'setInterval(() => undefined, 1_000)', () => {
      vi.advanceTimersByTime(30 * 60_000);
      return never();
    });
    await expect(child.start()).rejects.toMatchObject({ code: 'NOT_READY_IN_TIME' });
    expect(child.isRunning).toBe(false);
    expect(processStartTime(child.pid)).toBeUndefined();
  });

  it('stops a child whose start is cancelled', async () => {
    const folder = folderOfTest();
    const child = program(folder, 'setInterval(() => undefined, 1_000)', never);
    const giveUp = new AbortController();
    const started = child.start(giveUp.signal);
    await expect.poll(() => child.pid).toBeGreaterThan(0);
    giveUp.abort(new Error('not needed'));
    await expect(started).rejects.toThrow('not needed');
    expect(child.isRunning).toBe(false);
  });

  it('rejects a program that does not exist', async () => {
    const folder = folderOfTest();
    const child = new StackProcess({
      name: 'nothing',
      command: '/nowhere/at/all',
      args: [],
      environment: {},
      dataDirectory: folder,
      ready: never,
    });
    await expect(child.start()).rejects.toMatchObject({ code: 'PROCESS_ENDED_EARLY' });
  });

  it('keeps the process file while the child is running', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    const file = join(folder, 'processes/sleeper.json');
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ pid: child.pid, stopSignal: 'SIGTERM' });
    await child.stop();
    expect(existsSync(file)).toBe(false);
  });
});
