/**
 * Usage: node main.ts <host:port of the stage> <name> <arguments of node...>
 *
 * Runs a broker or a worker inside its container, and lets the stage pause, kill and start it. No container therefore
 * needs the socket of the engine. The program does not depend on the stage: without one it runs, and nothing is
 * simulated. If it exits by itself, the container exits with the same code.
 *
 * This file and its imports use no package but @seatlog/runtime, because the image of the broker lacks the others.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { convertProcessSignalToExitCode } from 'node:util';
import type { Simulated } from '@seatlog/view-contracts';
import { type ProcessExit, StackProcess } from '../managed-process.ts';
import { FaultProxy } from '../network/fault-proxy.ts';
import { NetworkFaults, nodeEndpoint } from '../network/network-faults.ts';
import { SupervisedProcess } from '../supervise.ts';
import { until } from '../until.ts';
import { REPORT_INTERVAL_MS, type StagehandOrder, type StagehandReport } from './messages.ts';
import { stagedBroker } from './staged-broker.ts';

const NOTHING_SIMULATED: Simulated = { workPerSeatMs: 0, replicaDistanceMs: 0 };
const READY_POLL_MS = 250;
/** The longest timer. The engine decides how long a start or a stop may take. */
const NO_DEADLINE_MS = 2 ** 31 - 1;

const [address, name, ...args] = process.argv.slice(2);
const stage = new URL(`tcp://${address}`);
const { KAFKA_NODE_ID: nodeId, KAFKA_SEATLOG_HTTP_LISTENER: httpListener, HTTP_PORT: httpPort } = process.env;
const id = `${name}-${nodeId ?? hostname()}`;
const simulatedFile = join(tmpdir(), 'simulated.json');
const faults = new NetworkFaults();

function simulate(simulated: Simulated): void {
  faults.distanceMs = simulated.replicaDistanceMs;
  writeFileSync(`${simulatedFile}.written`, JSON.stringify(simulated));
  renameSync(`${simulatedFile}.written`, simulatedFile);
}

function processOf(environment: NodeJS.ProcessEnv, readyUrl: string): StackProcess {
  const isReady = async (): Promise<boolean> => (await fetch(readyUrl, { headers: { connection: 'close' } })).ok;
  return new StackProcess({
    name: id,
    command: process.execPath,
    args,
    environment,
    dataDirectory: tmpdir(),
    workingDirectory: process.cwd(),
    inheritsOutput: true,
    ready: (_, signal) =>
      until('the program is ready', isReady, { signal, intervalMs: READY_POLL_MS, timeoutMs: Infinity }),
    readyWithinMs: NO_DEADLINE_MS,
    stopWithinMs: NO_DEADLINE_MS,
  });
}

function exitLike({ code, signal }: ProcessExit): never {
  process.exit(code ?? convertProcessSignalToExitCode(signal ?? 'SIGKILL'));
}

async function prepareProcess(): Promise<StackProcess> {
  if (nodeId === undefined) {
    const environment = { ...process.env, CLIENT_ID: id, SIMULATED_FILE: simulatedFile };
    return processOf(environment, `http://127.0.0.1:${httpPort}/health/ready`);
  }
  const { environment, proxy } = stagedBroker(process.env);
  const endpoint = nodeEndpoint(Number(nodeId));
  if (proxy !== null) await FaultProxy.listen({ ...proxy, host: '0.0.0.0', endpoint, faults });
  return processOf(environment, `http://127.0.0.1:${httpListener?.split(':').at(-1)}/healthz`);
}

function serveStage(program: SupervisedProcess): void {
  const socket = connect({ host: stage.hostname, port: Number(stage.port), noDelay: true, keepAlive: true });
  const report = (): void => {
    const { pid, state } = program.status;
    const message: StagehandReport = { id, host: hostname(), pid, state };
    if (socket.readyState === 'open') socket.write(`${JSON.stringify(message)}\n`);
  };
  const timer = setInterval(report, REPORT_INTERVAL_MS);
  program.onChange = report;
  socket.on('connect', report).on('error', () => undefined);
  createInterface(socket)
    .on('error', () => undefined)
    .on('line', (line) => {
      try {
        const order = JSON.parse(line) as StagehandOrder;
        if (typeof order === 'string') void program[order]();
        else simulate(order);
      } catch {
        // Another server has this address. That must not end the program.
        socket.destroy();
      }
    });
  socket.on('close', () => {
    clearInterval(timer);
    // Nobody else could undo what the stage has ordered.
    simulate(NOTHING_SIMULATED);
    program.resume();
    program.start();
    setTimeout(() => serveStage(program), REPORT_INTERVAL_MS);
  });
}

simulate(NOTHING_SIMULATED);
const child = await prepareProcess();
const stopping = new AbortController();
const program = new SupervisedProcess(child, stopping.signal, () => {});
program.onCrash = exitLike;
for (const signal of ['SIGTERM', 'SIGINT'])
  process.on(signal, () => {
    stopping.abort();
    if (!child.isRunning) process.exit(0);
    void program.stop().then(async () => exitLike(await child.exited));
  });
serveStage(program);
