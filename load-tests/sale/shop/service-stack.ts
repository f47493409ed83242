/** Starts a user's own service for one sale: the servers of the shop, and then the commands of the study. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import { CommandProcess, freePort, type ManagedProcess, type ProcessExit, startApp, until } from '@seatlog/local-stack';
import { type Servers, type StackEndpoints, startServers } from '@seatlog/ticketing-stack';
import { type Service, SET_UP } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { SetUpError, type SubjectContext } from '../../run/runner/subject.ts';
import { instanceNames, serviceProcesses } from '../faults/sale-faults.ts';
import { connectTo } from './order-log.ts';
import { serverOptions, simulatorSettingsOf } from './sale-stack.ts';
import { serviceEnvironment } from './service-environment.ts';
import type { StartSteps } from './start-steps.ts';

const LOG_LINES = 15;

function lastLines(process: ManagedProcess): string {
  const lines = process.logTail().trimEnd().split('\n').slice(-LOG_LINES).join('\n  ');
  return lines === '' ? `${process.name} has logged nothing.` : `The last lines of ${process.name}:\n  ${lines}`;
}

const exitText = ({ code, signal }: ProcessExit): string => signal ?? `code ${code}`;

/** Adds the simulated payment provider. Stops the servers if it does not start. */
async function withProvider(servers: Servers, context: SubjectContext, settings: Settings): Promise<Servers> {
  await using started = new AsyncDisposableStack();
  started.use(servers);
  const { dataDirectory, signal, onProgress } = context;
  const environment = {
    PAYMENT_SIMULATOR_FOLDER: resolve(dataDirectory, 'payment-simulator'),
    PAYMENT_SIMULATOR_FSYNC: String(settings.durability === 'synced'),
    PAYMENT_SIMULATOR_SETTINGS: JSON.stringify(simulatorSettingsOf(settings)),
    WARM_UP_ORDERS: '0',
  };
  onProgress('preparing the payment provider');
  const provider = await startApp({ app: 'payment-simulator', dataDirectory, environment, signal });
  started.defer(async () => void (await provider.process.stop()));
  const endpoints = { ...servers.endpoints, paymentSimulatorUrl: provider.url };
  const processes = new Map(servers.processes).set(provider.name, provider.process);
  const all = started.move();
  return { processes, cluster: servers.cluster, endpoints, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

export class ServiceStack implements AsyncDisposable {
  /** The address of each API process, by its name. */
  readonly apiUrls: ReadonlyMap<string, string>;
  /** The servers, and the processes of the service that have started. */
  readonly processes: Map<string, ManagedProcess>;
  readonly cluster: Servers['cluster'];
  readonly endpoints: Servers['endpoints'] & Pick<StackEndpoints, 'paymentSimulatorUrl'>;
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #service: Service;
  readonly #servers: Servers;
  readonly #own: CommandProcess[] = [];
  readonly #crash = Promise.withResolvers<never>();
  /** Rejects when a process of the service exits. */
  readonly crash = this.#crash.promise;
  readonly #stopping = new AbortController();

  static async open(context: SubjectContext, settings: Settings, service: Service): Promise<ServiceStack> {
    const ports = await Promise.all(Array.from({ length: settings.apis }, () => freePort()));
    const options = serverOptions(context, settings);
    const brokerProperties = {
      ...options.brokerProperties,
      // Plain clients often leave their topics to the defaults of the broker.
      'auto.create.topics.enable': 'true',
      'num.partitions': String(settings.partitions),
      'min.insync.replicas': String(settings['min-isr']),
    };
    // The other steps of the shop's start do nothing here.
    const onProgress: typeof options.onProgress = (progress) =>
      /^(migrations|topics|seed)$/.test(progress.step) || options.onProgress?.(progress);
    const servers = await startServers({ ...options, brokerProperties, onProgress });
    const all = settings.provider === 'simulated' ? await withProvider(servers, context, settings) : servers;
    return new ServiceStack(context, settings, service, all, ports);
  }

  constructor(
    context: SubjectContext,
    settings: Settings,
    service: Service,
    servers: Servers,
    apiPorts: readonly number[],
  ) {
    // A service that listens on `localhost` may have only one of its two addresses.
    const names = instanceNames('api', apiPorts.length);
    this.apiUrls = new Map(names.map((name, index) => [name, `http://localhost:${apiPorts[index]}`]));
    this.processes = new Map(servers.processes);
    this.cluster = servers.cluster;
    this.endpoints = servers.endpoints;
    this.#context = context;
    this.#settings = settings;
    this.#service = service;
    this.#servers = servers;
    this.#crash.promise.catch(() => undefined);
  }

  get environment(): NodeJS.ProcessEnv {
    return serviceEnvironment(process.env, this.endpoints);
  }

  /** Runs the set-up, starts the processes, and resolves when each API accepts connections. */
  async start(steps: StartSteps): Promise<void> {
    if (SET_UP in this.#service.commands) {
      const setUp = await this.#run(SET_UP, SET_UP);
      const exit = await steps.wait(`${SET_UP} to exit`, setUp.exited, [setUp]);
      if (exit.code !== 0) throw new SetUpError(`${SET_UP} exited with ${exitText(exit)}.\n${lastLines(setUp)}`);
    }
    await this.#createTopics();
    for (const [name, command] of serviceProcesses(this.#settings)) {
      const process = await this.#run(name, command);
      this.processes.set(name, process);
      void process.exited.then((exit) => {
        const hint = exit.code === 0 ? ' Its command must keep running in the foreground.' : '';
        this.#crash.reject(new SetUpError(`${name} exited with ${exitText(exit)}.${hint}\n${lastLines(process)}`));
      });
    }
    for (const [name, url] of this.apiUrls) await this.#waitForApi(name, Number(new URL(url).port), steps);
  }

  async #waitForApi(name: string, port: number, steps: StartSteps): Promise<void> {
    const accepts = async (): Promise<boolean> => {
      const socket = connect(port, 'localhost');
      await once(socket, 'connect').finally(() => socket.destroy());
      return true;
    };
    const { signal } = this.#stopping;
    const open = until('the port is open', accepts, { intervalMs: 100, timeoutMs: Infinity, signal });
    await steps.wait(`${name} to listen on the port in its variable PORT, ${port}`, open, this.running('api'));
  }

  /** Returns the processes of one command. */
  running(command: string): ManagedProcess[] {
    return serviceProcesses(this.#settings).flatMap(
      ([name, own]) => (own === command && this.processes.get(name)) || [],
    );
  }

  /** Of the commands that are running. The first process of each stands for all. */
  logs(): string[] {
    return this.#own.filter(({ name, isRunning }) => isRunning && name in this.#service.commands).map(lastLines);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#own.map((process) => process.stop()));
    await this.#servers[Symbol.asyncDispose]();
  }

  async #run(name: string, command: string): Promise<CommandProcess> {
    const commandLine = this.#service.commands[command] ?? '';
    const environment = {
      ...this.environment,
      // Some frameworks listen in every process, so each gets a port of its own.
      PORT: URL.parse(this.apiUrls.get(name) ?? '')?.port ?? String(await freePort()),
      ACKS: this.#settings.acks,
      PARTITIONS: String(this.#settings.partitions),
      WORK_PER_SEAT_MS: String(this.#settings['work-per-seat']),
    };
    const { dataDirectory, onProgress } = this.#context;
    this.#stopping.signal.throwIfAborted();
    onProgress(`starting ${name}: ${commandLine}`);
    const workingDirectory = this.#service.folder;
    const child = new CommandProcess({ name, commandLine, environment, dataDirectory, workingDirectory });
    this.#own.push(child);
    return child.start();
  }

  /** Consumers on librdkafka create no topic, and the workers must join before the first order. */
  async #createTopics(): Promise<void> {
    const { topic, resultsTopic } = this.#context.plan.load ?? {};
    const { partitions } = this.#settings;
    const topics = [topic, resultsTopic].flatMap((name) => (name === undefined ? [] : { name, partitions }));
    if (topics.length === 0) return;
    await using client = connectTo(this.endpoints.brokers);
    await client.admin().createTopics(topics, { ifNotExists: true });
  }
}
