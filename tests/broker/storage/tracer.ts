/**
 * Uses strace to make system calls of a broker fail or wait, or to kill the broker during a call. `when` counts per
 * thread, so a broker that is started by strace has a single thread for files.
 */
import { until } from '@seatlog/local-stack';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { brokerCommand, type BrokerOnDisk } from './broker-on-disk.ts';

export interface Injection {
  /** Name of the system call for strace, or `/regex` for several. */
  readonly call: string;
  /** Text after `inject=<call>:`. */
  readonly effect: string;
}

/** `calls` returns the traced calls on the file, one per line. */
export interface Tracer {
  calls(): readonly string[];
  detach(): Promise<void>;
}

export interface TracedProcess {
  readonly pid: number;
  readonly folder: string;
}

/** Injects into a running broker, but only into calls on this file. */
export async function attach({ pid, folder }: TracedProcess, file: string, injection: Injection): Promise<Tracer> {
  const output = join(folder, 'calls.txt');
  const target = ['-f', '-p', String(pid), '-P', file, '-o', output];
  const strace = run(['strace', ...target, ...straceExpressions(injection)]);
  let errorOutput = '';
  strace.stderr?.on('data', (chunk) => (errorOutput += String(chunk)));
  await until('strace attached', () => errorOutput.includes('attached'), {
    abortReason: () => (strace.exitCode === null ? null : errorOutput),
  });
  return {
    calls: () => (existsSync(output) ? readFileSync(output, 'utf8').split('\n') : []).filter(isCall),
    detach: async () => {
      const exited = once(strace, 'close');
      strace.kill('SIGTERM');
      await exited;
    },
  };
}

/**
 * Restarts a stopped broker with strace, which traces it from its first call. Resolves when the broker is healthy or
 * has ended.
 */
export async function startTraced(broker: BrokerOnDisk, injection: Injection): Promise<ChildProcess> {
  // strace does not inject signals with --seccomp-bpf.
  const trace = ['strace', '-f', '-qq', '-o', join(broker.folder, 'calls.txt')];
  const child = run([...trace, ...straceExpressions(injection), ...brokerCommand(broker.propertiesFile)]);
  await until('the traced broker healthy', async () => hasEnded(child) || (await broker.isHealthy()));
  return child;
}

/** Restarts a stopped broker with additional environment variables. */
export async function startWithEnvironment(
  broker: BrokerOnDisk,
  environment: Readonly<Record<string, string>>,
): Promise<void> {
  const child = run(brokerCommand(broker.propertiesFile), environment);
  await until('the broker healthy', async () => !hasEnded(child) && (await broker.isHealthy()), {
    abortReason: () => (hasEnded(child) ? 'the broker has ended' : null),
  });
}

export function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

function straceExpressions({ call, effect }: Injection): readonly string[] {
  return ['-e', `trace=${call}`, '-e', `inject=${call}:${effect}`];
}

function isCall(line: string): boolean {
  return /\w+\(/.test(line) && !line.includes('resumed');
}

function run(
  [command = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): ChildProcess {
  const child = spawn(command, args, {
    env: {
      PATH: process.env['PATH'],
      UV_THREADPOOL_SIZE: '1',
      SEATLOG_PARENT_PID: String(process.pid),
      ...environment,
    },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  child.stderr.resume();
  onTestFinished(async () => {
    if (hasEnded(child)) return;
    const exited = once(child, 'close');
    child.kill('SIGTERM');
    await exited;
  });
  return child;
}
