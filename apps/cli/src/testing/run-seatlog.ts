import { PassThrough, Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { onTestFinished } from 'vitest';
import { seatlog } from '../seatlog.ts';

interface RunOptions {
  readonly input?: string | Buffer;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** Makes the input and the output look like a terminal. */
  readonly isTerminal?: boolean;
}

/** Runs a command in this process. Spaces separate its arguments. */
export async function runSeatlog(command: string | readonly string[], options: RunOptions = {}) {
  const { input = '', env = {}, signal = new AbortController().signal } = options;
  const stdin = Readable.from([Buffer.from(input)]);
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  if (options.isTerminal === true) for (const stream of [stdin, stdout]) Object.assign(stream, { isTTY: true });
  const output = Promise.all([buffer(stdout), text(stderr)]);
  const args = typeof command === 'string' ? command.split(' ') : command;
  const code = await seatlog(args, { stdin, stdout, stderr, env, signal });
  stdout.end();
  stderr.end();
  const [bytes, messages] = await output;
  return { code, bytes, stdout: bytes.toString(), stderr: messages };
}

/** Starts a broker with the topic `seats` for one test. `ok` returns stdout, and throws if the command fails. */
export async function withBroker(brokerConfig: Readonly<Record<string, string>> = {}) {
  const cluster = await createTestCluster({ listen: true, brokerConfig, topics: [{ name: 'seats', partitions: 1 }] });
  onTestFinished(() => cluster.close());
  const run = (command: string, options: RunOptions = {}) =>
    runSeatlog(command, { env: { BROKERS: cluster.bootstrapServers }, ...options });
  const ok = async (command: string, input: string | Buffer = ''): Promise<string> => {
    const { code, stdout, stderr } = await run(command, { input });
    if (code !== 0) throw new Error(`seatlog ${command} exited with ${code}:\n${stderr}`);
    return stdout;
  };
  return { cluster, run, ok };
}
