/**
 * Processes that serve `GET /healthz`, with the time from spawn to the first 200: the broker and, for comparison, a
 * minimal Node.js server.
 */
import { startBrokerProcess } from '../broker/broker-process.ts';
import { type Child, startChild } from '../runner/child.ts';
import { cpuMsOf } from '../runner/process-cpu.ts';

export interface StartTime {
  readonly wallMs: number;
  /** CPU time until the first 200. */
  readonly cpuMs: number;
}

export interface ReadyProcess extends Child {
  readonly start: StartTime;
}

const BARE = `
  const server = require('node:http').createServer((request, response) => response.end('ready'));
  server.listen(0, '127.0.0.1', () => {
    const { port } = server.address();
    console.log(JSON.stringify({ port, http: '127.0.0.1:' + port }));
  });
`;

export function startBareNode(): Promise<ReadyProcess> {
  return timeToReady(() => startChild(['-e', BARE]));
}

/**
 * Throws unless the log directory is in the expected `state`, because a start with recovery must not be measured as
 * one without.
 */
export async function startBrokerUntilReady(
  directory: string,
  state: 'empty' | 'stopped' | 'killed',
): Promise<ReadyProcess> {
  const broker = await timeToReady(() => startBrokerProcess(directory, { 'seatlog.http.listener': '127.0.0.1:0' }));
  const isClean = broker.announcement['cleanStart'] === true;
  if (state !== 'empty' && isClean !== (state === 'stopped')) {
    await broker.stop();
    throw new Error(`the broker found ${isClean ? 'a clean' : 'an unclean'} log directory, expected: ${state}`);
  }
  return broker;
}

async function timeToReady(start: () => Promise<Child>): Promise<ReadyProcess> {
  const startedAt = performance.now();
  const child = await start();
  try {
    const { status } = await fetch(`http://${String(child.announcement['http'])}/healthz`);
    const wallMs = performance.now() - startedAt;
    if (status !== 200) throw new Error(`/healthz returned ${status} after the process reported its port`);
    return { ...child, start: { wallMs, cpuMs: cpuMsOf([child.processId]) } };
  } catch (error) {
    await child.stop();
    throw error;
  }
}
