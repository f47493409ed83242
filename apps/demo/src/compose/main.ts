/** The service `stage` of docker-compose.yml: the stage, the control room and the ghost buyers of the demo. */
import { once } from 'node:events';
import { shopServices } from '@seatlog/contracts';
import { printLog, runCommand, securityVariables, startApp, supervise } from '@seatlog/local-stack';
import { CommandError, parseAddresses } from '@seatlog/runtime';
import { simulatedFile, writeSimulated } from '@seatlog/ticketing-stack';
import { ControlRoom } from '../control-room/control-room.ts';
import { GhostBuyers } from '../ghosts/ghost-buyers.ts';
import { serviceSettings } from '../settings.ts';
import { Stage } from '../stage.ts';
import type { StagedProcess, StagedShop } from '../staged-process.ts';
import { Containers, WORKER } from './containers.ts';
import type { ProbedService } from './probe.ts';

const HOST = '0.0.0.0';
/** Of every service, including this one. */
const HTTP_PORT = 8080;
const BROKER_HTTP_PORT = 9404;
const STAGEHAND_PORT = 8090;
const MAP_URL = `http://seat-projector:${HTTP_PORT}`;

function required(name: string): string {
  const value = process.env[name];
  if (!value)
    throw new CommandError(`${name} is not set. docker-compose.yml has the variables of the service "stage".`);
  return value;
}

function probedServices(brokers: string): readonly ProbedService[] {
  const services = shopServices.filter(({ name }) => name !== WORKER && name !== 'console');
  return [
    ...parseAddresses(brokers).map(({ host, port }) => ({ name: host, host, port, protocol: 'kafka' as const })),
    ...services.map(({ name }) => ({ name, host: name, port: HTTP_PORT, protocol: 'http' as const })),
  ];
}

function shopOf(containers: Containers, dataDirectory: string): StagedShop {
  return {
    dataDirectory,
    endpoints: {
      brokers: required('BROKERS'),
      brokerHttpUrls: containers.brokers.map(({ name }) => `http://${name}:${BROKER_HTTP_PORT}`),
      databaseUrl: required('DATABASE_URL'),
      bookingApiUrl: required('SEATLOG_TARGET'),
      paymentSimulatorUrl: required('PAYMENT_SIMULATOR_URL'),
      operatorSecret: required('OPERATOR_SECRET'),
    },
    get simulated() {
      return containers.simulated;
    },
    simulate(change) {
      containers.simulate(change);
      writeSimulated(dataDirectory, containers.simulated);
    },
  };
}

/** The stage cannot start containers, so further workers are processes in its own. */
async function startWorker(name: string, dataDirectory: string, signal: AbortSignal): Promise<StagedProcess> {
  const environment = {
    ...serviceSettings(),
    ...Object.fromEntries(['BROKERS', 'DATABASE_URL', 'REDIS_URL'].map((variable) => [variable, required(variable)])),
    ...securityVariables(),
    CLIENT_ID: name,
    SIMULATED_FILE: simulatedFile(dataDirectory),
  };
  const { process: worker } = await startApp({ app: WORKER, name, dataDirectory, environment, signal });
  return supervise({ processes: new Map([[name, worker]]) }, signal, printLog)[0] as StagedProcess;
}

await runCommand(async (signal) => {
  const dataDirectory = required('STAGE_FOLDER');
  await using containers = new Containers(probedServices(required('BROKERS')));
  const stack = shopOf(containers, dataDirectory);
  const { bookingApiUrl, operatorSecret } = stack.endpoints;
  stack.simulate({});
  await containers.listen(HOST, STAGEHAND_PORT);

  const ghostBuyers = GhostBuyers.ofDemo(dataDirectory, { bookingApiUrl, mapUrl: MAP_URL, operatorSecret });
  // Nobody buys in a deployed shop until the user asks for it.
  ghostBuyers.configure({ perMinute: 0 });
  const workers = {
    all: () => containers.workers,
    add: () => containers.addWorker((name) => startWorker(name, dataDirectory, signal)),
  };
  await using controlRoom = new ControlRoom({ stack, brokers: containers.brokers, workers, ghostBuyers });
  containers.onChange = (type, text) => controlRoom.markOnChart(type, text);
  await using stage = await Stage.open({ host: HOST, port: HTTP_PORT, key: operatorSecret, runsLab: false });
  stage.attach({
    dataDirectory,
    controlRoom,
    ghostBuyers,
    get processes() {
      return [...containers.services, ...containers.workers];
    },
  });
  printLog('The supervisor is ready.');
  if (!signal.aborted) await once(signal, 'abort');
  await ghostBuyers.stop();
  stack.simulate({ workPerSeatMs: 0, replicaDistanceMs: 0 });
  return 0;
});
